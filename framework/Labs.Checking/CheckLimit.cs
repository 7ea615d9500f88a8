namespace Labs.Checking;

/// <summary>The limits of a check.</summary>
public sealed record CheckLimit
{
    /// <summary>No limit.</summary>
    public static CheckLimit None { get; } = new();

    /// <summary>The largest number of configurations for one key.</summary>
    /// <remarks>A configuration is a set of completed operations and the state after them. Their number is the same on every machine, so
    /// trials use only this limit. The search for the evidence of a violation may visit more.</remarks>
    public long StatesMax { get; init; } = long.MaxValue;

    /// <summary>The largest number of bytes for visited configurations.</summary>
    public long BytesMax { get; init; } = long.MaxValue;

    /// <summary>Cancels the check.</summary>
    public CancellationToken Cancel { get; init; }

    /// <summary>The number of keys to check at the same time.</summary>
    public int Jobs { get; init; } = 1;
}
