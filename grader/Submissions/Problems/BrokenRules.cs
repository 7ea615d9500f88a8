namespace Labs.Grader.Submissions;

/// <summary>Tells a student where code that compiles breaks the rules for submissions, for example by using a banned API.</summary>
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

    /// <summary>Creates the exception that refuses to run the code, with the violations in its message.</summary>
    /// <param name="what">What the message calls the refused code.</param>
    public static InputException Refusal(IReadOnlyList<SourceProblem> violations, string what = "the submission") =>
        new(string.Join('\n', Lines(violations).Prepend($"{what} breaks the rules, so no trial is run:")));
}
