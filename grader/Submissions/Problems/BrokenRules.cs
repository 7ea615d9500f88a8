namespace Labs.Grader.Submissions;

/// <summary>Formats the violations of a submission.</summary>
internal static class BrokenRules
{
    private const int ViolationsMax = 50;

    /// <summary>Returns the lines that show the violations, up to a limit.</summary>
    public static IEnumerable<string> Lines(IReadOnlyList<SourceProblem> violations)
    {
        var shown = ProblemText.Lines(violations.Take(ViolationsMax), ProblemText.Error);
        int more = violations.Count - ViolationsMax;
        return more > 0 ? shown.Append($"... and {more} more") : shown;
    }

    /// <summary>Creates the error for a submission that must not run.</summary>
    public static InputException Refusal(IReadOnlyList<SourceProblem> violations, string what = "the submission") =>
        new(string.Join('\n', Lines(violations).Prepend($"{what} breaks the rules, so no trial is run:")));
}
