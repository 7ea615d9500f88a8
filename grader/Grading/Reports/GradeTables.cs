using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;
using Spectre.Console;

namespace Labs.Grader.Grading;

/// <summary>Formats the points of a grade for the console: briefly, with a line for each part of the lab, or as a table with a row for each
/// scenario.</summary>
/// <remarks>A lab's scenarios (<c>result.Tests</c>) are grouped into parts A, B and so on. Text is written in Spectre.Console's markup, so
/// names and titles must be escaped.</remarks>
/// <param name="areOwnTests">Whether the scenarios are the student's own, which have neither parts nor points.</param>
internal sealed class GradeTables(Lab lab, LabResult result, bool areOwnTests)
{
    private const int TitleLengthMax = 37;

    // The parts of which at least one scenario was graded, in the lab's order.
    private (LabPart Part, TestResult[] Tests)[] Parts => areOwnTests ? [] :
    [
        .. lab.Parts.Select(part => (Part: part, Tests: result.Tests.Where(test => test.Part == part.Name).ToArray()))
            .Where(part => part.Tests.Length > 0),
    ];

    /// <summary>Returns a line for each part, with its points and its outcome.</summary>
    public IReadOnlyList<Markup> PartLines()
    {
        var rows = Parts.Select(part => new PartResult(part.Part.Name, part.Tests) { Title = Truncate(part.Part.Title) }).ToList();
        return
        [
            .. from row in rows
               let head = $"  {row.Name}  {row.Title.PadRight(rows.Max(other => other.Title.Length))}"
               let points = row.Points.PadLeft(rows.Max(other => other.Points.Length))
               select new Markup($"{Markup.Escape(head)}  {points}  [{Color(row.Tests)}]{Markup.Escape(row.Outcome)}[/]\n"),
        ];

        static string Truncate(string title) => title.Length <= TitleLengthMax ? title : $"{title[..(TitleLengthMax - 3)]}...";
    }

    /// <summary>Returns a table with a bold row for each part, the part's scenarios below it, and a last row with the totals.</summary>
    public Table Scenarios()
    {
        // An unchecked (Inconclusive) trial has neither passed nor failed.
        bool hasUncheckedTrials = result.Tests.Any(test => test.Inconclusive > 0);
        var table = new Table().Border(TableBorder.Simple).AddColumn("Scenario");
        string[] titles =
            ["Points", "Trials", "Failed", .. hasUncheckedTrials ? ["Not checked"] : Array.Empty<string>(), "Virtual s", "RPCs"];
        // A student's own tests have no column for points. The cells in AddRow must match these columns.
        foreach (string title in titles.Skip(areOwnTests ? 1 : 0))
            table.AddColumn(new TableColumn(title).RightAligned().NoWrap());
        foreach (var test in areOwnTests ? result.Tests : [])
            AddRow(Color([test]), test.Name.Replace('_', ' '), [test]);
        foreach (var (part, tests) in Parts)
        {
            string remark = tests.All(IsOfMissingPart) ? " (not written yet)"
                : tests.All(test => test.Points == 0) ? " (optional)"
                : "";
            AddRow("bold", $"{part.Name}: {part.Title}{remark}", tests);
            foreach (var test in tests.Where(test => !IsOfMissingPart(test)))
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
                .. hasUncheckedTrials ? [$"{tests.Sum(test => test.Inconclusive):N0}"] : Array.Empty<string>(),
                $"{tests.Sum(test => test.VirtualTime.Ticks) / TimeSpan.TicksPerSecond:N0}",
                $"{tests.Sum(test => test.Rpcs):N0}",
            ];
            table.AddRow([.. cells.Select(cell => new Markup($"[{style}]{Markup.Escape(cell)}[/]"))]);
        }
    }

    // Whether the scenario couldn't run, because no class of the submission implements the interface of its optional part.
    private static bool IsOfMissingPart(TestResult test) => test.Failures is [{ Topic: nameof(ViolationTopic.MissingPart) }, ..];

    // Yellow is for scenarios that are inconclusive, or that passed in spite of a few failed trials.
    private static string Color(IReadOnlyList<TestResult> tests) => tests.Any(test => test.Verdict == TestVerdict.Failed) ? "red"
        : tests.All(test => test is { Verdict: TestVerdict.Passed, Failed: 0 }) ? "green"
        : "yellow";
}
