using Labs.Testing;
using Spectre.Console;

namespace Labs.Grader.Submissions;

/// <summary>Prints the list of labs, or a lab's parts and scenarios.</summary>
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
        var table = new Table().Border(TableBorder.Simple).AddColumns("Part", "Scenario");
        table.AddColumn(new TableColumn("Points").RightAligned()).AddColumn(new TableColumn("Trials").RightAligned());
        foreach (var part in suite.Lab.Parts)
        {
            foreach (var scenario in suite.Scenarios.Where(scenario => scenario.Part == part.Name))
            {
                string name = Markup.Escape(scenario.Name) + (scenario.IsHidden ? " (hidden)" : "");
                table.AddRow(part.Name, name, $"{scenario.Points}", $"{scenario.Trials}");
            }

            if (part.HiddenPoints > 0) table.AddRow(part.Name, "(hidden scenarios)", $"{part.HiddenPoints}", "");
        }

        console.Write(table);
    }
}
