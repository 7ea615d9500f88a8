using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;
using Spectre.Console;

namespace Labs.Grader.Grading;

/// <summary>The points of a grade, with a line for each part or a row for each scenario.</summary>
/// <param name="areOwnTests">Whether the scenarios are the student's own, which have neither parts nor points.</param>
internal sealed class GradeTables(Lab lab, LabResult result, bool areOwnTests)
{
    private const int TitleMax = 37;

    private (LabPart Part, TestResult[] Tests)[] Parts => areOwnTests ? [] :
    [
        .. lab.Parts.Select(part => (Part: part, Tests: result.Tests.Where(test => test.Part == part.Name).ToArray()))
            .Where(part => part.Tests.Length > 0),
    ];

    /// <summary>Returns a line for each part, with its points and its outcome.</summary>
    public IReadOnlyList<Markup> PartLines()
    {
        var rows = Parts.Select(part => new PartResult(part.Part.Name, part.Tests) { Title = Short(part.Part.Title) }).ToList();
        return
        [
            .. from row in rows
               let head = $"  {row.Name}  {row.Title.PadRight(rows.Max(other => other.Title.Length))}"
               let points = row.Points.PadLeft(rows.Max(other => other.Points.Length))
               select new Markup($"{Markup.Escape(head)}  {points}  [{Color(row.Tests)}]{row.Outcome}[/]\n"),
        ];

        static string Short(string title) => title.Length <= TitleMax ? title : $"{title[..(TitleMax - 3)]}...";
    }

    public Table Scenarios()
    {
        bool hasUndecided = result.Tests.Any(test => test.Inconclusive > 0);
        var table = new Table().Border(TableBorder.Simple).AddColumn("Scenario");
        string[] titles = ["Points", "Trials", "Failed", .. hasUndecided ? ["Not checked"] : Array.Empty<string>(), "Virtual s", "RPCs"];
        foreach (string title in titles.Skip(areOwnTests ? 1 : 0))
            table.AddColumn(new TableColumn(title).RightAligned().NoWrap());
        foreach (var test in areOwnTests ? result.Tests : [])
            AddRow(Color([test]), test.Name.Replace('_', ' '), [test]);
        foreach (var (part, tests) in Parts)
        {
            string remark = tests.All(IsMissing) ? " (not written yet)" : tests.All(test => test.Points == 0) ? " (optional)" : "";
            AddRow("bold", $"{part.Name}: {part.Title}{remark}", tests);
            foreach (var test in tests.Where(test => !IsMissing(test)))
                AddRow(Color([test]), test.Name.Replace('_', ' ') + (test.IsHidden ? " (hidden)" : ""), [test]);
        }

        AddRow("bold", "All", result.Tests);
        return table;

        void AddRow(string style, string name, IReadOnlyList<TestResult> tests)
        {
            string[] cells =
            [
                name,
                .. areOwnTests ? Array.Empty<string>() : [$"{tests.Sum(test => test.Score)}/{tests.Sum(test => test.Points)}"],
                $"{tests.Sum(test => test.Trials):N0}",
                $"{tests.Sum(test => test.Failed):N0}",
                .. hasUndecided ? [$"{tests.Sum(test => test.Inconclusive):N0}"] : Array.Empty<string>(),
                $"{tests.Sum(test => test.VirtualTime.Ticks) / TimeSpan.TicksPerSecond:N0}",
                $"{tests.Sum(test => test.Rpcs):N0}",
            ];
            table.AddRow([.. cells.Select(cell => new Markup($"[{style}]{Markup.Escape(cell)}[/]"))]);
        }
    }

    private static bool IsMissing(TestResult test) => test.Failures is [{ Topic: nameof(ViolationTopic.MissingPart) }, ..];

    private static string Color(IReadOnlyList<TestResult> tests) => tests.Any(test => test.Verdict == TestVerdict.Failed) ? "red"
        : tests.All(test => test is { Verdict: TestVerdict.Passed, Failed: 0 }) ? "green"
        : "yellow";
}
