namespace Labs.Checking.Replicas;

/// <summary>Defines which operations are well-formed in a history that is checked for session guarantees.</summary>
/// <remarks>The store has gets and puts. <see cref="Operation.Version"/> holds the <i>stamp</i>, a positive number that orders the puts of
/// a key; a get has stamp 0 if the key was never put. <see cref="SessionChecker"/> checks the guarantees.</remarks>
internal sealed class SessionModel : ServiceModel
{
    public override string Name => "sessions";

    public override IReadOnlyList<OperationKind> Kinds { get; } = [OperationKind.Get, OperationKind.Put];

    // Says what makes a get or put malformed, or returns null if it is well-formed.
    private protected override string? DescribeMisuse(Operation operation) => operation switch
    {
        // A client that never learned the outcome has no stamp to report.
        { IsUncertain: true } => null,
        { Version: < 0 } => $"its stamp {operation.Version} is below 0",
        { Kind: OperationKind.Put, Version: 0 } => "the stamp of a put that was done must be above 0",
        { Version: 0, Value: not null } => "the stamp of a get that returned a value must be above 0",
        _ => null,
    };
}
