using Labs.Grader.Submissions;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Grading;

/// <summary>Formats the warnings of a submission, the most likely causes of a failure first.</summary>
internal static class WarningLines
{
    private const int AllMax = 50;

    /// <summary>Returns the lines that show each warning with its code.</summary>
    public static IEnumerable<string> WithCode(LoadedSubmission submission)
    {
        var all = Sorted(submission);
        var lines = ProblemText.Lines(all.Take(AllMax), ProblemText.Warning).Select(submission.FromHere);
        return all.Length <= AllMax ? lines : lines.Append($"... and {Count(all.Length - AllMax, "more warning")}");
    }

    /// <summary>Returns a line for each warning up to a limit, and then one that counts the others.</summary>
    public static IEnumerable<string> Of(LoadedSubmission submission, int most)
    {
        var all = Sorted(submission);
        var lines = all.Take(most).Select(one => submission.FromHere(ProblemText.Line(one, ProblemText.Warning)));
        return all.Length <= most
            ? lines
            : lines.Append($"... and {Count(all.Length - most, "more warning")}; see {submission.Replay.Check()}");
    }

    private static SourceProblem[] Sorted(LoadedSubmission submission) =>
    [
        .. submission.Warnings.OrderBy(Rank).ThenBy(warning => warning.Location)
            .DistinctBy(warning => (warning.Location.Path, warning.Location.Line, warning.Message)),
    ];

    // The analyzers warn of code that will fail, and the compiler's warnings from CS8600 to CS8799 are about null.
    private static int Rank(SourceProblem warning) => warning.Rule switch
    {
        ['L', ..] => 0,
        ['C', 'S', '8', '6' or '7', _, _] => 1,
        _ => 2,
    };
}
