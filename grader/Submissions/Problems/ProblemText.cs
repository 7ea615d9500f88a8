using Labs.Reporting;

namespace Labs.Grader.Submissions;

/// <summary>Formats errors and warnings about a student's code for the terminal, in a layout like that of the Rust compiler.</summary>
/// <remarks>A problem begins with <c>path:line:column: error ID: message</c>, which editors and GitHub recognize. The underlined code and
/// any notes follow. Empty lines separate problems, and <see cref="Split"/> relies on there being none within a problem. The text may come
/// from a submission, so all output must pass through <see cref="PlainText"/>, which makes it safe to print and limits its
/// length.</remarks>
internal static class ProblemText
{
    /// <summary>The severity of a problem that prevents grading.</summary>
    public const string Error = "error";

    /// <summary>The severity of a problem that doesn't affect the grade.</summary>
    public const string Warning = "warning";

    private const int LineLengthMax = 1000;

    /// <summary>Formats problems in full, with an empty line between them.</summary>
    public static IEnumerable<string> Lines(IEnumerable<SourceProblem> problems, string severity) =>
        problems.SelectMany(problem => Lines(problem, severity).Prepend("")).Skip(1).Select(line => PlainText.Line(line, LineLengthMax));

    /// <summary>Splits formatted text back into its problems. A heading stays with the first problem.</summary>
    public static string[] Split(string text) => [.. text.TrimEnd('\n').Split("\n\n").Select(problem => PlainText.Lines(problem))];

    /// <summary>Formats a problem as one line, without its code.</summary>
    public static string Line(SourceProblem problem, string severity) =>
        PlainText.Line(Headline(problem, severity) + (problem.Help.Length == 0 ? "" : $"; {problem.Help}"), LineLengthMax);

    private static string Headline(SourceProblem problem, string severity) =>
        $"{(string.IsNullOrEmpty(problem.Location.Path) ? "" : $"{problem.Location}: ")}{severity} {problem.Rule}: {problem.Message}";

    private static IEnumerable<string> Lines(SourceProblem problem, string severity)
    {
        yield return Headline(problem, severity);
        if (problem.Excerpt is (var before, var marked, var after))
        {
            string number = $"{problem.Location.Line,6}";
            yield return $"{number} | {before}{marked}{after}";
            yield return $"{new string(' ', number.Length)} | {new string(' ', before.Length)}{new string('^', Math.Max(1, marked.Length))}";
        }

        if (problem.Note.Length > 0) yield return $"  note: {problem.Note}";
        if (problem.Also.Length > 0) yield return $"  also: in {problem.Also}";
        if (problem.Help.Length > 0) yield return $"  help: {problem.Help}";
    }
}
