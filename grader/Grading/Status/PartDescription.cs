using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Puts a part's stored results into words, for its line in <c>labs status</c>.</summary>
/// <remarks>
/// <para>The text describes the latest result: that of <c>dotnet test</c> (<c>Tested</c>) if there is one, or else that of
/// <c>labs watch</c> (<c>Watched</c>), or else the grade.</para>
/// <para>Only a grade and a pass of all trials in <c>watch</c> (<c>WatchedPass</c>) give points. Any other result is preceded by the last
/// known points, as in "5 of 10 in the last grade; then not written yet in watch". A part that is worth no points is called
/// optional.</para>
/// </remarks>
/// <param name="staleness">Supplies the remark for a result that may be out of date, such as "sources changed since".</param>
internal sealed class PartDescription(Staleness staleness)
{
    public string Of(PartStatus status)
    {
        if (status.Tested is { } tested) return EarlierPoints(status) + tested.Describe();
        if (status.Watched is { Outcome: WatchOutcome.AllTrials } pass) return DescribeWatch(pass);
        if (status.Watched is { } watched) return EarlierPoints(status) + DescribeWatch(watched);
        return status.Grade is { } grade ? DescribeGrade(grade) : "not graded";
    }

    private static string EarlierPoints(PartStatus status) => status switch
    {
        { WatchedPass.Points: > 0 and var points } => $"{points} of {points} in watch; then ",
        { Grade: { MaxScore: > 0 } grade } => $"{grade.Score} of {grade.MaxScore} in the last grade; then ",
        _ => "",
    };

    private string DescribeWatch(WatchRecord watched)
    {
        string found = watched.Outcome switch
        {
            WatchOutcome.AllTrials when watched.Points == 0 => "optional, all scenarios passed in watch",
            WatchOutcome.AllTrials => $"{watched.Points} of {watched.Points}, all scenarios passed in watch",
            WatchOutcome.OneTrial => "one trial of each scenario passed in watch",
            WatchOutcome.Unwritten => PlainText.Line($"{PartOutcome.DescribeUnwritten([watched.MissingLab])} in watch"),
            _ => $"'{PlainText.Line(watched.Scenario.Replace('_', ' '))}' failed in watch",
        };
        return staleness.ReasonFor(watched) is { } reason ? $"{found}, {reason}" : found;
    }

    private string DescribeGrade(LabResult grade)
    {
        string points = grade.MaxScore == 0 ? "optional" : $"{grade.Score} of {grade.MaxScore}";
        string?[] remarks = [points, RemarkOnScenarios(grade), staleness.ReasonFor(grade)];
        return string.Join(", ", remarks.OfType<string>());
    }

    // Returns null if the points say it all.
    private static string? RemarkOnScenarios(LabResult grade)
    {
        if (grade.Tests.All(test => test.Failures is [{ IsUnwritten: true }, ..])) return TestResult.DescribeUnwritten(grade.Tests);
        // NeedsWork is true for a scenario that has not passed, unless it is both optional and unwritten.
        int failed = grade.Tests.Count(test => test.NeedsWork);
        if (failed > 0) return $"{failed} of {grade.Tests.Count} scenarios failed";
        return grade.MaxScore == 0 ? "passed" : null;
    }
}
