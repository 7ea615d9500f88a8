namespace Labs.Checking.Search;

/// <summary>Turns one key's gets and conditional puts into a state machine over integers, so that the linearizability search can try many
/// orders of them quickly.</summary>
/// <remarks>
/// <para>A put succeeds only if it names the key's current version, and then increments the version. A state is a version together with a
/// value that a get returned for that version. No operation can tell the other values of a version apart, so they share one state.</para>
/// <para>The constructor describes each operation to the search in two ways. Its <see cref="StepClass"/> says in which states it is legal,
/// and where it leads; operations with equal descriptions share a <i>class</i> number. Its <i>demand</i> is a state or version that the key
/// must still be able to reach. For example:</para>
/// <code>
/// operation                  StepClass           legal in        leads to     demand
/// get: "a", version 3        Read (rule If)      (3, "a")        same state   the state (3, "a")
/// get: no such key           Read (rule If)      Missing         same state   none
/// put("b", 3): ok, unknown   Compute             version 3       (4, "b")     any state of version 3
/// put("b", 3): refused       Compute, IsRead     other versions  same state   none
/// </code>
/// <para>Versions only grow. So if the search reaches version 4 while either demand is still open, it backtracks at once. Leaving out a
/// demand only costs time, but a demand that is too strict rejects a correct history. A put with an unknown outcome may never have
/// happened, so its demand must not count. <see cref="LookAhead"/> sees to that: it ignores the demands of such operations.</para>
/// <para>This class must allow the same steps as <see cref="VersionedKvModel.Apply"/>, which replays operations to explain a violation.
/// After a change, run <c>RandomHistoryTests</c> with its Thorough tests, which compare the verdicts with those of a brute-force
/// checker.</para>
/// </remarks>
internal sealed class VersionedKvAutomaton : Automaton
{
    // The state of a key that doesn't exist yet. Its version is 0.
    private const int Missing = 0;

    // Takes the place of the state in a demand that only asks for a version.
    private const int AnyStateOfVersion = -1;

    private readonly Dictionary<(long Version, string? Value), int> _states = [];
    private readonly List<long> _versionOfState = [0];

    // The distinct puts. The Detail of a put's StepClass, which Compute receives, is an index into this list.
    private readonly List<PutStep> _puts = [];
    private readonly Dictionary<PutStep, int> _putNumbers = [];

    // The distinct demands in ascending order, and for each class, the index of its demand, or NoDemand.
    private readonly List<(long Version, int State)> _demands;
    private readonly int[] _demandOf;

    public VersionedKvAutomaton(IReadOnlyList<Operation> operations)
    {
        // Create the states that gets have seen first, so that the puts can look up whether they lead to one of them.
        foreach (var operation in operations.Where(IsGetOfValue))
        {
            if (_states.TryAdd((operation.Version, operation.Value), _versionOfState.Count)) _versionOfState.Add(operation.Version);
        }

        Initial = Missing;
        ClassOf = [.. operations.Select(operation => RegisterClass(ToStepClass(operation)))];
        var demands = Classes.Select(FindDemand).ToArray();
        // Number the demands by version. To save time, the search checks only the two lowest-numbered open demands, and a growing version
        // passes the lowest demanded version first.
        // The pattern drops the nulls. Its test of the version is only defensive, since VersionedKvModel calls a negative version
        // malformed. IndexOfDemand must use the same pattern, so that its binary search always finds the demand.
        _demands = [.. demands.Where(demand => demand is { Version: >= 0 }).Select(demand => demand!.Value).Distinct().Order()];
        _demandOf = [.. demands.Select(IndexOfDemand)];
        DemandCount = _demands.Count;
    }

    /// <summary>Whether a demand may still be met from a state: the demanded version lies ahead, or the state itself meets the
    /// demand.</summary>
    /// <remarks>This assumes that puts can reach any later state, so there is no need to list the puts that do (<c>Produces</c>).</remarks>
    public override bool CanLeadTo(int state, int demand)
    {
        var (version, wanted) = _demands[demand];
        return _versionOfState[state] < version || (_versionOfState[state] == version && (wanted == AnyStateOfVersion || wanted == state));
    }

    protected override int Demand(int classId) => _demandOf[classId];

    /// <summary>Returns the state after the put <c>_puts[detail]</c>, or <see cref="Automaton.Illegal"/> if the put can't have had its
    /// result in this state.</summary>
    protected override int Compute(int state, int detail)
    {
        var put = _puts[detail];
        bool hasRightVersion = _versionOfState[state] == put.Version;
        if (put.Result == OperationResult.Ok) return hasRightVersion ? put.Next : Illegal;

        // The put was refused, so the key must have another version than the put named. The result also tells whether the key existed
        // (Version) or not (NoKey).
        bool exists = state != Missing;
        bool claimsToExist = put.Result == OperationResult.Version;
        return !hasRightVersion && exists == claimsToExist ? state : Illegal;
    }

    private static bool IsGetOfValue(Operation operation) =>
        operation is { Kind: OperationKind.Get, Result: not OperationResult.NoKey };

    // Returns the last column of the table at the top, or null for "none". A refused put needs no particular version, so it has nothing to
    // demand. A get of a missing key could demand Missing; without that demand, the search merely notices the dead end later.
    private (long Version, int State)? FindDemand(StepClass step)
    {
        // Only gets have the rule If, and Needs is the one state in which the get is legal.
        bool isGet = step.Rule == StepRule.If;
        if (isGet) return step.Needs == Missing ? null : (_versionOfState[step.Needs], step.Needs);
        bool isRefusedPut = step.IsRead;
        return isRefusedPut ? null : (_puts[step.Detail].Version, AnyStateOfVersion);
    }

    private int IndexOfDemand((long Version, int State)? demand) =>
        demand is { Version: >= 0 } known ? _demands.BinarySearch(known) : NoDemand;

    private StepClass ToStepClass(Operation operation)
    {
        if (operation.Kind == OperationKind.Get)
            return StepClass.Read(IsGetOfValue(operation) ? State(operation.Version, operation.Value) : Missing);
        // A put with an unknown outcome is modelled as a success, since the search also tries leaving it out. A refused put changes
        // nothing, so it counts as a read.
        bool succeeds = operation.IsUncertain || operation.Result == OperationResult.Ok;
        var put = succeeds
            ? new PutStep(operation.Version, OperationResult.Ok, State(operation.Version + 1, operation.Value))
            : new PutStep(operation.Version, operation.Result, Next: Illegal);
        if (!_putNumbers.TryGetValue(put, out int number))
        {
            _putNumbers.Add(put, number = _puts.Count);
            _puts.Add(put);
        }

        return StepClass.Compute(number, isRead: !succeeds);
    }

    // Returns the state for a version and a value. All values that no get returned with this version share the entry (version, null), which
    // is created on first use.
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
