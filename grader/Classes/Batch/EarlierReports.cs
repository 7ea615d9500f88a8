using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Rebuilds the students' reports that the last run of a batch may have written, so that unedited reports can be told from
/// edited ones in a folder without a list of its files.</summary>
/// <remarks>A file that equals a rebuilt report has no edits, and may be replaced. A wrong guess is harmless: it matches no file, and the
/// instructor is asked. The reports must be rebuilt before any grading, which replaces the results that they show.</remarks>
internal static class EarlierReports
{
    /// <summary>Recognizes the unedited reports in the results folder, and in the feedback folder if there is one.</summary>
    public static void Recognize(BatchRequest request, ResultsFolder results, FeedbackFolder? feedback)
    {
        // A shard writes only the reports of its own submissions, and no feedback.
        var written = request.Shard is null ? request.Submissions : request.AssignedSubmissions;
        var unlisted = written.Where(submission => results.FolderOf(submission).HasUnlistedReport);
        foreach (var (row, report) in FormsOf(unlisted, request, results).SelectMany(reports => reports))
            results.FolderOf(row.Submission).Recognize(report);
        if (request.Shard is null) feedback?.Recognize(FormsOf(request.Submissions, request, results));
    }

    // Lazily lists the submissions' reports in each form that they may have had.
    private static IEnumerable<IReadOnlyList<(GradedSubmission Row, StudentReport Report)>> FormsOf(
        IEnumerable<ClassSubmission> submissions, BatchRequest request, ResultsFolder results)
    {
        var reports = submissions.Select(submission => RowOf(submission, request.Rules, results.FolderOf(submission)))
            .OfType<GradedSubmission>().Select(row => (Row: row, Report: request.BuildReport(row))).ToList();
        // The folder doesn't remember --show-seeds.
        foreach (bool showsSeeds in request.Secret is null ? [true] : (bool[])[false, true])
        {
            var shown = reports.ConvertAll(one => (one.Row, Report: one.Report with { ShowsSeeds = showsSeeds }));
            yield return shown;
            yield return shown.ConvertAll(one => (one.Row, AsWrittenByItsRelease(one.Report)));
        }
    }

    private static StudentReport AsWrittenByItsRelease(StudentReport report) => report with
    {
        PolicyNotes = [.. report.PolicyNotes.Where(note => note != ScoreExplanation.NoteOnRelease(report.Result))],
        InstructorRemarks = [],
    };

    // Returns null if the submission has no usable result.
    private static GradedSubmission? RowOf(ClassSubmission submission, CourseRules rules, SubmissionFolder folder)
    {
        try
        {
            var row = rules.ComputeGrades(submission, folder.ReadResult(), storedResultOf: folder.ReadResult);
            return row.Result is null ? null : row;
        }
        catch (InputException)
        {
            // The grading will report the damaged result, and go on with the other submissions.
            return null;
        }
    }
}
