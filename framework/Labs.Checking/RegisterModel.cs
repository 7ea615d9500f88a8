using Labs.Checking.Search;

namespace Labs.Checking;

/// <summary>Specifies a register with read, write and compare-and-set, for the linearizability checker.</summary>
/// <remarks>A register initially holds null. The search for a legal order runs on <see cref="RegisterAutomaton"/>. <see cref="Apply"/> then
/// replays the order that it found, to explain a violation, so the two must allow exactly the same steps.</remarks>
internal sealed class RegisterModel : SequentialModel
{
    public override string Name => "register";

    public override IReadOnlyList<OperationKind> Kinds { get; } = [OperationKind.Read, OperationKind.Write, OperationKind.Cas];

    public override KeyState Initial => default;

    // Returns the next state, or null if the operation can't have had its result in this state. operation.Value is the value that was read,
    // or the new value to store.
    public override KeyState? Apply(KeyState state, Operation operation) => operation.Kind switch
    {
        OperationKind.Write => new KeyState(operation.Value, Version: 0),
        OperationKind.Read => state.Value == operation.Value ? state : null,
        // The rest is compare-and-set. A refusal is legal only if the register didn't hold the expected value. A compare-and-set that never
        // returned is treated as successful here; the search also tries leaving it out.
        _ when operation is { Return: not null, Result: OperationResult.Refused } => state.Value != operation.Expected ? state : null,
        _ => state.Value == operation.Expected ? new KeyState(operation.Value, Version: 0) : null,
    };

    // Completes "the key ...". If Quote shortens the value, it keeps the part that differs from "beside", another value in the message.
    internal override string Describe(KeyState state, string? beside) => $"holds {OperationText.Quote(state.Value, beside)}";

    internal override Automaton Compile(IReadOnlyList<Operation> operations) => new RegisterAutomaton(operations);

    // Says what makes an operation malformed regardless of the state, or returns null if it is well-formed.
    private protected override string? DescribeMisuse(Operation operation) => operation.Result switch
    {
        OperationResult.Ok => null,
        OperationResult.Refused when operation.Kind == OperationKind.Cas => null,
        _ => $"a {OperationText.Name(operation.Kind)} of {Name} can't have the result '{OperationText.Name(operation.Result)}'",
    };
}
