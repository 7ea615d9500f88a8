using System.Text;

namespace Labs.Reporting;

/// <summary>Writes a report as a web page, for one student of a class. It loads nothing and runs no script, and all text is
/// escaped.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class HtmlFile
{
    private const string Style = """
        body { font: 16px/1.5 system-ui, sans-serif; max-width: 60em; margin: 2em auto; padding: 0 1em; color: #1d2733 }
        table { border-collapse: collapse } td, th { padding: .2em 1em .2em 0; text-align: left; border-bottom: 1px solid #dfe3e8 }
        .n { text-align: right } .bad { color: #b3261e } pre { white-space: pre-wrap; background: #f5f7f9; padding: .8em; overflow-wrap: anywhere }
        footer { color: #5d6b7a; font-size: .85em; overflow-wrap: anywhere }
        """;

    /// <summary>Writes the file.</summary>
    public static void Write(Stream stream, StudentReport report)
    {
        ArgumentNullException.ThrowIfNull(stream);
        ArgumentNullException.ThrowIfNull(report);
        string title = $"{report.Lab}: {report.HeadlinePoints}";
        var page = new HtmlFormat();
        page.Add($"""
            <!DOCTYPE html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
            <title>{title}</title>
            <style>
            {Style:raw}
            </style>
            </head>
            <body>
            <h1>{title}</h1>
            """);
        foreach (string term in report.Terms.Concat(report.Notes)) page.Add($"<p>{term}</p>");
        if (report.Refusal is not null) page.Add($"<p>The submission was not run.</p>\n<pre>{report.RefusalText:lines}</pre>");
        AddTable(page, report);
        foreach (var (test, lines) in report.Failures())
        {
            page.Add($"<h2>{StudentReport.TitleOf(test)}</h2>\n<pre>{string.Join('\n', lines):lines}</pre>");
            if (report.Pictures.TryGetValue(test.Name, out string? picture)) page.Add($"<p><a href=\"{picture}\">See the run as a picture</a></p>");
        }

        var receipt = report.Receipt.Where(entry => entry.Value.Length > 0).Select(entry => $"{entry.Name} {entry.Value}");
        page.Add($"<footer>{string.Join(", ", receipt)}</footer>\n</body>\n</html>");
        stream.Write(Encoding.UTF8.GetBytes(page.ToString()));
    }

    private static void AddTable(HtmlFormat page, StudentReport report)
    {
        page.Add($"<table>\n<tr><th>Scenario<th class=\"n\">Points<th>Outcome");
        foreach (var part in report.Tests.GroupBy(test => test.Part))
        {
            page.Add($"<tr><th>Part {part.Key}<th class=\"n\">{part.Sum(StudentReport.ScoreOf)}/{part.Sum(StudentReport.PointsOf)}<th>");
            foreach (var test in part)
            {
                string mark = report.IsPassed(test) ? "" : " class=\"bad\"";
                string points = $"{StudentReport.ScoreOf(test)}/{StudentReport.PointsOf(test)}";
                page.Add($"<tr{mark:raw}><td>{StudentReport.TitleOf(test)}<td class=\"n\">{points}<td>{report.Outcome(test)}");
            }
        }

        page.Add($"</table>");
    }
}
