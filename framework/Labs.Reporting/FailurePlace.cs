namespace Labs.Reporting;

/// <summary>The place in a submission's code at which a trial failed.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FailurePlace
{
    /// <summary>The file's path from the repository's root.</summary>
    [Description("The file's path from the repository's root.")]
    public required string File { get; init; }

    /// <summary>The line's number, from 1.</summary>
    [Description("The line's number, from 1.")]
    public required int Line { get; init; }

    /// <summary>The method with its type.</summary>
    [Description("The method with its type.")]
    public required string Method { get; init; }
}
