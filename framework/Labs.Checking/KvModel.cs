using Labs.Checking.Search;

namespace Labs.Checking;

/// <summary>Specifies one key of a store with get, put and append, for the linearizability checker.</summary>
/// <remarks>
/// <para>A key that was never written reads as the empty string. There are no versions, so a state's version is always 0.</para>
/// <para>The rules exist twice. The search for a legal order runs on <see cref="KvAutomaton"/>. To explain a violation, the checker replays
/// the longest legal order with <see cref="Apply"/>. So the two must allow exactly the same steps.</para>
/// </remarks>
internal sealed class KvModel : SequentialModel
{
    public override string Name => "kv";

    public override IReadOnlyList<OperationKind> Kinds { get; } = [OperationKind.Get, OperationKind.Put, OperationKind.Append];

    public override KeyState Initial => new("", Version: 0);

    public override KeyState? Apply(KeyState state, Operation operation) => operation.Kind switch
    {
        OperationKind.Put => new KeyState(operation.Value, Version: 0),
        OperationKind.Append => new KeyState(state.Value + operation.Value, Version: 0),
        // A get is legal only if it returned the current value; null means illegal. Gets that never returned were dropped earlier.
        _ => state.Value == operation.Value ? state : null,
    };

    // Completes the phrase "the key ...". If Quote shortens a long value, it keeps the part that differs from "beside", the value with
    // which the message contrasts it.
    internal override string Describe(KeyState state, string? beside) =>
        state.Value?.Length > 0 ? $"holds {OperationText.Quote(state.Value, beside)}" : "is empty";

    internal override Automaton Compile(IReadOnlyList<Operation> operations) => new KvAutomaton(operations);

    // Says why an operation is malformed, or returns null if it is well-formed. These operations can't be refused, so the only result is
    // Ok. An operation with an unknown outcome is recorded as one that never returned.
    private protected override string? DescribeMisuse(Operation operation)
    {
        if (operation.Result != OperationResult.Ok)
            return $"a {OperationText.Name(operation.Kind)} of {Name} can't have the result '{OperationText.Name(operation.Result)}'";
        // Only a get that never returned may lack a value.
        bool needsValue = !operation.IsRead || operation.Return is not null;
        return needsValue && operation.Value is null ? "it has no value" : null;
    }
}
