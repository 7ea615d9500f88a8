using Labs.Checking.Search;

namespace Labs.Checking;

/// <summary>A key whose value has a version, with get and conditional put.</summary>
/// <remarks>
/// The model follows MIT 6.5840, lab 2. A put with the key's version replaces the value and adds 1 to the version, and a put with version 0
/// creates the key. Any other put does nothing, and its result says that the key has another version or doesn't exist. Unlike in MIT's lab,
/// the versions that gets return are checked, too.
/// </remarks>
internal sealed class VersionedKvModel : SequentialModel
{
    public override string Name => "versioned-kv";

    public override IReadOnlyList<OperationKind> Kinds { get; } = [OperationKind.Get, OperationKind.Put];

    public override KeyState Initial => default;

    public override KeyState? Apply(KeyState state, Operation operation)
    {
        bool exists = state.Version > 0;
        if (operation.Kind == OperationKind.Get)
        {
            return operation.Result == OperationResult.NoKey
                ? exists ? null : state
                : exists && state.Version == operation.Version && state.Value == operation.Value ? state : null;
        }

        bool isRight = state.Version == operation.Version;
        if (operation.IsUncertain || operation.Result == OperationResult.Ok)
            return isRight ? new KeyState(operation.Value, state.Version + 1) : null;
        return !isRight && exists == (operation.Result == OperationResult.Version) ? state : null;
    }

    internal override string Describe(KeyState state, string? beside) =>
        state.Version == 0 ? "does not exist" : $"holds {OperationText.Quote(state.Value, beside)} with version {state.Version}";

    internal override Automaton Compile(IReadOnlyList<Operation> operations) => new VersionedKvAutomaton(operations);

    private protected override string? Misuse(Operation operation)
    {
        if (operation.Version < 0) return $"{operation.Version} is not a version; versions start at 0, for a key that doesn't exist";
        if (operation.Return is null) return null;
        return operation.Kind == OperationKind.Get ? MisusedGet(operation) : MisusedPut(operation);
    }

    private static string? MisusedGet(Operation operation) => operation.Result switch
    {
        OperationResult.NoKey => null,
        OperationResult.Ok when operation.Value is null => "it has no value",
        OperationResult.Ok when operation.Version == 0 =>
            "the version of a get that found the key must be at least 1; if it found no key, its result must be 'no-key'",
        OperationResult.Ok => null,
        _ => $"a get can't have the result '{OperationText.Name(operation.Result)}', only 'ok' or 'no-key'",
    };

    private static string? MisusedPut(Operation operation) => operation.Result switch
    {
        OperationResult.Refused => $"a put can't have the result '{OperationText.Name(operation.Result)}'",
        _ => operation.Value is null ? "it has no value" : null,
    };
}
