using Labs.Grader.Terminal;
using Labs.Testing;
using Spectre.Console;

namespace Labs.Grader.Commands;

/// <summary>Prints the tables of <c>labs list</c>: all labs, or one lab's parts and scenarios.</summary>
/// <remarks>A lab may have <i>hidden</i> scenarios, which students don't get. The instructor's copy lists them by name. The students' copy
/// knows only their total points in each part (<see cref="LabPart.HiddenPoints"/>), and shows those instead.</remarks>
internal sealed class ListReport(IAnsiConsole console)
{
    /// <summary>Prints the labs, one per line.</summary>
    public void Print(IReadOnlyList<Lab> labs)
    {
        var table = new Table().Border(TableBorder.Simple).AddColumns("Lab", "Title", "Parts");
        table.AddColumn(new TableColumn("Scenarios").RightAligned()).AddColumn(new TableColumn("Points").RightAligned());
        foreach (var lab in labs)
        {
            table.AddRow(
                Markup.Escape(lab.Name),
                Markup.Escape(lab.Title),
                string.Join(", ", lab.Parts.Select(part => part.Name)),
                $"{lab.Scenarios.Count}",
                $"{lab.Scenarios.Sum(scenario => scenario.Points)}"
                + (lab.Parts.Sum(part => part.HiddenPoints) is > 0 and var hidden ? $" + {hidden} hidden" : ""));
        }

        console.Write(table);
    }

    /// <summary>Prints a lab's scenarios.</summary>
    public void Print(Suite suite)
    {
        var rows = suite.Lab.Parts.SelectMany(part => RowsOf(suite, part));
        if (console.Profile.Out.IsTerminal)
        {
            // In a narrow window, a table would wrap long scenario names, and users could not copy them. So a terminal gets plain lines
            // with the name at the end. Only files and pipes get the table.
            foreach (var row in rows.Prepend(new Row("Part", "Scenario", "Points", "Trials")))
                console.Print($"{row.Part,-4} {row.Points,6} {row.Trials,6}  {row.Name}");
            return;
        }

        var table = new Table().Border(TableBorder.Simple).AddColumns("Part", "Scenario");
        table.AddColumn(new TableColumn("Points").RightAligned()).AddColumn(new TableColumn("Trials").RightAligned());
        foreach (var row in rows) table.AddRow(row.Part, Markup.Escape(row.Name), row.Points, row.Trials);
        console.Write(table);
    }

    private static IEnumerable<Row> RowsOf(Suite suite, LabPart part)
    {
        foreach (var scenario in suite.Scenarios.Where(scenario => scenario.Part == part.Name))
            yield return new(part.Name, scenario.Name + (scenario.IsHidden ? " (hidden)" : ""), $"{scenario.Points}", $"{scenario.Trials}");
        if (part.HiddenPoints > 0) yield return new(part.Name, "(hidden scenarios)", $"{part.HiddenPoints}", "");
    }

    private sealed record Row(string Part, string Name, string Points, string Trials);
}
