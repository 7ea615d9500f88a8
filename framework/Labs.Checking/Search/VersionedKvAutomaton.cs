namespace Labs.Checking.Search;

/// <summary>The states of a versioned key: each is a version with a value that a get returned for it, or with any other value.</summary>
/// <remarks>It must allow the same steps as <see cref="VersionedKvModel.Apply"/>, which replays the evidence. A get of "a" with version 3
/// demands exactly that state. A put with version 3 that was not refused demands any state of that version.</remarks>
internal sealed class VersionedKvAutomaton : Automaton
{
    private const int Missing = 0;
    private const int AnyStateOfVersion = -1;

    private readonly Dictionary<(long Version, string? Value), int> _states = [];
    private readonly List<long> _versionOfState = [0];
    private readonly List<PutStep> _puts = [];
    private readonly Dictionary<PutStep, int> _putNumbers = [];
    private readonly List<(long Version, int State)> _demands;
    private readonly int[] _demandOf;

    public VersionedKvAutomaton(IReadOnlyList<Operation> operations)
    {
        foreach (var operation in operations.Where(IsGetOfValue))
        {
            if (_states.TryAdd((operation.Version, operation.Value), _versionOfState.Count)) _versionOfState.Add(operation.Version);
        }

        Initial = Missing;
        ClassOf = [.. operations.Select(operation => Number(Class(operation)))];
        var demands = Classes.Select(FindDemand).ToArray();
        // Versions only grow, so a state passes the lowest demand first.
        _demands = [.. demands.Where(demand => demand is { Version: >= 0 }).Select(demand => demand!.Value).Distinct().Order()];
        _demandOf = [.. demands.Select(NumberOf)];
        DemandCount = _demands.Count;
    }

    public override bool CanLeadTo(int state, int demand)
    {
        var (version, wanted) = _demands[demand];
        return _versionOfState[state] < version || (_versionOfState[state] == version && (wanted == AnyStateOfVersion || wanted == state));
    }

    protected override int Demand(int classId) => _demandOf[classId];

    protected override int Compute(int state, int detail)
    {
        var put = _puts[detail];
        bool hasRightVersion = _versionOfState[state] == put.Version;
        if (put.Result == OperationResult.Ok) return hasRightVersion ? put.Next : Illegal;

        // A refusal says either that the key has another version, or that it doesn't exist.
        bool exists = state != Missing;
        bool claimsToExist = put.Result == OperationResult.Version;
        return !hasRightVersion && exists == claimsToExist ? state : Illegal;
    }

    private static bool IsGetOfValue(Operation operation) =>
        operation is { Kind: OperationKind.Get, Result: not OperationResult.NoKey };

    // A refused put and a get of a missing key don't need a particular version.
    private (long Version, int State)? FindDemand(StepClass step)
    {
        bool isGet = step.Rule == StepRule.If;
        if (isGet) return step.Needs == Missing ? null : (_versionOfState[step.Needs], step.Needs);
        bool isRefusedPut = step.IsRead;
        return isRefusedPut ? null : (_puts[step.Detail].Version, AnyStateOfVersion);
    }

    private int NumberOf((long Version, int State)? demand) => demand is { Version: >= 0 } known ? _demands.BinarySearch(known) : NoDemand;

    private StepClass Class(Operation operation)
    {
        if (operation.Kind == OperationKind.Get)
            return StepClass.Read(IsGetOfValue(operation) ? State(operation.Version, operation.Value) : Missing);
        bool isDone = operation.IsUncertain || operation.Result == OperationResult.Ok;
        var put = isDone
            ? new PutStep(operation.Version, OperationResult.Ok, State(operation.Version + 1, operation.Value))
            : new PutStep(operation.Version, operation.Result, Next: Illegal);
        if (!_putNumbers.TryGetValue(put, out int number))
        {
            _putNumbers.Add(put, number = _puts.Count);
            _puts.Add(put);
        }

        return StepClass.Compute(number, isRead: !isDone);
    }

    // Null stands for all values that no get returned with this version.
    private int State(long version, string? value)
    {
        if (_states.TryGetValue((version, value), out int state) || _states.TryGetValue((version, null), out state)) return state;
        _states.Add((version, null), state = _versionOfState.Count);
        _versionOfState.Add(version);
        return state;
    }

    /// <summary>A put, with the version that it expects. Only a put whose result is Ok has a next state.</summary>
    private readonly record struct PutStep(long Version, OperationResult Result, int Next);
}
