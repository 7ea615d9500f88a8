namespace Labs.Checking.Replicas;

/// <summary>Keys with get and put, whose puts have stamps.</summary>
internal sealed class SessionModel : ServiceModel
{
    public override string Name => "sessions";

    public override IReadOnlyList<OperationKind> Kinds { get; } = [OperationKind.Get, OperationKind.Put];

    private protected override string? Misuse(Operation operation) => operation switch
    {
        { IsUncertain: true } => null,
        { Version: < 0 } => $"its stamp {operation.Version} is below 0",
        { Kind: OperationKind.Put, Version: 0 } => "the stamp of a put that was done must be above 0",
        { Version: 0, Value: not null } => "the stamp of a get that returned a value must be above 0",
        _ => null,
    };
}
