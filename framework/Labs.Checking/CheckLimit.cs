namespace Labs.Checking;

/// <summary>Limits the resources that a linearizability check may use, because its search can take exponential time.</summary>
/// <remarks>A key that reaches a limit before its verdict is known stays undecided, and is listed in
/// <see cref="CheckResult.OutOf"/>.</remarks>
public sealed record CheckLimit
{
    /// <summary>No limit.</summary>
    public static CheckLimit None { get; } = new();

    /// <summary>The maximum number of configurations that the search may visit for one key.</summary>
    /// <remarks>
    /// <para>A configuration is a set of operations that have taken effect, together with the resulting state. The count is the same on
    /// every machine, and a trial must be reproducible, so trials use only this limit.</para>
    /// <para>Once a violation is certain, the search that locates it for the report has a separate budget, and may visit more
    /// configurations.</para>
    /// </remarks>
    public long StatesMax { get; init; } = long.MaxValue;

    /// <summary>The maximum memory for remembering visited configurations, in bytes, shared by all parallel jobs.</summary>
    public long BytesMax { get; init; } = long.MaxValue;

    /// <summary>Stops the check. The check doesn't throw, but reports the undecided keys as out of time.</summary>
    public CancellationToken Cancel { get; init; }

    /// <summary>The number of keys to check in parallel.</summary>
    public int Jobs { get; init; } = 1;
}
