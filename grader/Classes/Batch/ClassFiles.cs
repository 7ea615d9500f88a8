using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Writes the files about a whole class.</summary>
/// <remarks>They depend only on the students' results, so interrupting and resuming the batch doesn't change them.</remarks>
/// <param name="request">The class.</param>
/// <param name="results">The folder for the results.</param>
internal sealed class ClassFiles(BatchRequest request, ResultsFolder results)
{
    private const string PageName = "index.html";

    private readonly KeptResults _kept = new(request, results);

    /// <summary>The platform's grade file to fill; null if there is none.</summary>
    public GradeFile? GradeFile { get; init; }

    /// <summary>The folder for the students' reports; null for none.</summary>
    public UserPath? Feedback { get; init; }

    /// <summary>Lists what the instructor should know before the first trial, one sentence each.</summary>
    public IEnumerable<string> Notes() => _kept.Plan() is { } plan ? [plan] : [];

    /// <summary>Lists what the instructor must not miss: results of other releases.</summary>
    public IEnumerable<string> Warnings(IReadOnlyList<GradedSubmission> rows) => _kept.Describe(rows);

    /// <summary>Writes the preliminary page of a class after a few trials.</summary>
    public void WritePreview(int trials, IReadOnlyList<GradedSubmission> rows)
    {
        string notice = $"Preliminary: {(trials == 1 ? "1 trial" : $"{trials} trials")} of each scenario. Points may still be lost.";
        foreach (var row in rows.Where(row => row.Result is not null && !results.Of(row.Submission).HasResult))
        {
            var report = request.Report(row);
            Write(row, report with { Terms = [notice, .. report.Terms] }, new Dictionary<string, string>());
        }

        results.Write(PageName, Overview(rows, Others(rows), [notice], problems: []));
    }

    /// <summary>Writes the final files of a class.</summary>
    /// <param name="rows">The submissions with their results.</param>
    /// <param name="replaced">The results that this run replaced, by student.</param>
    /// <returns>Messages for the instructor, one sentence each.</returns>
    public IEnumerable<string> Write(IReadOnlyList<GradedSubmission> rows, IReadOnlyDictionary<string, LabResult> replaced)
    {
        results.Tidy();
        var others = Others(rows);
        var notes = ClassChanges.Since(results.LastGradebook(), replaced, rows).ToList();
        string[] notices = [.. request.Rules.WithoutTime([.. rows.Where(row => row.Result is not null)])];
        var filled = GradeFile?.Fill(
        [
            .. rows.SelectMany(row => row.Grades).Concat(others).Where(grade => grade.Score is not null)
                .Select(grade => new FinalScore(grade.Recipient.Person, grade.Score!.Value, grade.MaxScore)),
        ]);
        notes.AddRange([.. Zeros(rows), .. notices, .. filled?.Notes ?? [], .. filled?.Problems ?? []]);
        results.Write(PageName, Overview(rows, others, notices, filled?.Problems ?? []));
        foreach (var row in rows.Where(row => row.Result is not null))
            Write(row, request.Report(row), results.Of(row.Submission).PicturesOf(row.Result!));

        if (filled is not null) results.Write(filled.Name, filled.Content);
        notes.AddRange(GradeSheet.FileNames.Where(name => name != filled?.Name && File.Exists(Path.Combine(results.Folder, name)))
            .Select(name => $"{name} is from an earlier run; add --grade-file FILE to fill it with the current points."));
        if (Feedback is not null) notes.Add(WriteFeedback(Feedback, rows));
        if (!File.Exists(Path.Combine(results.Folder, AdjustmentFile.Name))) results.Write(AdjustmentFile.Name, AdjustmentFile.Empty);
        // The gradebook is written last. If this is interrupted, the next run can still find all changes.
        results.Write(ResultsLayout.GradebookName, Gradebook.Write(rows, others, request.Rules));
        return notes;
    }

    private static IEnumerable<string> Zeros(IReadOnlyList<GradedSubmission> rows) => rows
        .SelectMany(row => row.Grades, (row, grade) => (Cause: Standing.CauseOf(grade, row), grade.Recipient.Name))
        .Where(one => one.Cause is not null)
        .GroupBy(one => one.Cause!, one => one.Name)
        .OrderBy(same => same.Key, StringComparer.Ordinal)
        .Select(same => $"{same.Key}: {NameList.Of(same)}.");

    private IReadOnlyList<Grade> Others(IReadOnlyList<GradedSubmission> rows) => request.Rules.Others(
        rows.Max(row => row.Result?.MaxScore) ?? request.Scenarios.Sum(scenario => request.Rules.Rubric.PointsOf(scenario.Name)));

    private string Overview(
        IReadOnlyList<GradedSubmission> rows, IReadOnlyList<Grade> others, string[] notices, IReadOnlyList<string> problems) =>
        new OverviewPage(request.Suite.Suite.Lab, rows, others, request.Rules)
        {
            Notices = [.. notices, .. _kept.Describe(rows)],
            Problems = problems,
        }.Write();

    private void Write(GradedSubmission row, StudentReport report, IReadOnlyDictionary<string, string> pictures)
    {
        results.Of(row.Submission).Write(report);
        results.Write(Path.Combine(row.Submission.Name, FailuresPage.Name), FailuresPage.Write(report, pictures));
    }

    private string WriteFeedback(UserPath feedback, IReadOnlyList<GradedSubmission> rows)
    {
        var reports = rows.Where(row => row.Result is not null)
            .Select(row => (row.Submission, request.Report(row)))
            .ToList();
        int comments = new FeedbackFolder(feedback).Write(reports, (submission, result) => results.Of(submission).PicturesOf(result));
        string canvas = comments == 0 ? "" : $" {feedback.Combine(FeedbackFolder.CommentsName)} has those for Canvas: {comments}.";
        return $"Reports to hand back in {feedback}: {reports.Count}.{canvas}";
    }
}
