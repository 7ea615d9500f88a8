using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>The table of a class, with a map of each student's scenarios whose cells link to the failures.</summary>
internal sealed class StudentTable(
    IReadOnlyList<GradedSubmission> rows, IReadOnlyList<Grade> others, IReadOnlyList<ScenarioColumn> scenarios)
{
    /// <summary>The number of bars in the histogram.</summary>
    /// <remarks>The last one is for submissions with all points.</remarks>
    public const int Shares = 10;

    private const int StatesMax = 8;

    private readonly string[] _parts = [.. scenarios.Select(scenario => scenario.Test.Part).Distinct()];

    /// <summary>Returns the index of a final score's bar in the histogram.</summary>
    public static int ShareOf(Grade grade) => grade.MaxScore > 0 ? (int)Math.Min(Shares, (grade.Score ?? 0) * Shares / grade.MaxScore) : 0;

    /// <summary>Returns what the template shows.</summary>
    public object Model()
    {
        Row[] all = [.. rows.Select(RowOf).Concat(others.Select(RowOf)).OrderBy(row => row.Name, StringComparer.OrdinalIgnoreCase)];
        return new
        {
            Rows = all,
            Parts = _parts,
            Sections = rows.SelectMany(row => row.Authors).Select(author => author.Section).Concat(all.Select(row => row.Section))
                .Where(section => section.Length > 0).Distinct().Order().ToArray(),
            States = all.Where(row => row.State.Length > 0).CountBy(row => row.State)
                .OrderByDescending(state => state.Value).Take(StatesMax)
                .Select(state => new { Name = state.Key, Count = state.Value }),
            HasDays = all.Any(row => row.DaysLate > 0),
            HasReleases = all.Select(row => row.Release).Where(release => release.Length > 0).Distinct().Count() > 1,
        };
    }

    private Row RowOf(Grade other) => new(other.Recipient.Name, other.Recipient.Member?.Section ?? "", [.. _parts.Select(_ => "")])
    {
        State = other.State == GradeState.Graded ? GradeState.NoSubmission : other.State,
        Share = other.Score is null ? "" : $"{ShareOf(other)}",
        Words = Standing.Of(other),
        Points = other.Score is { } score ? PointsText.Write(score) : "",
        Notes = other.Score is null ? "" : other.Arithmetic,
    };

    private Row RowOf(GradedSubmission graded)
    {
        var (submission, result) = graded;
        var (state, words) = Standing.StateOf(graded);
        var lines = graded.Grades.Where(one => one is { Score: not null, Reason: not null }).Select(one => one.Arithmetic).Distinct();
        string[] parts = [.. _parts.Select(part => $"{result?.Tests.Where(test => test.Part == part).Sum(test => test.Score)}")];
        var row = new Row(graded.Names, graded.Authors.Count > 0 ? graded.Authors[0].Section : "", parts)
        {
            State = graded.Hold is null ? state : GradeState.Unresolved,
            Words = words,
            DaysLate = graded.Lateness.Days,
            Notes = Standing.Joined([Standing.HoldOf(graded), Standing.NotesOn(graded), .. lines]),
            Points = graded.FinalScore is { } score ? PointsText.Write(score) : "",
        };
        if (result is null) return row;
        var tests = result.Tests.Index().ToLookup(test => test.Item.Name);
        int[] fails = [.. scenarios.Index()
            .Where(one => result.Refusal is null && tests[one.Item.Test.Name].Any(test => test.Item.IsOpen))
            .Select(one => one.Index)];
        return row with
        {
            Report = HtmlPage.Link(submission.Name, "report.txt"),
            Failures = HtmlPage.Link(submission.Name, FailuresPage.Name),
            Share = string.Join(' ', graded.Grades.Where(grade => grade.Score is not null).Select(ShareOf).Distinct()),
            Release = result.Framework,
            Fails = fails,
            Cells = [.. scenarios.Select(scenario => CellOf(submission, scenario, tests[scenario.Test.Name].FirstOrDefault()))],
        };
    }

    private static Cell CellOf(ClassSubmission submission, ScenarioColumn scenario, (int Index, TestResult? Test) found) =>
        found.Test switch
        {
            null => new(scenario, "missing", ""),
            { Verdict: TestVerdict.Passed } => new(scenario, "passed", ""),
            var test => new(
                scenario,
                test.Verdict == TestVerdict.Inconclusive ? "inconclusive" : test.Failures.All(failure => failure.IsUnwritten) ? "not written yet" : "failed",
                FailuresPage.Link(submission.Name, found.Index)),
        };

    private sealed record Cell(ScenarioColumn Scenario, string Outcome, string Link);

    private sealed record Row(string Name, string Section, string[] Parts)
    {
        public string Report { get; init; } = "";

        public string Failures { get; init; } = "";

        public string Points { get; init; } = "";

        public string Share { get; init; } = "";

        public string Release { get; init; } = "";

        public string State { get; init; } = "";

        // Shown in place of the map.
        public string Words { get; init; } = "";

        public string Notes { get; init; } = "";

        public int DaysLate { get; init; }

        public int[] Fails { get; init; } = [];

        public Cell[] Cells { get; init; } = [];
    }
}

/// <summary>A scenario in the map of a class.</summary>
/// <param name="Test">One result of the scenario, for its name, part and points.</param>
/// <param name="Run">The number of submissions that ran it.</param>
/// <param name="Failed">The number of submissions that fail it.</param>
internal sealed record ScenarioColumn(TestResult Test, int Run, int Failed)
{
    /// <summary>The name as a sentence.</summary>
    public string Title => Test.Name.Replace('_', ' ');

    /// <summary>The share of the submissions that fail it.</summary>
    public int Percent => Failed * 100 / Math.Max(1, Run);

    /// <summary>Whether it is the first scenario of a later part.</summary>
    public bool BeginsPart { get; private init; }

    /// <summary>Lists the scenarios of a class by part. Results of different releases may have different ones.</summary>
    public static IReadOnlyList<ScenarioColumn> Of(IEnumerable<LabResult> results) =>
    [
        .. results.SelectMany(result => result.Tests, (result, test) => (IsRun: result.Refusal is null, Test: test))
            .GroupBy(one => one.Test.Name)
            .Select(same => new ScenarioColumn(
                same.First().Test, same.Count(one => one.IsRun), same.Count(one => one.IsRun && one.Test.IsOpen)))
            .GroupBy(column => column.Test.Part)
            .SelectMany((part, earlier) => part.Select((column, i) => column with { BeginsPart = earlier > 0 && i == 0 })),
    ];
}
