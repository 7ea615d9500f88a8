using System.Globalization;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Lists changes of students' points since the gradebook was last written.</summary>
internal static class ClassChanges
{
    /// <summary>Describes the changes, one sentence for each student.</summary>
    /// <param name="gradebook">The last gradebook; null if there is none yet.</param>
    /// <param name="replaced">The results that this run replaced, by student.</param>
    /// <param name="rows">The students with their results; null if the grader failed.</param>
    public static IEnumerable<string> Since(
        string? gradebook, IReadOnlyDictionary<string, LabResult> replaced, IReadOnlyList<GradedSubmission> rows)
    {
        var before = gradebook is null ? null : Read(gradebook);
        if (gradebook is not null && before is null)
            yield return $"{ResultsLayout.GradebookName} was changed by another program, so the changes since the last run are unknown.";
        foreach (var row in rows)
        {
            var (submission, result) = row;
            Entry? last = null;
            var old = replaced.GetValueOrDefault(submission.Name);
            if (before?.Remove(CsvFile.Plain(submission.Name), out last) != true && old is not null)
                last = new Entry(old.Score, old.SubmissionHash, Release: old.Framework);
            if (last is not null && Change(last, result) is { } change) yield return $"{submission.Name} {change}{Losses(old, result)}{Late(row)}.";
            else if (last is null && before is not null) yield return $"{submission.Name} is new: {Points(result)}.";
            else if (last?.FinalScore is { } final && result is not null && !row.Grades.Any(grade => grade.Score == final))
                yield return $"{submission.Name} has {Final(row)} instead of {PointsText.Write(final)}, because the deadline, the roster or an adjustment has changed.";
        }

        foreach (var (name, last) in before ?? [])
            if (last.Score is { } score) yield return $"{name} no longer has a submission (it had {score} points).";
    }

    private static string? Change(Entry last, LabResult? result)
    {
        if (last.Score is not { } before) return result is null ? null : $"could not be graded before: {Points(result)}";
        if (result is null) return $"could not be graded; {before} points before";
        bool isSame = result.SubmissionHash == last.Sources;
        if (result.Score == before) return isSame ? null : $"handed in again: still {Points(result)}";
        string difference = (result.Score - before).ToString("+0;-0", CultureInfo.InvariantCulture);
        string cause = !isSame ? "handed in again"
            : last.Release is { } release && release != result.Framework ? $"was graded again with release {result.Framework}"
            : "has the same sources";
        return $"{cause}: {before} -> {Points(result)} ({difference})";
    }

    private static string Final(GradedSubmission row) => row.FinalScore is { } score ? $"the final score {PointsText.Write(score)}" : "no final score";

    // Only lost points need a reason: a student who gained some won't ask.
    private static string Losses(LabResult? old, LabResult? result)
    {
        if (old is null || result is null || result.Score >= old.Score) return "";
        if (result.Refusal is { } refusal) return $"; {PlainText.Line(refusal.Split('\n')[0].TrimEnd(':'))}";
        var passed = old.Tests.Where(test => test.Verdict == TestVerdict.Passed).Select(test => test.Name).ToHashSet();
        string[] lost =
            [.. result.Tests.Where(test => test.Verdict != TestVerdict.Passed).Select(test => test.Name).Where(passed.Contains)];
        string more = lost.Length > 1 ? $" and {lost.Length - 1} more" : "";
        return lost.Length == 0 ? "" : $"; now fails '{lost[0].Replace('_', ' ')}'{more}";
    }

    // A late submission may replace one that was on time.
    private static string Late(GradedSubmission row) =>
        row is { DaysLate: > 0, Hold: null, Result: { } result } && row.Score < result.Score ? $"; it is late, so the final score is {PointsText.Write(row.FinalScore ?? row.Score)}" : "";

    private static string Points(LabResult? result) => result is null ? "could not be graded" : $"{result.Score} of {result.MaxScore} points";

    // Null if a spreadsheet has saved the file in another form.
    private static Dictionary<string, Entry>? Read(string gradebook)
    {
        try
        {
            var table = CsvTable.Read(gradebook);
            var head = table.Row(0).ToList();
            var (score, sources, final) = (head.IndexOf("score"), head.IndexOf("submission_hash"), head.IndexOf("final_score"));
            int release = head.IndexOf("framework");
            if (score < 0 || sources < 0) return null;
            // A group has one line for each member.
            return Enumerable.Range(1, table.Count - 1)
                .Where(row => table[row, 0].Length > 0)
                .DistinctBy(row => table[row, 0])
                .ToDictionary(
                    row => table[row, 0],
                    row => new Entry(
                        Number(table[row, score]),
                        table[row, sources],
                        final < 0 ? null : PointsText.Read(table[row, final]),
                        release < 0 ? null : table[row, release]));
        }
        catch (Exception error) when (error is FormatException or ArgumentException)
        {
            return null;
        }
    }

    private static int? Number(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out int number) ? number : null;

    private sealed record Entry(int? Score, string Sources, decimal? FinalScore = null, string? Release = null);
}
