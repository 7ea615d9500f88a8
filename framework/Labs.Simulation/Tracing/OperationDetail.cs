namespace Labs.Simulation;

/// <summary>Describes a client's operation, such as a put, in a trace event, so that reports needn't parse the event's text.</summary>
/// <remarks>It holds what was known at that event, so the event that begins an operation has no result. <see cref="Kind"/> and
/// <see cref="Result"/> are strings because their enums belong to the consistency checker, which the simulation doesn't
/// reference.</remarks>
public sealed record OperationDetail
{
    /// <summary>The name of its <c>OperationKind</c>, such as <c>Put</c>; <see langword="null"/> unless it is a get, put or append of one
    /// key.</summary>
    public string? Kind { get; init; }

    /// <summary>The value that the operation writes; for a get that has returned, the value that it read.</summary>
    public string? Value { get; init; }

    /// <summary>The version that a put replaces or a get has read; <see langword="null"/> if the service has no versions.</summary>
    public long? Version { get; init; }

    /// <summary>The name of its <c>OperationResult</c>, such as <c>Ok</c>; <see langword="null"/> until it has returned.</summary>
    public string? Result { get; init; }

    /// <summary>What the client was told: the result as display text; empty if there is none.</summary>
    public string Told { get; init; } = "";

    /// <summary>The operation's position, from 1, in the longest legal order that the consistency check found; 0 in an event that isn't
    /// about that order.</summary>
    public int Place { get; init; }
}
