namespace Labs.Checking.Tests;

/// <summary>
/// Generates linearizable histories: each operation takes effect on a real store at an instant between its call and its return.
/// </summary>
/// <remarks>
/// Clients call one operation after another on random keys. Some replies are lost, and such an operation may take effect long after
/// its client has continued. Values are either all different, or come from a small set, so that several operations write the same one.
/// </remarks>
internal sealed class HistoryGenerator(SequentialModel model, int seed)
{
    private const int Never = int.MaxValue;

    private readonly Random _random = new(seed);
    private int _values;

    /// <summary>The number of clients.</summary>
    public int Clients { get; init; } = 5;

    /// <summary>The number of keys.</summary>
    public int Keys { get; init; } = 2;

    /// <summary>The number of operations.</summary>
    public int Count { get; init; } = 60;

    /// <summary>The number of different values; 0 if all values are different.</summary>
    public int Values { get; init; } = 3;

    /// <summary>The percentage of lost replies. Versioned puts also return 'maybe', half as often.</summary>
    public int Lost { get; init; } = 5;

    /// <summary>The longest pause between two operations of a client. An operation takes at most 20.</summary>
    public int PauseMax { get; init; } = 10;

    /// <summary>Generates a history.</summary>
    public List<Operation> Make()
    {
        var calls = Calls().OrderBy(call => call.Effect).ToList();
        var states = new Dictionary<string, KeyState>();
        return [.. calls.Select(call => Execute(states, call)).OrderBy(operation => operation.Call)];
    }

    private IEnumerable<(Operation Operation, int Effect)> Calls()
    {
        for (int client = 0; client < Clients; client++)
        {
            int now = _random.Next(20);
            for (int i = client; i < Count; i += Clients)
            {
                int call = now + _random.Next(PauseMax + 1);
                int effect = call + _random.Next(10);
                now = effect + _random.Next(10);
                bool isLost = _random.Next(100) < Lost;
                if (isLost) effect = _random.Next(4) switch { 0 => Never, 1 => effect, _ => effect + _random.Next(100) };
                var operation = new Operation(client, Pick(model.Kinds), $"k{_random.Next(Keys)}", call, isLost ? null : now);
                yield return (operation, effect);
            }
        }
    }

    private Operation Execute(Dictionary<string, KeyState> states, (Operation Operation, int Effect) call)
    {
        var state = states.GetValueOrDefault(call.Operation.Key, model.Initial);
        var operation = WithArguments(call.Operation, state);
        if (call.Effect == Never) return operation;
        operation = WithResult(operation, state);
        if (model.Apply(state, operation) is { } next) states[operation.Key] = next;
        bool canBeMaybe = operation is { Kind: OperationKind.Put, Return: not null } && model == SequentialModel.VersionedKv;
        return canBeMaybe && _random.Next(200) < Lost ? operation with { Result = OperationResult.Maybe } : operation;
    }

    /// <summary>Draws the arguments of a call so that they often match the current state.</summary>
    private Operation WithArguments(Operation operation, KeyState state) => operation.Kind switch
    {
        OperationKind.Get or OperationKind.Read => operation,
        OperationKind.Cas => operation with { Value = NewValue(), Expected = _random.Next(2) == 0 ? state.Value : NewValue() },
        _ when model == SequentialModel.VersionedKv => operation with
        {
            Value = NewValue(),
            Version = Math.Max(0, state.Version - Math.Max(0, _random.Next(4) - 2)),
        },
        _ => operation with { Value = NewValue() },
    };

    private static Operation WithResult(Operation operation, KeyState state)
    {
        if (operation.IsRead)
        {
            bool isMissing = state is { Version: 0, Value: null } && operation.Kind == OperationKind.Get;
            var result = isMissing ? OperationResult.NoKey : OperationResult.Ok;
            return operation with { Value = state.Value, Version = state.Version, Result = result };
        }

        bool isRefused = operation.Kind == OperationKind.Cas && operation.Expected != state.Value;
        if (isRefused) return operation with { Result = OperationResult.Refused };
        if (operation.Version == state.Version) return operation;
        return operation with { Result = state.Version == 0 ? OperationResult.NoKey : OperationResult.Version };
    }

    private string NewValue() => Values == 0 ? $"v{_values++}" : $"{(char)('a' + _random.Next(Values))}";

    private T Pick<T>(IReadOnlyList<T> choices) => choices[_random.Next(choices.Count)];
}
