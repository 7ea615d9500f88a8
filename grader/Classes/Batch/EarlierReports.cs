using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Rebuilds the students' reports that the last run of a batch may have handed back, so that a feedback folder without a list of
/// its files stays usable.</summary>
/// <remarks>A file that equals a rebuilt report has no edits, and may be replaced. A wrong guess is harmless: it matches no file, and the
/// instructor is asked. The reports must be rebuilt before any grading, which replaces the results that they show.</remarks>
internal static class EarlierReports
{
    /// <summary>Lazily lists the whole class's reports in each form that they may have had.</summary>
    public static IEnumerable<IReadOnlyList<(GradedSubmission Row, StudentReport Report)>> Of(BatchRequest request, ResultsFolder results)
    {
        var reports = request.Submissions.Select(submission => RowOf(submission, request.Rules, results.FolderOf(submission)))
            .OfType<GradedSubmission>().Select(row => (Row: row, Report: request.BuildReport(row))).ToList();
        // The folder doesn't remember --show-seeds.
        foreach (bool showsSeeds in request.Secret is null ? [true] : (bool[])[false, true])
        {
            var shown = reports.ConvertAll(one => (one.Row, Report: one.Report with { ShowsSeeds = showsSeeds }));
            yield return shown;
            yield return shown.ConvertAll(one => (one.Row, AsWrittenByItsRelease(one.Report)));
        }
    }

    private static StudentReport AsWrittenByItsRelease(StudentReport report) =>
        report with { PolicyNotes = [.. report.PolicyNotes.Where(note => note != ScoreExplanation.NoteOnRelease(report.Result))] };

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
