namespace Labs.Reporting;

/// <summary>The explanation of a failure in a result. It affects no points, and <c>--verify</c> ignores it.</summary>
internal sealed record StoredEvidence
{
    [Description("The events that led to the failure, as lines for a reader. The layout can change between releases.")]
    public required string Timeline { get; init; }

    [Description("The student's file to look at first, from the repository's root.")]
    public string? File { get; init; }

    [Description("The number of the line in that file, from 1.")]
    public int? Line { get; init; }
}
