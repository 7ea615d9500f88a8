using System.Globalization;
using Labs.Grader.Grading;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>The page of a class: what to check, points by part, each student's scenarios, and similar failures.</summary>
internal sealed class OverviewPage(Lab lab, IReadOnlyList<GradedSubmission> rows, IReadOnlyList<StudentGrade> others, CourseRules rules)
{
    private const int AlikeMax = 50;
    private const int NamesMax = 80;
    private const int BarHeight = 80;

    private readonly GradedSubmission[] _graded = [.. rows.Where(row => row.Result is not null)];
    private readonly LabResult[] _run = [.. rows.Select(row => row.Result).OfType<LabResult>().Where(result => result.Refusal is null)];
    private readonly StudentGrade[] _final = [.. rows.SelectMany(row => row.Grades).Concat(others).Where(grade => grade.Score is not null)];
    private readonly Dictionary<string, string> _names = rows.ToDictionary(row => row.Submission.Name, row => row.Names);

    /// <summary>Messages at the top, for example that the results are preliminary.</summary>
    public IReadOnlyList<string> Notices { get; init; } = [];

    /// <inheritdoc cref="Checklist.Notes"/>
    public IReadOnlyList<string> Checks { get; init; } = [];

    /// <summary>The causes of scores that are missing in the platform's grade file, one sentence each.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];

    /// <summary>Writes the page.</summary>
    public string Write()
    {
        var scenarios = ScenarioColumn.Of(_graded.Select(row => row.Result!));
        var alike = Alike().ToList();
        var questions = rules.Questions(rows);
        var model = new
        {
            Unresolved = questions.GroupBy(open => open.Fix).SelectMany(WithOneFix).Concat(Problems).ToArray(),
            Shortcuts = OpenQuestion.Shortcut(questions).ToArray(),
            Checklist = new Checklist(rows, others) { Notes = Checks },
            Notices,
            Submissions = rows.Count,
            Run = _run.Length,
            NotRun = _graded.Length - _run.Length,
            Failed = rows.Count(row => row.Absence == GradeState.Failed),
            Deadline = rules.Deadline?.ToString() ?? "",
            Parts = Parts(scenarios).ToArray(),
            Histogram = Histogram(),
            Scenarios = scenarios,
            Students = new StudentTable(rows, others, scenarios).Model(),
            Alike = alike.Take(AlikeMax).ToArray(),
            AlikeLeftOut = alike.Count - AlikeMax,
            Identical = _run.GroupBy(result => result.SubmissionHash).Where(same => same.Count() > 1)
                .Select(same => same.Select(result => _names[result.Submission]).ToArray()).ToArray(),
        };
        return HtmlPage.Write(lab.Title, "overview", model, "class.js");
    }

    // Cases with the same advice have it once, after the last of them.
    private static IEnumerable<string> WithOneFix(IGrouping<string, OpenQuestion> same)
    {
        string cases = same.Count() > 1 ? $" these {same.Count():N0} cases" : "";
        return same.SkipLast(1).Select(open => $"{open.Problem}.").Append($"{same.Last().Problem}. To decide{cases}, {same.Key}.");
    }

    private IEnumerable<object> Parts(IReadOnlyList<ScenarioColumn> scenarios)
    {
        if (_graded.Length == 0) yield break;
        foreach (string name in scenarios.Select(scenario => scenario.Test.Part).Distinct())
        {
            var tests = _graded.Select(row => row.Result!.Tests.Where(test => test.Part == name));
            yield return Statistics(
                lab.Parts.FirstOrDefault(part => part.Name == name) is { } known ? $"{name}: {known.Title}" : name,
                [.. tests.Select(own => ((decimal)own.Sum(test => test.Score), own.Sum(test => test.Points)))]);
        }

        if (_final.Length > 0) yield return Statistics("Final scores", [.. _final.Select(grade => (grade.Score ?? 0, grade.MaxScore))]);
    }

    private static object Statistics(string title, (decimal Score, int Max)[] scores) => new
    {
        Title = title,
        Points = string.Join(" or ", scores.Select(one => one.Max).Distinct().Order()),
        Median = PointsText.Write(MedianOf([.. scores.Select(one => one.Score).Order()])),
        Mean = scores.Average(one => one.Score).ToString("0.0", CultureInfo.InvariantCulture),
        WithAll = scores.Count(one => one.Score >= one.Max),
        WithNone = scores.Count(one => one.Score == 0),
    };

    private static decimal MedianOf(decimal[] sorted) => (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;

    private IEnumerable<object> Histogram()
    {
        int[] counts = new int[StudentTable.Shares + 1];
        foreach (var grade in _final) counts[StudentTable.ShareOf(grade)]++;
        return counts.Select((count, share) => new
        {
            Title = share == StudentTable.Shares ? "all" : $"{share * 100 / StudentTable.Shares} %",
            Count = count,
            Height = count * BarHeight / Math.Max(1, counts.Max()),
        });
    }

    // Failures of several students that probably have the same bug. Each student links to the first scenario that fails in this way.
    private IEnumerable<object> Alike() =>
        from result in _run
        from test in result.Tests.Index()
        where !test.Item.IsLeftOut
        from failure in test.Item.Failures
        group (result.Submission, test.Index, test.Item.Name, failure.Reason) by FailureCause.MarkOf(failure) into same
        let students = same.DistinctBy(one => one.Submission).ToList()
        let scenarios = same.DistinctBy(one => one.Name).Count()
        where students.Count > 1
        orderby students.Count descending, scenarios descending, same.Key.Kind, students[0].Reason
        select new
        {
            same.Key.Kind,
            students[0].Reason,
            students.Count,
            Scenario = ScenarioColumn.TitleOf(students[0].Name, _run),
            OtherScenarios = scenarios - 1,
            Students = students.Take(NamesMax)
                .Select(one => new { Name = _names[one.Submission], Link = FailuresPage.Link(one.Submission, one.Index) }),
        };
}
