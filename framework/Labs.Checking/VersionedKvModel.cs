using Labs.Checking.Search;

namespace Labs.Checking;

/// <summary>Specifies one key of a store with versioned values, get and conditional put, for the linearizability checker.</summary>
/// <remarks>
/// <para>The model follows MIT 6.5840, lab 2. A put that names the key's current version replaces the value and increments the version. A
/// missing key has version 0, so a put with version 0 creates it. Any other put does nothing, and its result says that the key has another
/// version or doesn't exist. Unlike in MIT's lab, the versions that gets return are checked too.</para>
/// <para>The search for a legal order runs on <see cref="VersionedKvAutomaton"/>. <see cref="Apply"/> then replays the order that it found,
/// to explain a violation, so the two must allow exactly the same steps.</para>
/// </remarks>
internal sealed class VersionedKvModel : SequentialModel
{
    public override string Name => "versioned-kv";

    public override IReadOnlyList<OperationKind> Kinds { get; } = [OperationKind.Get, OperationKind.Put];

    public override KeyState Initial => default;

    // Returns the next state, or null if the operation can't have had its result in this state. operation.Version is the version that a get
    // returned, or that a put expects the key to have.
    public override KeyState? Apply(KeyState state, Operation operation)
    {
        bool exists = state.Version > 0;
        if (operation.Kind == OperationKind.Get)
        {
            // "No such key" is legal only for a missing key. Any other get must have returned the current value and version.
            return operation.Result == OperationResult.NoKey
                ? exists ? null : state
                : exists && state.Version == operation.Version && state.Value == operation.Value ? state : null;
        }

        bool versionMatches = state.Version == operation.Version;
        // An uncertain put (no return, or the result Maybe) is treated as successful here; the search also tries leaving it out.
        if (operation.IsUncertain || operation.Result == OperationResult.Ok)
            return versionMatches ? new KeyState(operation.Value, state.Version + 1) : null;
        // A refused put needs a version mismatch, and must give the right reason: Version if the key exists, and NoKey if it doesn't.
        return !versionMatches && exists == (operation.Result == OperationResult.Version) ? state : null;
    }

    // Completes "the key ...". If Quote shortens the value, it keeps the part that differs from "beside", another value in the message.
    internal override string Describe(KeyState state, string? beside) =>
        state.Version == 0 ? "does not exist" : $"holds {OperationText.Quote(state.Value, beside)} with version {state.Version}";

    internal override Automaton Compile(IReadOnlyList<Operation> operations) => new VersionedKvAutomaton(operations);

    // Says what makes an operation malformed regardless of the state, or returns null if it is well-formed.
    private protected override string? DescribeMisuse(Operation operation)
    {
        if (operation.Version < 0) return $"{operation.Version} is not a version; versions start at 0, for a key that doesn't exist";
        // An operation that never returned has no result to check.
        if (operation.Return is null) return null;
        return operation.Kind == OperationKind.Get ? MisuseOfGet(operation) : MisuseOfPut(operation);
    }

    private static string? MisuseOfGet(Operation operation) => operation.Result switch
    {
        OperationResult.NoKey => null,
        OperationResult.Ok when operation.Value is null => "it has no value",
        OperationResult.Ok when operation.Version == 0 =>
            "the version of a get that found the key must be at least 1; if it found no key, its result must be 'no-key'",
        OperationResult.Ok => null,
        _ => $"a get can't have the result '{OperationText.Name(operation.Result)}', only 'ok' or 'no-key'",
    };

    private static string? MisuseOfPut(Operation operation) => operation.Result switch
    {
        OperationResult.Refused => $"a put can't have the result '{OperationText.Name(operation.Result)}'",
        _ => operation.Value is null ? "it has no value" : null,
    };
}
