using System.Text;

namespace Labs.Reporting;

/// <summary>Writes a report as plain text, for one student of a class. It doesn't depend on when or where it was graded.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class TextFile
{
    /// <summary>Writes the file.</summary>
    public static void Write(Stream stream, StudentReport report)
    {
        var text = new StringBuilder();
        text.Append($"{report.Lab}: {report.HeadlinePoints}\n\n");
        if (report.Terms.Count > 0) text.Append($"{string.Join('\n', report.Terms.Select(term => PlainText.Line(term)))}\n\n");
        if (report.Refusal is null) AppendScenarios(text, report);
        else text.Append($"The submission was not run.\n\n{report.RefusalText.TrimEnd('\n')}\n");
        foreach (string note in report.Notes) text.Append($"\nNote: {note}\n");
        foreach (var (test, lines) in report.Failures())
        {
            text.Append($"\n{StudentReport.TitleOf(test)}\n");
            foreach (string line in lines) text.Append($"  {line}\n");
        }

        text.Append('\n');
        foreach (var (name, value) in report.Receipt.Where(entry => entry.Value.Length > 0)) text.Append($"{name} {value}\n");
        stream.Write(Encoding.UTF8.GetBytes(text.ToString()));
    }

    private static void AppendScenarios(StringBuilder text, StudentReport report)
    {
        foreach (var part in report.Tests.GroupBy(test => test.Part))
        {
            text.Append($"Part {PlainText.Line(part.Key)}: {part.Sum(StudentReport.ScoreOf)} of {part.Sum(StudentReport.PointsOf)}\n");
            foreach (var test in part)
            {
                string points = $"{StudentReport.ScoreOf(test),2}/{StudentReport.PointsOf(test),-2}";
                text.Append($"  {points}  {StudentReport.TitleOf(test)}: {report.Outcome(test)}\n");
            }
        }
    }
}
