using System.Collections.Concurrent;
using Labs.Grader.Grading;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Grades the submissions of a class of students for <c>labs batch</c>, several at a time.</summary>
/// <remarks>
/// <para>A submission has one or more <i>versions</i> (uploads or commits), of which one counts. Suppose that a student uploads
/// twice:</para>
/// <list type="number">
/// <item><see cref="Run"/> gives the submission to one thread, which grades each version that may count, unless a valid result is stored.
/// Each version's result gets a file of its own. The result that counts is also written to <c>result.json</c>.</item>
/// <item><see cref="ReadGradedRows"/> reads those files, and turns them into the submission's <i>row</i> of the gradebook.</item>
/// </list>
/// <para>Every row comes from <see cref="CourseRules.ComputeGrades"/>, which runs no trials. It takes the points from <c>countedResult</c>,
/// and applies rules such as the late penalty. It repeats the choice of a version, for which <c>storedResultOf</c> supplies the other
/// versions' results. If <c>countedResult</c> is null, the row shows the state given as <c>absence</c>.</para>
/// <para>A run grades the whole class, unless <c>--shard</c> or <c>--only</c> selects a share (<c>AssignedSubmissions</c>). The submissions
/// that <c>--only</c> names (<c>NamedSubmissions</c>, otherwise null) are graded afresh.</para>
/// <para>A change must keep two rules. If the grader itself fails on a submission, the others are not affected. And all state is in files,
/// so that a batch can be killed and resumed: a journal keeps the finished trials, and <c>result.json</c> is written last, atomically. Run
/// <c>BatchTests</c> and <c>grader/tests/kills</c>.</para>
/// <para>For the order in which the subfolders of <c>Classes</c> may use each other, see <c>DependencyTests</c>.</para>
/// </remarks>
internal sealed class BatchRun(BatchRequest request, ResultsFolder results)
{
    /// <summary>The error messages for the submissions on which the grader itself failed, by submission name.</summary>
    public ConcurrentDictionary<string, string> Failed { get; } = new();

    /// <summary>A replacement for <see cref="VersionGrader"/> in tests; null to run real trials.</summary>
    public IVersionGrader? Grader { get; init; }

    /// <summary>Lists the names of the submissions that need trials, because no stored result can be reused for them.</summary>
    public IReadOnlySet<string> PendingNames() =>
        request.AssignedSubmissions.Where(NeedsTrials).Select(submission => submission.Name).ToHashSet();

    /// <summary>Runs a few trials of each submission, to give the instructor early results.</summary>
    /// <remarks>The full grading reuses these trials.</remarks>
    /// <param name="trials">The number of trials of each scenario.</param>
    /// <param name="finished">Called for each graded submission, from any thread.</param>
    /// <returns>The preliminary results. A submission on which the grader failed has a row without a result.</returns>
    public IReadOnlyList<GradedSubmission> Preview(int trials, Action<ClassSubmission> finished, CancellationToken cancel)
    {
        var previews = new ConcurrentDictionary<string, LabResult?>();
        ForEachSubmission(
            (grading, submission, stop) =>
            {
                previews[submission.Name] = TryGrade(submission, () => grading.Preview(submission, trials, stop));
                finished(submission);
            },
            cancel);
        // The full grading tries these submissions again.
        Failed.Clear();

        return [.. request.AssignedSubmissions.Select(one =>
            request.Rules.ComputeGrades(one, countedResult: previews[one.Name], absence: GradeState.Failed))];
    }

    /// <summary>Grades this run's submissions, reusing the stored results that are still valid.</summary>
    /// <param name="finished">Called for each submission, from any thread, with its row and whether its result was reused.</param>
    /// <param name="cancel">Cancels the run; finished results are kept.</param>
    public void Run(Action<GradedSubmission, bool> finished, CancellationToken cancel) => ForEachSubmission(
        (grading, submission, stop) =>
        {
            bool wasReused = false;
            var result = TryGrade(submission, () => grading.Run(submission, out wasReused, stop));
            // After a failure, read no stored results, as in RowOf. The cause may be a damaged file, which would throw again here.
            finished(
                request.Rules.ComputeGrades(
                    submission, countedResult: result, storedResultOf: result is null ? null : results.FolderOf(submission).ReadResult,
                    absence: GradeState.Failed),
                wasReused);
        },
        cancel);

