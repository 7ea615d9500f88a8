namespace Labs.Reporting;

/// <summary>The explanation of a failed trial, kept in the result file so that reports can show it without running the trial
/// again.</summary>
/// <remarks>
/// <para>The grader gets the explanation by replaying the trial while recording its events. It affects no points, and <c>grade --verify</c>
/// ignores it when it compares results.</para>
/// <para>A new property must be optional, or older result files would no longer load. The <c>Description</c> texts become the published
/// <c>result.schema.json</c>, and a test checks that this schema is up to date.</para>
/// </remarks>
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
