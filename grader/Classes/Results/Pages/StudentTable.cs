using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Computes the table of students on the instructor's <see cref="OverviewPage"/>.</summary>
/// <remarks>
/// <para>There is one line for each submission, which a team shares, and one for each student without a submission. Besides the points, a
/// line has a strip of colored cells, one for each scenario. The cell of a failed scenario links to the <see cref="FailuresPage"/>.</para>
/// <para><c>overview.liquid</c> reads the properties of the anonymous objects below by name, so the compiler won't notice if a renamed
/// property breaks the page. The template also compares the strings of a cell's <c>Outcome</c>. In the browser, <c>class.js</c> filters the
/// lines by <c>Section</c>, <c>State</c>, <c>Share</c> and <c>Fails</c>.</para>
/// </remarks>
/// <param name="others">The grades of the students for whom no submission counts.</param>
internal sealed class StudentTable(
    IReadOnlyList<GradedSubmission> rows, IReadOnlyList<StudentGrade> others, IReadOnlyList<ScenarioColumn> scenarios)
{
    /// <summary>The number of equal ranges in the overview's histogram of scores, which has one more bar for full points.</summary>
    public const int Shares = 10;

    private const int StateFiltersMax = 8;

    private readonly string[] _parts = [.. scenarios.Select(scenario => scenario.Test.Part).Distinct()];

    /// <summary>Returns the index of the histogram bar for a final score, from 0 to <see cref="Shares"/>.</summary>
    public static int ShareOf(StudentGrade grade) =>
        grade.MaxScore > 0 ? (int)Math.Min(Shares, (grade.Score ?? 0) * Shares / grade.MaxScore) : 0;

    /// <summary>Returns the data for the template.</summary>
    public object Model()
    {
        Line[] lines = [.. rows.Select(row => new Line(row, row.Grades)).Concat(others.Select(grade => new Line(Work: null, [grade])))
            .OrderBy(line => line.Name, StringComparer.OrdinalIgnoreCase)];
        return new
        {
            Rows = lines.Select(RowOf),
            Parts = _parts,
            Sections = lines.SelectMany(line => line.Sections).Where(section => section.Length > 0).Distinct().Order().ToArray(),
            // The most common states, such as "not started", get a filter button each.
            States = lines.CountBy(line => line.State).Where(state => state.Key.Length > 0)
                .OrderByDescending(state => state.Value).Take(StateFiltersMax)
                .Select(state => new { Name = state.Key, Count = state.Value }),
            // Whether to show the columns for days late, and for the release of Labs (Framework) that graded each submission.
            HasDays = rows.Any(row => row.Lateness.Days > 0),
            HasReleases = rows.Select(row => row.Result?.Framework ?? "").Except([""]).Count() > 1,
        };
    }

    private object RowOf(Line line)
    {
        var (work, result, folder) = (line.Work, line.Work?.Result, line.Work?.Submission.Name ?? "");
        StudentGrade[] scoredGrades = [.. line.Grades.Where(grade => grade.Score is not null)];
        // For each grade that the instructor should check, the calculation, such as "24 = 30 - 6 (2 days late)".
        var calculationsToCheck = scoredGrades.Where(grade => grade.ReviewReason is not null).Select(grade => grade.Arithmetic).Distinct();
        // A 'test' is the submission's result of one scenario. Its index identifies the scenario on the page of failures.
        var testsByName = (result?.Tests ?? []).Index().ToLookup(test => test.Item.Name);
        return new
        {
            line.Name,
            line.State,
            Section = line.Sections.FirstOrDefault(""),
            // Members of a team can have different scores, and the line shows the highest.
            Points = scoredGrades.Max(grade => grade.Score) is { } score ? PointsText.Format(score) : "",
            Parts = _parts.Select(part => $"{result?.Tests.Where(test => test.Part == part).Sum(test => test.Score)}"),
            // The histogram bar of each member. A click on any of these bars selects the line.
            Share = string.Join(' ', scoredGrades.Select(ShareOf).Distinct()),
            DaysLate = work?.Lateness.Days ?? 0,
            Release = result?.Framework ?? "",
            Report = result is null ? "" : HtmlPage.Link(folder, "report.txt"),
            Failures = result is null ? "" : HtmlPage.Link(folder, FailuresPage.Name),
            // The column indexes of the scenarios that didn't pass; empty if the submission was refused, as when it doesn't compile.
            Fails = scenarios.Index()
                .Where(column => result?.Refusal is null && testsByName[column.Item.Test.Name].Any(test => test.Item.NeedsWork))
                .Select(column => column.Index).ToArray(),
            Cells = scenarios.Select(scenario => CellOf(folder, scenario, testsByName[scenario.Test.Name].FirstOrDefault())),
            // A state that explains the whole result, such as "not started". Unless it is empty, it is shown instead of the cells.
            Words = work is null ? StatusNotes.Describe(line.Grades[0]) : StatusNotes.StateOf(work).Words,
            // Describe joins the calculations with any open question and the grader's notes. The state is left out, because Words has it.
            Notes = work is null ? string.Concat(calculationsToCheck) : StatusNotes.Describe(work, state: "", calculationsToCheck),
        };
    }

    // 'found' is the scenario's result with its index in the submission's result. Its Test is null if that result lacks the scenario.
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

    // A submission with the grades of its authors. For a student without a submission, Work is null and there is exactly one grade.
    private sealed record Line(GradedSubmission? Work, IReadOnlyList<StudentGrade> Grades)
    {
        public string Name => Work?.Names ?? Grades[0].Recipient.Name;

        public IEnumerable<string> Sections => Grades.Select(grade => grade.Recipient.Member?.Section ?? "");

        // The name by which the line can be filtered:
        // - For a submission, "unresolved" if a question for the instructor is open. Otherwise a short name for an unusual result, such as
        //   "not started", or empty for an ordinary one.
        // - For a student without a submission, the grade's state, such as "excused". If such a student has a score anyway (Graded), for
        //   example one that the instructor has set, the name is still "no submission".
        public string State => Work is not null ? Work.Question is null ? StatusNotes.StateOf(Work).Name : GradeState.Unresolved
            : Grades[0].State == GradeState.Graded ? GradeState.NoSubmission : Grades[0].State;
    }
}

