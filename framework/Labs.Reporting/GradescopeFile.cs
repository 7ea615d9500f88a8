using System.Text.Json.Nodes;

namespace Labs.Reporting;

/// <summary>Writes the <c>results.json</c> that Gradescope reads. All texts have the format <c>text</c>, which it shows
/// unchanged.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class GradescopeFile
{
    /// <summary>Writes the file.</summary>
    public static void Write(Stream stream, StudentReport report)
    {
        string notes = string.Concat(report.Notes.Select(note => $"\nNote: {note}"));
        var tests = report.Tests.GroupBy(test => test.Part)
            .SelectMany(part => part.Select((test, i) => Test(report, test, $"{PlainText.Line(part.Key)}.{i + 1}")));
        ReportJson.Write(stream, new()
        {
            ["score"] = report.Score,
            ["execution_time"] = (int)Math.Ceiling(report.Result.WallTime.TotalSeconds),
            ["output"] = $"{report.Lab}: {report.Total}" + (report.Refusal is null ? notes : $"\n{report.RefusalText}"),
            ["output_format"] = "text",
            ["test_output_format"] = "text",
            ["test_name_format"] = "text",
            ["visibility"] = "visible",
            ["stdout_visibility"] = "hidden",
            ["tests"] = ReportJson.List(tests),
            ["extra_data"] = new JsonObject(report.Receipt.Select(entry => KeyValuePair.Create(entry.Name, (JsonNode?)entry.Value))),
        });
    }

    private static JsonObject Test(StudentReport report, TestResult test, string number) => new()
    {
        ["name"] = StudentReport.TitleOf(test),
        ["number"] = number,
        ["score"] = StudentReport.ScoreOf(test),
        ["max_score"] = StudentReport.PointsOf(test),
        ["status"] = report.IsPassed(test) ? "passed" : "failed",
        ["output"] = string.Join('\n', report.FailureLines(test).Prepend(report.Outcome(test))),
        ["output_format"] = "text",
        ["visibility"] = "visible",
    };
}
