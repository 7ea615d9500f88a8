namespace Labs.Reporting;

/// <summary>Says how much of a lab was graded when only some parts or scenarios were selected, so that a reader doesn't mistake the points
/// for a grade of the whole lab.</summary>
/// <remarks>This record is written to the result file as it is, so its property names are part of that format. The <c>Description</c>
/// attributes go into the published JSON schema.</remarks>
internal sealed record GradedScope
{
    [Description("The parts that were graded; empty if single scenarios were selected.")]
    public required IReadOnlyList<string> Parts { get; init; }

    // Hidden scenarios are the instructor's own. The students' copy of the lab lacks them, but knows their points.
    [Description("The points of the whole lab, with those of its hidden scenarios.")]
    public required int LabMaxScore { get; init; }

    /// <summary>Names one or more parts, as in <c>part C</c> or <c>parts E, F and G</c>. The list must not be empty.</summary>
    public static string NameOf(IReadOnlyList<string> parts) =>
        parts is [var only] ? $"part {only}" : $"parts {string.Join(", ", parts.SkipLast(1))} and {parts[^1]}";

    /// <summary>Returns the suffix for a result's points, such as <c> (only part A)</c> with its leading space; empty for a whole
    /// lab.</summary>
    public static string SuffixFor(LabResult result) => result.Coverage is { } coverage ? $" (only {coverage.Name()})" : "";

    /// <summary>Names what was graded, as in <c>parts A and B</c>.</summary>
    public string Name() => Parts.Count == 0 ? "some scenarios" : PlainText.Line(NameOf(Parts));

    /// <summary>Returns the scope after the graded scenarios have gained points, or have lost some if the number is negative.</summary>
    public GradedScope WithMorePoints(int points) => this with { LabMaxScore = LabMaxScore + points };

    /// <summary>Names what was graded, and how much of the lab that is.</summary>
    /// <param name="points">The points of what was graded.</param>
    public string Describe(int points) => $"only {Name()}, with {points} of the lab's {LabMaxScore} points";
}
