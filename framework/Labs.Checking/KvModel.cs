using Labs.Checking.Search;

namespace Labs.Checking;

/// <summary>Specifies one key of a store with get, put and append, for the linearizability checker.</summary>
/// <remarks>A key that was never written reads as the empty string. The search for a legal order runs on <see cref="KvAutomaton"/>.
/// <see cref="Apply"/> then replays the order that it found, to explain a violation, so the two must allow exactly the same
/// steps.</remarks>
internal sealed class KvModel : SequentialModel
{
    public override string Name => "kv";

    public override IReadOnlyList<OperationKind> Kinds { get; } = [OperationKind.Get, OperationKind.Put, OperationKind.Append];

    public override KeyState Initial => new("", 0);

    public override KeyState? Apply(KeyState state, Operation operation) => operation.Kind switch
    {
        OperationKind.Put => new KeyState(operation.Value, 0),
        OperationKind.Append => new KeyState(state.Value + operation.Value, 0),
        // A get is legal only if it returned the current value. Null means illegal.
        _ => state.Value == operation.Value ? state : null,
    };

    internal override string Describe(KeyState state, string? beside) =>
        state.Value?.Length > 0 ? $"holds {OperationText.Quote(state.Value, beside)}" : "is empty";

    internal override Automaton Compile(IReadOnlyList<Operation> operations) => new KvAutomaton(operations);

    private protected override string? DescribeMisuse(Operation operation)
    {
        if (operation.Result != OperationResult.Ok)
            return $"a {OperationText.Name(operation.Kind)} of {Name} can't have the result '{OperationText.Name(operation.Result)}'";
        bool needsValue = !operation.IsRead || operation.Return is not null;
        return needsValue && operation.Value is null ? "it has no value" : null;
    }
}
