using System.Text.RegularExpressions;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Computes the table of students on the instructor's <see cref="OverviewPage"/>.</summary>
/// <remarks>
/// <para>The lines are those of the <see cref="Gradebook"/>: one for each student, and one for each submission whose authors are unclear.
/// A line has a colored cell for each scenario. The cell of a failed scenario links to the <see cref="FailuresPage"/>.</para>
/// <para><c>overview.liquid</c> reads the properties of the anonymous objects below by name, so the compiler won't notice if a renamed
/// property breaks the page. The template also compares the strings of a cell's <c>Outcome</c>. In the browser, <c>class.js</c> filters the
/// lines by <c>Section</c>, <c>State</c>, <c>Share</c> and <c>Fails</c>, and also searches <c>Ids</c> and <c>AllNames</c>.</para>
/// </remarks>
/// <param name="others">The grades of the students for whom no submission counts.</param>
internal sealed partial class StudentTable(
    IReadOnlyList<GradedSubmission> rows, IReadOnlyList<StudentGrade> others, IReadOnlyList<ScenarioColumn> scenarios, Authorship authors)
{
    /// <summary>The number of equal ranges in the overview's histogram of scores, which has one more bar for full points.</summary>
    public const int Shares = 10;

    private const int StateFiltersMax = 8;
    private const int DigitsMax = 20;

    private readonly string[] _parts = [.. scenarios.Select(scenario => scenario.Test.Part).Distinct()];

    /// <summary>Returns the index of the histogram bar for a final score, from 0 to <see cref="Shares"/>.</summary>
    public static int ShareOf(StudentGrade grade) =>
        grade.MaxScore > 0 ? (int)Math.Min(Shares, (grade.Score ?? 0) * Shares / grade.MaxScore) : 0;

    /// <summary>Returns the data for the template.</summary>
    public object Model()
    {
        Line[] lines = [.. rows.SelectMany(row => row.Grades.DefaultIfEmpty(), (row, grade) => new Line(row, grade, TeamOf(row.Submission)))
            .Concat(others.Select(grade => new Line(Work: null, grade, Team: "")))
            .OrderBy(line => SortKey(PersonNames.Spellings(line.Name)[0]), StringComparer.OrdinalIgnoreCase)];
        return new
        {
            Rows = lines.Select(RowOf),
            Parts = _parts,
            Sections = lines.Select(line => line.Section).Except([""]).OrderBy(SortKey, StringComparer.OrdinalIgnoreCase).ToArray(),
            // The most common states, such as "not started", get a filter button each.
            States = lines.CountBy(line => line.State).Where(state => state.Key != GradeState.Graded)
                .OrderByDescending(state => state.Value).Take(StateFiltersMax)
                .Select(state => new { Name = state.Key, Count = state.Value }),
            HasLogins = lines.Any(line => line.Login.Length > 0 && line.Login != line.Name),
            HasTeams = lines.Any(line => line.Team.Length > 0),
            HasDays = rows.Any(row => row.Lateness.Days > 0),
            HasReleases = rows.Select(row => row.Result?.Framework ?? "").Except([""]).Count() > 1,
        };
    }

    // Puts 'Section 2' before 'Section 10'. .NET's own numeric order needs the cultures' data, which Labs doesn't load.
    private static string SortKey(string name) => Number().Replace(name, number => number.Value.PadLeft(DigitsMax, '0'));

    [GeneratedRegex("[0-9]+", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Number();

    // Names the students who share some work after their group, or after the submission if no group has exactly these students.
    private string TeamOf(ClassSubmission submission)
    {
        var copies = authors.CopiesOf(submission).ToList();
        if (copies.SelectMany(authors.StudentsOf).ToList() is not [var first, _, ..] team) return "";
        bool isGroup = authors.Roster.TeamsCalled(first.Group).Any(group => group.Count == team.Count && group.All(team.Contains));
        return isGroup ? first.Group : copies.Select(copy => copy.Name).Min(StringComparer.Ordinal)!;
    }

    private object RowOf(Line line)
    {
        var (work, grade, result, folder) = (line.Work, line.Grade, line.Work?.Result, line.Work?.Submission.Name ?? "");
        // A 'test' is the submission's result of one scenario. Its index identifies the scenario on the page of failures.
        var testsByName = (result?.Tests ?? []).Index().ToLookup(test => test.Item.Name);
        return new
        {
            Student = line,
            Points = grade?.Score is { } score ? PointsText.Format(score) : grade?.State ?? GradeState.Unresolved,
            Parts = _parts.Select(part => $"{result?.Tests.Where(test => test.Part == part).Sum(test => test.Score)}"),
            Share = grade?.Score is null ? "" : $"{ShareOf(grade)}",
            DaysLate = work?.Lateness.Days ?? 0,
            Release = result?.Framework ?? "",
            Report = result is null ? "" : HtmlPage.Link(folder, "report.txt"),
            Failures = result is null ? "" : HtmlPage.Link(folder, FailuresPage.Name),
            // The column indexes of the scenarios that didn't pass; empty if the submission was refused, as when it doesn't compile.
            Fails = scenarios.Index()
                .Where(column => result?.Refusal is null && testsByName[column.Item.Test.Name].Any(test => test.Item.NeedsWork))
                .Select(column => column.Index).ToArray(),
            Cells = work is null ? [] : scenarios.Select(column => CellOf(folder, column, testsByName[column.Test.Name].FirstOrDefault())),
            // A state that explains the whole result, such as "not started". Unless it is empty, it is shown instead of the cells.
            Words = work is not null ? StatusNotes.StateOf(work).Words
                : grade!.State == GradeState.Unresolved ? grade.Recipient.Question?.Problem ?? grade.Explanation
                : grade.Score is null ? "" : $"{GradeState.Graded} by an adjustment, without a submission",
            Notes = work is null ? SumOrReason(grade) : StatusNotes.Describe(work, state: "", [SumOrReason(grade)]),
        };
    }

    // The checklist at the top explains each unusual score, so a line repeats only the sum, or else the checklist's heading.
    private static string SumOrReason(StudentGrade? grade) => grade?.Score is not { } score ? ""
        : grade.Sum != PointsText.Format(score) ? grade.Sum : grade.ReviewReason ?? "";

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

    // Work is null for a student without a submission. Grade is null for a submission whose authors are unclear.
    private sealed record Line(GradedSubmission? Work, StudentGrade? Grade, string Team)
    {
        public string Name => Grade?.Recipient.Name ?? Work!.Submission.Name;

        public string Login => Grade?.Recipient.Member?.Login ?? Grade?.Recipient.Person.IdOf(IdKind.Login) ?? "";

        public string Section => Grade?.Recipient.Member?.Section ?? "";

        public string AllNames => string.Join(' ', (Grade?.Recipient.Person.OtherNames ?? []).Prepend(Name));

        // Such as the email address and the student number.
        public string Ids => string.Join(' ', Grade?.Recipient.Person.Ids.Select(id => id.Value) ?? []);

        // The name by which the line can be filtered: what is unusual about graded work, such as "not started", or else the gradebook's
        // state.
        public string State => Grade?.Score is not null && Work is not null && StatusNotes.StateOf(Work).Name is [_, ..] unusual
            ? unusual
            : Grade?.State ?? GradeState.Unresolved;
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
