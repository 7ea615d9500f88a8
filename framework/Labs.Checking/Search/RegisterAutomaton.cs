namespace Labs.Checking.Search;

/// <summary>A register's states: one for each value that is read or expected, and one for all others.</summary>
internal sealed class RegisterAutomaton : Automaton
{
    private readonly Dictionary<(bool IsNull, string Text), int> _values = [];
    private readonly int[] _states;

    public RegisterAutomaton(IReadOnlyList<Operation> operations)
    {
        foreach (var operation in operations)
        {
            if (operation.Kind == OperationKind.Read) _values.TryAdd(Key(operation.Value), _values.Count);
            if (operation.Kind == OperationKind.Cas) _values.TryAdd(Key(operation.Expected), _values.Count);
        }

        Initial = State(null);
        DemandCount = _values.Count;
        _states = [.. Enumerable.Range(0, _values.Count)];
        // A refused compare-and-set is legal with every value except the expected one. So the state for all other values allows more than
        // that one, and can't be the UnobservedState.
        bool hasRefusals = operations.Any(IsRefused);
        UnobservedState = hasRefusals ? -1 : _values.Count;
        ClassOf = [.. operations.Select(operation => Number(Class(operation)))];
    }

    public override bool CanLeadTo(int state, int demand) => state == demand;

    protected override int Demand(int classId) => Classes[classId].Rule == StepRule.If ? Classes[classId].Needs : -1;

    protected override ArraySegment<int> Produces(int classId) =>
        Classes[classId] is { IsRead: false } set && set.Next < DemandCount ? new ArraySegment<int>(_states, set.Next, 1) : [];

    private static (bool IsNull, string Text) Key(string? value) => (value is null, value ?? "");

    private static bool IsRefused(Operation operation) =>
        operation is { Kind: OperationKind.Cas, Return: not null, Result: OperationResult.Refused };

    private int State(string? value) => _values.GetValueOrDefault(Key(value), _values.Count);

    private StepClass Class(Operation operation) => operation.Kind switch
    {
        OperationKind.Write => StepClass.Set(State(operation.Value)),
        OperationKind.Read => StepClass.Read(State(operation.Value)),
        _ when IsRefused(operation) => StepClass.ReadUnless(State(operation.Expected)),
        _ => StepClass.Swap(State(operation.Expected), State(operation.Value)),
    };
}
