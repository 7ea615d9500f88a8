using Labs.Grader.Submissions;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Grading;

/// <summary>Formats the warnings from compiling a submission, starting with those that are most likely to explain a failure.</summary>
internal static class WarningLines
{
    private const int WithCodeMax = 50;

    /// <summary>Returns the long form, which quotes the source code of each warning.</summary>
    public static IEnumerable<string> FormatWithCode(LoadedSubmission submission)
    {
        var all = Sorted(submission);
        var lines = ProblemText.Lines(all.Take(WithCodeMax), ProblemText.Warning).Select(submission.ToTerminalPaths);
        return all.Length <= WithCodeMax ? lines : lines.Append($"... and {Count(all.Length - WithCodeMax, "more warning")}");
    }

    /// <summary>Returns the short form: one line for each warning up to a limit, and then a line that counts the others.</summary>
    public static IEnumerable<string> FormatShort(LoadedSubmission submission, int most)
    {
        var all = Sorted(submission);
        var lines = all.Take(most).Select(warning => submission.ToTerminalPaths(ProblemText.Line(warning, ProblemText.Warning)));
        return all.Length <= most
            ? lines
            : lines.Append($"... and {Count(all.Length - most, "more warning")}; see {submission.Commands.Check()}");
    }

    private static SourceProblem[] Sorted(LoadedSubmission submission) =>
    [
        .. submission.Warnings.OrderBy(Rank).ThenBy(warning => warning.Location)
            .DistinctBy(warning => (warning.Location.Path, warning.Location.Line, warning.Message)),
    ];

    // First come the analyzers of Labs, whose ids begin with L, and which warn of code that will fail. Then come the compiler's warnings
    // about null, CS8600 to CS8799.
    private static int Rank(SourceProblem warning) => warning.Rule switch
    {
        ['L', ..] => 0,
        ['C', 'S', '8', '6' or '7', _, _] => 1,
        _ => 2,
    };
}
