namespace Labs.Reporting;

/// <summary>What a traced replay has revealed about a failure, kept in the result so that reports can show it without running the trial
/// again.</summary>
/// <remarks>It affects no points, and <c>grade --verify</c> ignores it when it compares results. This record is part of the result file's
/// format, so a new member must be optional, or older files would no longer load. The <c>Description</c> texts become the published
/// <c>result.schema.json</c>.</remarks>
internal sealed record StoredEvidence
{
    [Description("The events that led to the failure, as lines for a reader. The layout can change between releases.")]
    public required string Timeline { get; init; }

    [Description("The student's file to look at first, from the repository's root.")]
    public string? File { get; init; }

    [Description("The number of the line in that file, from 1.")]
    public int? Line { get; init; }

    [Description("What the scenario was doing when the run went wrong. Results before release 1.14.0 lack this member and the next.")]
    public string? During { get; init; }

    [Description("The test's file and line, from the repository's root, such as labs/NAME/tests/Scenarios.cs:12.")]
    public string? Test { get; init; }
}