/// <summary>A scenario's column in the <see cref="StudentTable"/>, with its statistics for the whole class.</summary>
/// <param name="Test">Any one submission's result of the scenario. It supplies the name, part and points.</param>
/// <param name="Run">The number of submissions that ran the scenario.</param>
/// <param name="Failed">How many of those didn't pass it.</param>
internal sealed record ScenarioColumn(TestResult Test, int Run, int Failed)
{
    /// <summary>The name for display; see <see cref="TitleOf"/>.</summary>
    public required string Title { get; init; }

    /// <summary><see cref="Failed"/> as a percentage of <see cref="Run"/>.</summary>
    public int Percent => Failed * 100 / Math.Max(1, Run);

    /// <summary>Whether the scenario is the first of its part of the lab, so that a separator precedes it. False in the first
    /// part.</summary>
    public bool BeginsPart { get; private init; }

    /// <summary>Lists the scenarios that occur in any result, grouped by part. Results of different releases may have different
    /// scenarios.</summary>
    public static IReadOnlyList<ScenarioColumn> Of(IEnumerable<LabResult> results) =>
    [
        .. results.SelectMany(result => result.Tests, (result, test) => (IsRun: result.Refusal is null, Test: test, Result: result))
            .GroupBy(one => one.Test.Name)
            .Select(same => new ScenarioColumn(
                same.First().Test, same.Count(one => one.IsRun), same.Count(one => one.IsRun && one.Test.NeedsWork))
            {
                Title = TitleOf(same.Key, same.Select(one => one.Result)),
            })
            .GroupBy(column => column.Test.Part)
            .SelectMany((part, partIndex) => part.Select((column, i) => column with { BeginsPart = partIndex > 0 && i == 0 })),
    ];

    /// <summary>Returns a scenario's name with spaces instead of underscores, followed by its number if it is hidden.</summary>
    /// <remarks>A student's report may call a hidden scenario only "Hidden scenario 2", and the number lets the instructor identify it. The
    /// number may differ between results, and then all numbers are listed.</remarks>
    public static string TitleOf(string name, IEnumerable<LabResult> results)
    {
        string title = name.Replace('_', ' ');
        int[] numbers = [.. results.Select(NumberIn).Where(number => number > 0).Distinct().Order()];
        return numbers.Length == 0 ? title : $"{title} (Hidden scenario {string.Join(" or ", numbers)})";

        // Counts from 1, and returns 0 if the result has no hidden scenario of this name. Like the student's report, it doesn't count
        // optional scenarios whose code the student hasn't written.
        int NumberIn(LabResult result) =>
            result.WithoutUnwrittenOptional.Tests.Where(test => test.IsHidden).Select(test => test.Name).ToList().IndexOf(name) + 1;
    }
}
