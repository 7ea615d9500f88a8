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

    [Description("What the scenario was doing when the run went wrong. Results before release 1.14.0 lack this member and the next.")]
    public string? During { get; init; }

    [Description("The test's file and line, from the repository's root, such as labs/NAME/tests/Scenarios.cs:12.")]
    public string? Test { get; init; }
}
