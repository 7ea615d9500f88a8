namespace Labs.Checking.Search;

/// <summary>Models a register with read, write and compare-and-set for the linearizability search.</summary>
/// <remarks>Each value that a read returned or a compare-and-set expected is a state. No operation can tell the other values apart, so they
/// share one more state, which has the highest number. This class must allow the same steps as <see cref="RegisterModel.Apply"/>, which
/// replays operations to explain a violation.</remarks>
internal sealed class RegisterAutomaton : Automaton
{
    // A register can hold null, but a dictionary key can't be null, hence the pair.
    private readonly Dictionary<(bool IsNull, string Text), int> _stateOfValue = [];

    // Demands let LookAhead prune dead ends. An operation that is legal in only one state "demands" that state, and a write that leads to
    // the state "produces" the demand. A demand has the same number as its state. This array holds 0, 1, 2, ..., so that Produces can
    // return a slice of it without allocating.
    private readonly int[] _demands;

    public RegisterAutomaton(IReadOnlyList<Operation> operations)
    {
        foreach (var operation in operations)
        {
            if (operation.Kind == OperationKind.Read) _stateOfValue.TryAdd(Key(operation.Value), _stateOfValue.Count);
            if (operation.Kind == OperationKind.Cas) _stateOfValue.TryAdd(Key(operation.Expected), _stateOfValue.Count);
        }

        Initial = State(null);
        DemandCount = _stateOfValue.Count;
        _demands = [.. Enumerable.Range(0, _stateOfValue.Count)];
        // The search takes a shortcut for writes that lead to UnobservedState, and -1 turns it off. The shortcut is valid only if whatever
        // is legal in that state is legal in all states. A refused compare-and-set breaks this rule: it is legal in the state for all other
        // values, but not in the state of the value that it expected.
        bool hasRefusals = operations.Any(IsRefused);
        UnobservedState = hasRefusals ? -1 : _stateOfValue.Count;
        // The search handles operations with equal StepClasses as one class.
        ClassOf = [.. operations.Select(operation => RegisterClass(ToStepClass(operation)))];
    }

    // Once no producer of a state is left, the demand for it can be met only if the register is in that state already.
    public override bool CanLeadTo(int state, int demand) => state == demand;

    // Reads and successful compare-and-sets have the rule If: they are legal only in the state Needs. -1 means no demand.
    protected override int Demand(int classId) => Classes[classId].Rule == StepRule.If ? Classes[classId].Needs : -1;

    /// <summary>A write or compare-and-set produces the state that it leads to, except the state for all other values, which nothing
    /// demands.</summary>
    protected override ArraySegment<int> Produces(int classId) =>
        Classes[classId] is { IsRead: false } write && write.Next < DemandCount ? new ArraySegment<int>(_demands, write.Next, 1) : [];

    private static (bool IsNull, string Text) Key(string? value) => (value is null, value ?? "");

    private static bool IsRefused(Operation operation) =>
        operation is { Kind: OperationKind.Cas, Return: not null, Result: OperationResult.Refused };

    private int State(string? value) => _stateOfValue.GetValueOrDefault(Key(value), _stateOfValue.Count);

    private StepClass ToStepClass(Operation operation) => operation.Kind switch
    {
        OperationKind.Write => StepClass.Set(State(operation.Value)),
        OperationKind.Read => StepClass.Read(State(operation.Value)),
        // A refusal is legal in every state but the expected one, and changes nothing.
        _ when IsRefused(operation) => StepClass.ReadUnless(State(operation.Expected)),
        // A compare-and-set that succeeded or never returned. In the second case, the search may also leave it out.
        _ => StepClass.Swap(needs: State(operation.Expected), next: State(operation.Value)),
    };
}
