using System.Collections.Concurrent;
using Labs.Grader.Grading;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Grades the submissions of a class of students for <c>labs batch</c>, several at a time.</summary>
/// <remarks>
/// <para>One thread grades a submission from start to end (<see cref="SubmissionGrading"/>). If the grader itself fails on a submission,
/// that submission gets no result, and the others are not affected.</para>
/// <para>A change must preserve this: a batch keeps all its state in files, so it can be killed and resumed. A submission's
/// <c>result.json</c> is written last, by renaming a temporary file. Until then, a journal keeps the finished trials, so a kill loses only
/// those that were running. <c>grader/tests/kills</c> checks this.</para>
/// <para>The code for grading a class is in the subfolders of <c>Classes</c>, each of which uses only those before it in this list.
/// <c>Values</c> has names, times and points (<see cref="Moment"/>). <c>Rosters</c> reads the students and the learning platforms' files
/// (<see cref="Roster"/>). <c>Import</c> finds who submitted which work (<see cref="ClassImport"/>). <c>Policy</c> turns results into
/// scores (<see cref="CourseRules"/>). <c>Results</c> writes them (<see cref="ResultsFolder"/>). <c>Course</c>, <c>Copies</c> and
/// <c>Batch</c> do the work of the commands with those names.</para>
/// </remarks>
internal sealed class BatchRun(BatchRequest request, ResultsFolder results)
{
    /// <summary>The error messages for the submissions on which the grader itself failed, by submission name.</summary>
    public ConcurrentDictionary<string, string> Failed { get; } = new();

    /// <summary>A replacement for <see cref="VersionGrader"/> in tests; null to run real trials.</summary>
    public IVersionGrader? Grader { get; init; }

    /// <summary>Lists the names of the submissions that need trials, because no stored result is kept for them.</summary>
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
            request.Rules.ComputeGrades(one, previews[one.Name], absence: GradeState.Failed))];
    }

    /// <summary>Grades this run's submissions, keeping the stored results that are still valid.</summary>
    /// <param name="finished">Called for each submission, from any thread, with its points and whether its result already existed.</param>
    /// <param name="cancel">Cancels the run; finished results are kept.</param>
    public void Run(Action<GradedSubmission, bool> finished, CancellationToken cancel) => ForEachSubmission(
        (grading, submission, stop) =>
        {
            bool existed = false;
            var result = TryGrade(submission, () => grading.Run(submission, out existed, stop));
            finished(
                request.Rules.ComputeGrades(submission, result, result is null ? null : results.FolderOf(submission).ReadResult,
                    GradeState.Failed), existed);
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
            var stored = folder.ReadResult();
            var row = request.Rules.ComputeGrades(submission, stored, folder.ReadResult);

            // A submission may have several versions (uploads or commits), of which one counts. Its result may be in result.json, in a file
            // for that version, or among the recorded work of its students. A version whose sources are lost can't be graded, and has a
            // stand-in result. AwaitsResult means that some version that could change the score has no result yet.
            LabResult?[] candidates = [stored, folder.ReadResult(row.CountedVersion), row.CountedVersion.PastRecord?.LatestResult];
            bool isKept = row.CountedVersion.StandInResult is not null
                || candidates.OfType<LabResult>().Any(result => request.ReusePolicy.CanReuse(result, row.CountedVersion));
            return row.AwaitsResult || !isKept;
        }
        catch (InputException)
        {
            // An estimate must not fail. The grading will report the damaged result.
            return true;
        }
    }

    // A row normally has the submission's stored result. That result is withheld if the grader has just failed on the submission, or if
    // --only has skipped a submission with new work, because the result may then be for the wrong sources.
    private GradedSubmission RowOf(ClassSubmission submission)
    {
        if (Failed.ContainsKey(submission.Name)) return request.Rules.ComputeGrades(submission, null, absence: GradeState.Failed);
        var folder = results.FolderOf(submission);
        var row = request.Rules.ComputeGrades(submission, folder.ReadResult(), folder.ReadResult, GradeState.NotGraded);
        bool needsTrials = row.Result is { } old && (row.AwaitsResult || !row.CountedVersion.IsSourceOf(old));
        bool wasSkipped = request.NamedSubmissions?.Contains(submission) == false && needsTrials;
        return wasSkipped ? request.Rules.ComputeGrades(submission, null, folder.ReadResult, GradeState.NotGraded) : row;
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
