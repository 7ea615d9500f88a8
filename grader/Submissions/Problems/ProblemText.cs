using Labs.Reporting;

namespace Labs.Grader.Submissions;

/// <summary>Formats errors and warnings. The first line of each begins with its place, which editors and GitHub recognize.</summary>
internal static class ProblemText
{
    /// <summary>The word for a problem that stops a grade.</summary>
    public const string Error = "error";

    /// <summary>The word for a problem that doesn't.</summary>
    public const string Warning = "warning";

    private const int LineMax = 1000;

    /// <summary>Returns the lines of some problems: for each a headline, the marked code and the help. Empty lines separate them.</summary>
    public static IEnumerable<string> Lines(IEnumerable<SourceProblem> problems, string severity) =>
        problems.SelectMany(problem => Lines(problem, severity).Prepend("")).Skip(1).Select(line => PlainText.Line(line, LineMax));

    /// <summary>Splits a text at the empty lines that separate its problems. A heading stays with the first problem.</summary>
    public static string[] Split(string text) => [.. text.TrimEnd('\n').Split("\n\n").Select(problem => PlainText.Lines(problem))];

    /// <summary>Formats a problem as one line, without its code.</summary>
    public static string Line(SourceProblem problem, string severity) =>
        PlainText.Line(Headline(problem, severity) + (problem.Help.Length == 0 ? "" : $"; {problem.Help}"), LineMax);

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
