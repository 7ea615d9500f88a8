using System.Text.RegularExpressions;

namespace Labs.Reporting;

/// <summary>Writes workflow commands for GitHub's runner, which shows them beside the code. It shows only the first ten of a step, so the
/// scenarios that lose the most points come first.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class Annotations
{
    /// <summary>The number of annotations that GitHub shows.</summary>
    public const int AnnotationsMax = 10;

    private const int LinesMax = 40;

    /// <summary>Writes annotations for the scenarios that lose the most points. Scenarios that fail alike share one.</summary>
    /// <param name="output">The job's log.</param>
    /// <param name="report">The report.</param>
    /// <param name="folder">The sources' folder relative to the repository's root, such as <c>labs</c>; null if it is outside.</param>
    public static void Write(TextWriter output, StudentReport report, string? folder)
    {
        if (report.Refusal is not null)
        {
            WriteRefusal(output, report, folder);
            return;
        }

        var worst = report.Tests
            .Where(test => !report.IsPassed(test))
            .OrderByDescending(test => StudentReport.PointsOf(test) - StudentReport.ScoreOf(test))
            .ThenByDescending(test => (double)test.Failed / Math.Max(1, test.Trials))
            .GroupBy(test => CauseOf(report, test))
            .Take(AnnotationsMax);
        foreach (var alike in worst)
        {
            var test = alike.FirstOrDefault(one => EvidenceOf(one) is not null) ?? alike.First();
            string[] lines =
                [report.Outcome(test), .. report.FailureLines(test).Take(LinesMax), .. StudentReport.Others([.. alike.Except([test])])];
            var place = PlaceOf(test);
            string points = $"{StudentReport.ScoreOf(test)}/{StudentReport.PointsOf(test)}";
            Write(output, place, folder, $"{StudentReport.TitleOf(test)} ({test.Part}, {points})", string.Join('\n', lines));
        }
    }

    private static StoredEvidence? EvidenceOf(TestResult test) =>
        test.Failures.Select(failure => failure.Evidence).FirstOrDefault(evidence => evidence is not null);

    private static Place? PlaceOf(TestResult test)
    {
        if (test.Failures is [var first, ..] && StackLine().Match(first.Details) is { Success: true } frame) return Place.Of(frame);
        if (EvidenceOf(test) is not { File: { } file, Line: { } line }) return null;
        return new Place(file.StartsWith("labs/", StringComparison.Ordinal) ? file["labs/".Length..] : file, $"{line}");
    }

    // A scenario that shows no failure, such as a hidden one, is like no other.
    private static object CauseOf(StudentReport report, TestResult test) =>
        test.Failures is [var first, ..] ? report.CauseOf(first) : test.Name;

    // Each compile error and each broken rule begins with its file and line.
    private static void WriteRefusal(TextWriter output, StudentReport report, string? folder)
    {
        string[] lines = report.RefusalText.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var placed = lines.Select(line => CompilerLine().Match(line)).Where(match => match.Success)
            .DistinctBy(match => (match.Groups["path"].Value, match.Groups["line"].Value, match.Groups["text"].Value))
            .Take(AnnotationsMax).ToList();
        string title = $"{report.Lab}: the submission was not run";
        if (placed.Count == 0) Write(output, null, folder, title, report.RefusalText);
        foreach (var match in placed) Write(output, Place.Of(match), folder, title, match.Groups["text"].Value);
    }

    private static void Write(TextWriter output, Place? place, string? folder, string title, string message)
    {
        string where = "";
        if (place is not null && folder is not null)
        {
            string path = folder.Length == 0 ? place.Path : $"{folder}/{place.Path}";
            where = $"file={Property(PlainText.Line(path))},line={place.Line},";
        }

        output.WriteLine($"::error {where}title={Property(PlainText.Line(title))}::{Data(message)}");
    }

    private static string Data(string text) => text
        .Replace("%", "%25", StringComparison.Ordinal)
        .Replace("\r", "%0D", StringComparison.Ordinal)
        .Replace("\n", "%0A", StringComparison.Ordinal);

    private static string Property(string text) => Data(text)
        .Replace(":", "%3A", StringComparison.Ordinal)
        .Replace(",", "%2C", StringComparison.Ordinal);

    [GeneratedRegex(
        @"\bin (labs/)?(?<path>[\w-]+(/[\w-][\w .()-]*)+\.cs):line (?<line>[0-9]{1,9})\b",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex StackLine();

    [GeneratedRegex(
        @"^(labs/)?(?<path>[\w-]+(/[\w-][\w .()-]*)+\.cs):(?<line>[0-9]{1,9})(:[0-9]{1,9})?: (?<text>.+)$",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex CompilerLine();

    private sealed record Place(string Path, string Line)
    {
        public static Place Of(Match match) => new(match.Groups["path"].Value, match.Groups["line"].Value);
    }
}
