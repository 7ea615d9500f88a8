using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>The table of a class, with a map of each student's scenarios whose cells link to the failures.</summary>
internal sealed class StudentTable(
    IReadOnlyList<GradedSubmission> rows, IReadOnlyList<StudentGrade> others, IReadOnlyList<ScenarioColumn> scenarios)
{
    /// <summary>The number of equal ranges of points in the histogram. Each range has a bar, and one more bar is for students with full
    /// points.</summary>
    public const int Shares = 10;

    private const int StatesMax = 8;

    private readonly string[] _parts = [.. scenarios.Select(scenario => scenario.Test.Part).Distinct()];

    /// <summary>Returns the index of a final score's bar in the histogram.</summary>
    public static int ShareOf(StudentGrade grade) =>
        grade.MaxScore > 0 ? (int)Math.Min(Shares, (grade.Score ?? 0) * Shares / grade.MaxScore) : 0;

    /// <summary>Returns what the template shows.</summary>
    public object Model()
    {
        Line[] lines = [.. rows.Select(row => new Line(row, row.Grades)).Concat(others.Select(grade => new Line(Work: null, [grade])))
            .OrderBy(line => line.Name, StringComparer.OrdinalIgnoreCase)];
        return new
        {
            Rows = lines.Select(RowOf),
            Parts = _parts,
            Sections = lines.SelectMany(line => line.Sections).Where(section => section.Length > 0).Distinct().Order().ToArray(),
            States = lines.CountBy(line => line.State).Where(state => state.Key.Length > 0)
                .OrderByDescending(state => state.Value).Take(StatesMax)
                .Select(state => new { Name = state.Key, Count = state.Value }),
            HasDays = rows.Any(row => row.Lateness.Days > 0),
            HasReleases = rows.Select(row => row.Result?.Framework ?? "").Except([""]).Count() > 1,
        };
    }

    private object RowOf(Line line)
    {
        var (work, result, folder) = (line.Work, line.Work?.Result, line.Work?.Submission.Name ?? "");
        StudentGrade[] final = [.. line.Grades.Where(grade => grade.Score is not null)];
        var sums = final.Where(grade => grade.Reason is not null).Select(grade => grade.Arithmetic).Distinct();
        var tests = (result?.Tests ?? []).Index().ToLookup(test => test.Item.Name);
        return new
        {
            line.Name,
            line.State,
            Section = line.Sections.FirstOrDefault(""),
            Points = final.Max(grade => grade.Score) is { } score ? PointsText.Write(score) : "",
            Parts = _parts.Select(part => $"{result?.Tests.Where(test => test.Part == part).Sum(test => test.Score)}"),
            Share = string.Join(' ', final.Select(ShareOf).Distinct()),
            DaysLate = work?.Lateness.Days ?? 0,
            Release = result?.Framework ?? "",
            Report = result is null ? "" : HtmlPage.Link(folder, "report.txt"),
            Failures = result is null ? "" : HtmlPage.Link(folder, FailuresPage.Name),
            Fails = scenarios.Index().Where(one => result?.Refusal is null && tests[one.Item.Test.Name].Any(test => test.Item.IsOpen))
                .Select(one => one.Index).ToArray(),
            Cells = scenarios.Select(scenario => CellOf(folder, scenario, tests[scenario.Test.Name].FirstOrDefault())),
            // These are shown in place of the cells.
            Words = work is null ? Standing.Of(line.Grades[0]) : Standing.StateOf(work).Words,
            Notes = work is null ? string.Concat(sums) : Standing.Of(work, state: "", sums),
        };
    }

    private static object CellOf(string folder, ScenarioColumn scenario, (int Index, TestResult? Test) found) => new
    {
        Scenario = scenario,
        Link = FailuresPage.Link(folder, found.Index),
        Outcome = found.Test switch
        {
            null => "missing",
            { Verdict: TestVerdict.Passed } => "passed",
            { Verdict: TestVerdict.Inconclusive } => "inconclusive",
            var test => test.Failures.All(failure => failure.IsUnwritten) ? "not written yet" : "failed",
        },
    };

    // A submission with its authors, or a student without one.
    private sealed record Line(GradedSubmission? Work, IReadOnlyList<StudentGrade> Grades)
    {
        public string Name => Work?.Names ?? Grades[0].Recipient.Name;

        public IEnumerable<string> Sections => Grades.Select(grade => grade.Recipient.Member?.Section ?? "");

        public string State => Work is not null ? Work.Question is null ? Standing.StateOf(Work).Name : GradeState.Unresolved
            : Grades[0].State == GradeState.Graded ? GradeState.NoSubmission : Grades[0].State;
    }
}

/// <summary>A scenario in the map of a class.</summary>
/// <param name="Test">One result of the scenario, for its name, part and points.</param>
/// <param name="Run">The number of submissions that ran it.</param>
/// <param name="Failed">The number of submissions that fail it.</param>
internal sealed record ScenarioColumn(TestResult Test, int Run, int Failed)
{
    /// <summary>The name as a sentence; see <see cref="TitleOf"/>.</summary>
    public required string Title { get; init; }

    /// <summary>The share of the submissions that fail it.</summary>
    public int Percent => Failed * 100 / Math.Max(1, Run);

    /// <summary>Whether it is the first scenario of a later part.</summary>
    public bool BeginsPart { get; private init; }

    /// <summary>Lists the scenarios of a class by part. Results of different releases may have different ones.</summary>
    public static IReadOnlyList<ScenarioColumn> Of(IEnumerable<LabResult> results) =>
    [
        .. results.SelectMany(result => result.Tests, (result, test) => (IsRun: result.Refusal is null, Test: test, Result: result))
            .GroupBy(one => one.Test.Name)
            .Select(same => new ScenarioColumn(
                same.First().Test, same.Count(one => one.IsRun), same.Count(one => one.IsRun && one.Test.IsOpen))
            {
                Title = TitleOf(same.Key, same.Select(one => one.Result)),
            })
            .GroupBy(column => column.Test.Part)
            .SelectMany((part, earlier) => part.Select((column, i) => column with { BeginsPart = earlier > 0 && i == 0 })),
    ];

    /// <summary>Returns a scenario's name as a sentence. A hidden scenario also gets its number in the reports of these results.</summary>
    public static string TitleOf(string name, IEnumerable<LabResult> results)
    {
        string title = name.Replace('_', ' ');
        int[] numbers = [.. results.Select(NumberIn).Where(number => number > 0).Distinct().Order()];
        return numbers.Length == 0 ? title : $"{title} (Hidden scenario {string.Join(" or ", numbers)})";

        int NumberIn(LabResult result) =>
            result.Shown.Tests.Where(test => test.IsHidden).Select(test => test.Name).ToList().IndexOf(name) + 1;
    }
}
