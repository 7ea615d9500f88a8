namespace Labs.Testing;

/// <summary>One compiled assembly of a submission.</summary>
/// <param name="Symbols">The portable debug symbols, without which stack traces have no files and lines; null if there are none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SubmissionAssembly(byte[] Assembly, byte[]? Symbols = null)
{
    /// <summary>Whether the step budget and the stack probe were already added.</summary>
    public bool IsWoven { get; init; }

    /// <summary>Whether it is the reference solution of a lower lab, whose fields no run shows.</summary>
    public bool IsReference { get; init; }

    /// <summary>A copy that runs more slowly, but has exact stack traces; null if none was made.</summary>
    public SubmissionAssembly? Unoptimized { get; init; }
}