    /// <summary>Reads the stored results, including those of earlier runs, and computes each submission's scores for the
    /// gradebook.</summary>
    /// <remarks>A run with <c>--only</c> rewrites the gradebook of the whole class, so it gets a row for every submission.</remarks>
    public IReadOnlyList<GradedSubmission> ReadGradedRows() =>
        [.. (request.NamedSubmissions is null ? request.AssignedSubmissions : request.Submissions).Select(RowOf)];

    /// <summary>Returns a note that names the submissions that were changed or removed during the batch, if there are any.</summary>
    public IEnumerable<string> ChangedSubmissionsNote(CancellationToken cancel)
    {
        var changed = request.AssignedSubmissions.Where(submission =>
        {
            cancel.ThrowIfCancellationRequested();
            // This checks only the version that counts by default, even if the course's rules have chosen another.
            return !Failed.ContainsKey(submission.Name) && submission.DefaultVersion.CheckIfChanged();
        });
        return NameList.SentenceIfAny("These submissions were changed or removed while the batch ran",
            changed.Select(submission => submission.Name))
            .Select(note => $"{note} Their scores and times are for the sources at its start. A resume reads them again.");
    }

    // Predicts whether Run will have to run trials for a submission. This serves only the estimate of the time, so a wrong answer changes
    // no grade. ResultCache makes the real decision; keep the places searched here in step with its FindReusable.
    private bool NeedsTrials(ClassSubmission submission)
    {
        var folder = results.FolderOf(submission);
        if (request.NamedSubmissions is not null || !folder.HasResult) return true;
        try
        {
            // ReadResult() reads result.json. As a delegate, it is the overload that reads a given version's own file.
            var stored = folder.ReadResult();
            var row = request.Rules.ComputeGrades(submission, stored, storedResultOf: folder.ReadResult);

            // The version that counts now may have a result in three places: result.json, if it also counted last time; its own file, if
            // another version did; or the record of its students' work in earlier runs.
            LabResult?[] candidates = [stored, folder.ReadResult(row.CountedVersion), row.CountedVersion.PastRecord?.LatestResult];
            // A version whose sources are lost can't be graded, so it keeps its old result, the StandInResult.
            bool hasUsableResult = row.CountedVersion.StandInResult is not null
                || candidates.OfType<LabResult>().Any(result => request.ReusePolicy.CanReuse(result, row.CountedVersion));
            // AwaitsResult means that some version that could change the score has no result yet.
            return row.AwaitsResult || !hasUsableResult;
        }
        catch (InputException)
        {
            // An estimate must not fail. The grading will report the damaged result.
            return true;
        }
    }

    // A row normally has the result in result.json. In the two cases below it gets none, because that may be for the wrong sources.
    private GradedSubmission RowOf(ClassSubmission submission)
    {
        // 1. The grader has just failed on the submission.
        if (Failed.ContainsKey(submission.Name))
            return request.Rules.ComputeGrades(submission, countedResult: null, absence: GradeState.Failed);

        // 2. --only names other submissions, and this one has new work. Only result.json is in doubt then. The versions' own files are
        //    still read, to choose the version that counts.
        var folder = results.FolderOf(submission);
        var row = request.Rules.ComputeGrades(
            submission, countedResult: folder.ReadResult(), storedResultOf: folder.ReadResult, absence: GradeState.NotGraded);
        bool hasNewWork = row.Result is { } old && (row.AwaitsResult || !row.CountedVersion.IsSourceOf(old));
        bool hasSkippedNewWork = request.NamedSubmissions?.Contains(submission) == false && hasNewWork;
        return hasSkippedNewWork
            ? request.Rules.ComputeGrades(submission, countedResult: null, storedResultOf: folder.ReadResult, absence: GradeState.NotGraded)
            : row;
    }

    private void ForEachSubmission(Action<SubmissionGrading, ClassSubmission, CancellationToken> grade, CancellationToken cancel)
    {
        using var compiler = new CompilerClient(ProcessLimits.Default);
        var grading = new SubmissionGrading(request, results, Grader ?? new VersionGrader(request, results, compiler));
        Threads.ForEach(request.AssignedSubmissions, request.Jobs, (submission, _, stop) => grade(grading, submission, stop), cancel);
    }

    // Returns null if the grader fails, and records the error in Failed. An unexpected exception is recorded with its stack trace.
    private LabResult? TryGrade(ClassSubmission submission, Func<LabResult> grade)
    {
        try
        {
            return grade();
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            Failed[submission.Name] =
                error is GraderException or InputException ? error.Message : FullDisk.Explain(error) ?? $"{error}";
            return null;
        }
    }
}
