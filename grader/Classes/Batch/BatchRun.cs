using System.Collections.Concurrent;
using Labs.Grader.Grading;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Grades the submissions of a class of students for <c>labs batch</c>, several at a time.</summary>
/// <remarks>
/// <para>A run grades <c>request.AssignedSubmissions</c>, which is the whole class unless <c>--shard</c> or <c>--only</c> selects a share.
/// The submissions that <c>--only</c> names (<c>NamedSubmissions</c>) are graded afresh. Without that option, valid stored results are
/// reused.</para>
/// <para>One thread grades a submission from start to end (<see cref="SubmissionGrading"/>). If the grader itself fails on a submission,
/// that submission gets no result, and the others are not affected.</para>
/// <para>A change must preserve this: a batch keeps all its state in files, so it can be killed and resumed. A submission's
/// <c>result.json</c> is written last, by renaming a temporary file. Until then, a journal keeps the finished trials, so a kill loses only
/// those that were running. <c>grader/tests/kills</c> checks this.</para>
/// <para>Each subfolder of <c>Classes</c> uses only those before it in this list: <c>Values</c> (names, times and points), <c>Rosters</c>
/// (students), <c>Import</c> (who submitted what), <c>Policy</c> (scores), <c>Results</c> (files), and then the commands' own folders,
/// <c>Course</c>, <c>Copies</c> and <c>Batch</c>.</para>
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

        // ComputeGrades runs no trials. It applies the course's rules, such as the late penalty, to the given result, and returns the
        // submission's row for the gradebook. "absence" is the state that the row shows if the result is null.
        return [.. request.AssignedSubmissions.Select(one =>
            request.Rules.ComputeGrades(one, previews[one.Name], absence: GradeState.Failed))];
    }

    /// <summary>Grades this run's submissions, reusing the stored results that are still valid.</summary>
    /// <param name="finished">Called for each submission, from any thread, with its row and whether its result was reused.</param>
    /// <param name="cancel">Cancels the run; finished results are kept.</param>
    public void Run(Action<GradedSubmission, bool> finished, CancellationToken cancel) => ForEachSubmission(
        (grading, submission, stop) =>
        {
            bool wasReused = false;
            var result = TryGrade(submission, () => grading.Run(submission, out wasReused, stop));
            // A submission may have several versions (uploads or commits), of which one counts. ComputeGrades repeats that choice, for
            // which it looks up the results of the other versions.
            finished(
                request.Rules.ComputeGrades(
                    submission, result, storedResultOf: result is null ? null : results.FolderOf(submission).ReadResult,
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
            return !Failed.ContainsKey(submission.Name) && submission.DefaultVersion.CheckIfChanged();
        });
        return NameList.SentenceIfAny("These submissions were changed or removed while the batch ran",
            changed.Select(submission => submission.Name))
            .Select(note => $"{note} Their scores and times are for the sources at its start. A resume reads them again.");
    }

    // Predicts whether Run will have to run trials for a submission. This serves only the estimate of the time; ResultCache makes the real
    // decision.
    private bool NeedsTrials(ClassSubmission submission)
    {
        var folder = results.FolderOf(submission);
        if (request.NamedSubmissions is not null || !folder.HasResult) return true;
        try
        {
            // ReadResult() reads result.json, the result that counted in the last run. ReadResult(version) reads one version's own file.
            var stored = folder.ReadResult();
            var row = request.Rules.ComputeGrades(submission, stored, storedResultOf: folder.ReadResult);

            // PastRecord is what earlier runs have recorded about the version.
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

    // A row normally has the submission's stored result. In the two cases below it gets none, because the stored result may be for the
    // wrong sources.
    private GradedSubmission RowOf(ClassSubmission submission)
    {
        // 1. The grader has just failed on the submission.
        if (Failed.ContainsKey(submission.Name))
            return request.Rules.ComputeGrades(submission, countedResult: null, absence: GradeState.Failed);

        // 2. The submission has new work, but --only has skipped it.
        var folder = results.FolderOf(submission);
        var row = request.Rules.ComputeGrades(
            submission, countedResult: folder.ReadResult(), storedResultOf: folder.ReadResult, absence: GradeState.NotGraded);
        bool hasNewWork = row.Result is { } old && (row.AwaitsResult || !row.CountedVersion.IsSourceOf(old));
        bool wasSkipped = request.NamedSubmissions?.Contains(submission) == false && hasNewWork;
        return wasSkipped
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
