using System.Text;

namespace Labs.Reporting;

/// <summary>Writes a report in Markdown, for a job's summary or a student's folder. A student's text is escaped
/// or in a code block, so it can't become Markdown, HTML, a link or a mention.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class MarkdownFile
{
    /// <summary>The largest size of a report, in bytes. GitHub drops a summary of more than 1 MiB without a message.</summary>
    public const int BytesMax = 900 * 1024;

    /// <summary>Writes the file.</summary>
    public static void Write(Stream stream, StudentReport report)
    {
        var text = new StringBuilder();
        text.Append($"# {Inline(report.Lab)}: {Inline(report.HeadlinePoints)}\n\n");
        foreach (string term in report.Terms) text.Append($"{Inline(term)}\n\n");
        if (report.Refusal is not null)
            text.Append($"The submission was not run.\n\n{Fence(report.RefusalText)}\n");
        foreach (string note in report.Notes) text.Append($"Note: {Inline(note)}\n\n");
        AppendTable(text, report);
        string receipt = Receipt(report);
        int left = BytesMax - Encoding.UTF8.GetByteCount(receipt) - Encoding.UTF8.GetByteCount(text.ToString()) - 200;
        AppendFailures(text, report, left);
        text.Append(receipt);
        stream.Write(Encoding.UTF8.GetBytes(text.ToString()));
    }

    private static void AppendTable(StringBuilder text, StudentReport report)
    {
        text.Append("| Scenario | Points | Outcome |\n|---|--:|---|\n");
        foreach (var part in report.Tests.GroupBy(test => test.Part))
        {
            string points = $"{part.Sum(StudentReport.ScoreOf)}/{part.Sum(StudentReport.PointsOf)}";
            text.Append($"| **{Inline(part.Key)}** | **{points}** | |\n");
            foreach (var test in part)
            {
                string mark = report.IsPassed(test) ? "✓" : "✗";
                text.Append($"| {mark} {Inline(StudentReport.TitleOf(test))} | {Points(test)} |");
                text.Append($" {Inline(report.Outcome(test))} |\n");
            }
        }

        text.Append($"| **All** | **{report.Score}/{report.MaxScore}** | |\n\n");
    }

    private static void AppendFailures(StringBuilder text, StudentReport report, int bytesLeft)
    {
        var failures = report.Failures().ToList();
        for (int i = 0; i < failures.Count; i++)
        {
            var (test, lines) = failures[i];
            string title = $"{Inline(StudentReport.TitleOf(test))} ({Inline(test.Part)}, {Points(test)})";
            string picture = report.Pictures.TryGetValue(test.Name, out string? file) ? $"[The run as a picture]({file}), to open in a browser\n\n" : "";
            string section = $"## {title}\n\n{Fence(string.Join('\n', lines))}\n{picture}";
            bytesLeft -= Encoding.UTF8.GetByteCount(section);
            if (bytesLeft < 0)
            {
                text.Append($"The failures of {failures.Count - i} more scenarios are left out here, because the report would be too long.\n\n");
                return;
            }

            text.Append(section);
        }
    }

    private static string Points(TestResult test) => $"{StudentReport.ScoreOf(test)}/{StudentReport.PointsOf(test)}";

    private static string Receipt(StudentReport report)
    {
        var entries = report.Receipt.Where(entry => entry.Value.Length > 0).Select(entry => $"{entry.Name} {Inline(entry.Value)}");
        return string.Join(", ", entries) + ".\n";
    }

    // A code block ends only at a run of backticks that is at least as long as its first one.
    private static string Fence(string text)
    {
        int longest = 0, run = 0;
        foreach (char character in text)
        {
            run = character == '`' ? run + 1 : 0;
            longest = Math.Max(longest, run);
        }

        string fence = new('`', Math.Max(3, longest + 1));
        return $"{fence}text\n{text.TrimEnd('\n')}\n{fence}\n";
    }

    // Markdown allows a backslash before any ASCII punctuation mark. GitHub would still find a mention there, so '@' becomes an entity.
    private static string Inline(string text)
    {
        var escaped = new StringBuilder();
        foreach (char character in PlainText.Line(text))
        {
            if (character == '@') escaped.Append("&#64;");
            else if (character is '<') escaped.Append("&lt;");
            else if (character is '&') escaped.Append("&amp;");
            else if (IsMark(character)) escaped.Append('\\').Append(character);
            else escaped.Append(character);
        }

        return escaped.ToString();
    }

    private static bool IsMark(char character) =>
        char.IsAscii(character) && !char.IsAsciiLetterOrDigit(character) && character is not (' ' or ',' or ';');
}
