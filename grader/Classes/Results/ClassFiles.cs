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
    public IEnumerable<string> Notes() => new[] { _kept.Plan(), request.Rules.LateWithoutTime() }.OfType<string>();

    /// <summary>Lists what the instructor must not miss: results of other releases, and late work without a final score.</summary>
    public IEnumerable<string> Warnings(IReadOnlyList<GradedSubmission> rows) => _kept.Describe(rows).Concat(NameList.Note(
        "No final score, because they were late by an unknown time",
        rows.Where(row => row.Hold is not null && row.Grades.Count > 0).Select(row => row.Student.Name)));

    /// <summary>Writes the preliminary page of a class after a few trials.</summary>
    public void WritePreview(int trials, IReadOnlyList<GradedSubmission> rows)
    {
        string notice = $"Preliminary: {(trials == 1 ? "1 trial" : $"{trials} trials")} of each scenario. Points may still be lost.";
        foreach (var (student, result) in rows)
        {
            if (result is null || results.Has(student)) continue;
            var report = request.Report(student, result);
            results.Write(student, report with { Terms = [notice, .. report.Terms] });
            WriteFailures(student, result, new Dictionary<string, string>());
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
        string[] notices = request.Rules.WithoutTime(rows) is { } unknown ? [unknown] : [];
        var filled = GradeFile?.Fill(
        [
            .. rows.SelectMany(row => row.Grades).Concat(others).Where(grade => grade.Score is not null)
                .Select(grade => new FinalScore(grade.Recipient.Person, grade.Score!.Value, grade.MaxScore)),
        ]);
        notes.AddRange([.. notices, .. filled?.Notes ?? [], .. filled?.Problems ?? []]);
        results.Write(PageName, Overview(rows, others, notices, filled?.Problems ?? []));
        foreach (var (student, result) in rows)
        {
            if (result is null) continue;
            results.Write(student, request.Report(student, result));
            WriteFailures(student, result, results.PicturesOf(student, result));
        }

        if (filled is not null) results.Write(filled.Name, filled.Content);
        notes.AddRange(GradeFile.Names.Where(name => name != filled?.Name && File.Exists(Path.Combine(results.Folder, name)))
            .Select(name => $"{name} is from an earlier run; add --grade-file FILE to fill it with the current points."));
        if (Feedback is not null) notes.Add(WriteFeedback(Feedback, rows));
        if (!File.Exists(Path.Combine(results.Folder, AdjustmentFile.Name))) results.Write(AdjustmentFile.Name, AdjustmentFile.Empty);
        // The gradebook is written last. If this is interrupted, the next run can still find all changes.
        results.Write(ResultsFolder.GradebookName, Gradebook.Write(rows, others, request.Rules, request.Standing));
        return notes;
    }

    private IReadOnlyList<Grade> Others(IReadOnlyList<GradedSubmission> rows) => request.Rules.Others(
        rows.Max(row => row.Result?.MaxScore) ?? request.Scenarios.Sum(scenario => request.Rules.Rubric.PointsOf(scenario.Name)));

    private string Overview(
        IReadOnlyList<GradedSubmission> rows, IReadOnlyList<Grade> others, string[] notices, IReadOnlyList<string> problems) =>
        new OverviewPage(request.Suite.Suite.Lab, rows, others, request.Rules, request.Standing)
        {
            Notices = [.. notices, .. _kept.Describe(rows)],
            Problems = problems,
        }.Write();

    private void WriteFailures(Student student, LabResult result, IReadOnlyDictionary<string, string> pictures) =>
        results.Write(Path.Combine(student.Name, FailuresPage.Name), FailuresPage.Write(result, pictures));

    private string WriteFeedback(UserPath feedback, IReadOnlyList<GradedSubmission> rows)
    {
        var reports = rows.Where(row => row.Result is not null)
            .Select(row => (row.Student, request.Report(row.Student, row.Result!)))
            .ToList();
        int comments = new FeedbackFolder(feedback).Write(reports, results.PicturesOf);
        string canvas = comments == 0 ? "" : $" {feedback.Combine(FeedbackFolder.CommentsName)} has those for Canvas: {comments}.";
        return $"Reports to hand back in {feedback}: {reports.Count}.{canvas}";
    }
}
