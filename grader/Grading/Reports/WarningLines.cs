using Labs.Grader.Submissions;
using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Grading;

/// <summary>Formats the warnings of a submission, the most likely causes of a failure first.</summary>
internal static class WarningLines
{
    /// <summary>The number of warnings that <c>labs check</c> lists.</summary>
    public const int AllMax = 50;

    private const int LineMax = 1000;

    /// <summary>Returns a line for each warning up to a limit, and then one that counts the others.</summary>
    public static IEnumerable<string> Of(LoadedSubmission submission, int most)
    {
        SourceProblem[] all =
        [
            .. submission.Warnings.OrderBy(Rank).ThenBy(warning => warning.Location)
                .DistinctBy(warning => (warning.Location.Path, warning.Location.Line, warning.Message)),
        ];
        var lines = all.Take(most)
            .Select(one => submission.FromHere(PlainText.Line($"{one.Location}: warning {one.Rule}: {one.Message}", LineMax)));
        string where = most < AllMax ? $"; see {submission.Replay.Check()}" : "";
        return all.Length <= most ? lines : lines.Append($"... and {Count(all.Length - most, "more warning")}{where}");
    }

    // The analyzers warn of code that will fail, and the compiler's warnings from CS8600 to CS8799 are about null.
    private static int Rank(SourceProblem warning) => warning.Rule switch
    {
        ['L', ..] => 0,
        ['C', 'S', '8', '6' or '7', _, _] => 1,
        _ => 2,
    };
}
