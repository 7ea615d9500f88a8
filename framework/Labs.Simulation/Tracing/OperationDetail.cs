namespace Labs.Simulation;

/// <summary>The facts of a client's operation, as far as they are known at one of its events.</summary>
/// <remarks><see cref="Kind"/> and <see cref="Result"/> are names from the checker's enums, which the simulation doesn't
/// reference.</remarks>
public sealed record OperationDetail
{
    /// <summary>The name of its <c>OperationKind</c>; <see langword="null"/> unless it is a get, put or append of one key.</summary>
    public string? Kind { get; init; }

    /// <summary>The value that it writes; for a get that has returned, the value that it got.</summary>
    public string? Value { get; init; }

    /// <summary>The version that a put replaces or a get has got; <see langword="null"/> if the service has no versions.</summary>
    public long? Version { get; init; }

    /// <summary>The name of its <c>OperationResult</c>; <see langword="null"/> until it has returned.</summary>
    public string? Result { get; init; }

    /// <summary>The result in words, for readers; empty if there is none.</summary>
    public string Told { get; init; } = "";

    /// <summary>Its place in the longest legal order, from 1; 0 if it has none.</summary>
    public int Place { get; init; }
}
