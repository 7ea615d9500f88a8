using System.Collections.Concurrent;
using Labs.Grader.Grading;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Grades the submissions of a class of students for <c>labs batch</c>, several at a time.</summary>
/// <remarks>
/// <para>One thread grades a submission from start to end (<see cref="SubmissionGrading"/>). If the grader fails on one submission, that
/// one gets no result, and the others are not affected.</para>
/// <para>A change must preserve this: a batch keeps all its state in files, so it can be killed and resumed. A student's <c>result.json</c>
/// is written last, by renaming a temporary file. Until then, a journal keeps the finished trials, so a kill loses only those that were
/// running. <c>grader/tests/kills</c> checks this.</para>
/// <para>Each subfolder of <c>Classes</c> uses only those before it in this list. <c>Values</c> has names, times and points
/// (<see cref="Moment"/>). <c>Rosters</c> reads the students and the learning platforms' files (<see cref="Roster"/>). <c>Import</c> finds
/// who submitted which work (<see cref="ClassImport"/>). <c>Policy</c> turns results into scores (<see cref="CourseRules"/>).
/// <c>Results</c> writes them (<see cref="ResultsFolder"/>). <c>Course</c>, <c>Copies</c> and <c>Batch</c> do the work of the commands with
/// those names.</para>
/// </remarks>
internal sealed class BatchRun(BatchRequest request, ResultsFolder results)
{
    /// <summary>The students for whom the grader itself failed, with the error; they have no result.</summary>
    public ConcurrentDictionary<string, string> Failed { get; } = new();

    /// <summary>The grader of the versions; null to run real trials.</summary>
    public IVersionGrader? Grader { get; init; }

    /// <summary>Lists the names of the submissions that need trials, because no stored result is kept for them.</summary>
    public IReadOnlySet<string> Pending() => request.Share.Where(NeedsTrials).Select(submission => submission.Name).ToHashSet();

    /// <summary>Runs a few trials for each student to give early results.</summary>
    /// <remarks>The full grading reuses these trials.</remarks>
    /// <param name="trials">The number of trials of each scenario.</param>
    /// <param name="finished">Called for each graded student, from any thread.</param>
    /// <returns>The preliminary results. A submission on which the grader failed has a row without a result.</returns>
    public IReadOnlyList<GradedSubmission> Preview(int trials, Action<ClassSubmission> finished, CancellationToken cancel)
    {
        var previews = new ConcurrentDictionary<string, LabResult?>();
        Each(
            (grading, submission, stop) =>
            {
                previews[submission.Name] = Guard(submission, () => grading.Preview(submission, trials, stop));
                finished(submission);
            },
            cancel);
        // The full grading tries these students again.
        Failed.Clear();
        return [.. request.Share.Select(one => request.Rules.Apply(one, previews[one.Name], absence: GradeState.Failed))];
    }

    /// <summary>Grades all students without a result for their current sources.</summary>
    /// <param name="finished">Called for each submission, from any thread, with its points and whether its result already existed.</param>
    /// <param name="cancel">Cancels the run; finished results are kept.</param>
    public void Run(Action<GradedSubmission, bool> finished, CancellationToken cancel) => Each(
        (grading, submission, stop) =>
        {
            bool existed = false;
            var result = Guard(submission, () => grading.Run(submission, out existed, stop));
            finished(
                request.Rules.Apply(submission, result, result is null ? null : results.Of(submission).Find, GradeState.Failed), existed);
        },
        cancel);

    /// <summary>Lists the submissions with their results, including results of earlier runs.</summary>
    public IReadOnlyList<GradedSubmission> Rows() => [.. (request.Only is null ? request.Share : request.Submissions).Select(RowOf)];

    /// <summary>Returns a note that names the submissions that were changed or removed during the batch, if there are any.</summary>
    public IEnumerable<string> Changes(CancellationToken cancel)
    {
        var changed = request.Share.Where(submission =>
        {
            cancel.ThrowIfCancellationRequested();
            return !Failed.ContainsKey(submission.Name) && submission.First.CheckIfChanged();
        });
        return NameList.Note("These submissions were changed or removed while the batch ran", changed.Select(submission => submission.Name))
            .Select(note => $"{note} Their scores and times are for the sources at its start. A resume reads them again.");
    }

    private bool NeedsTrials(ClassSubmission submission)
    {
        var folder = results.Of(submission);
        if (request.Only is not null || !folder.HasResult) return true;
        try
        {
            var stored = folder.Find();
            var row = request.Rules.Apply(submission, stored, folder.Find);
            LabResult?[] candidates = [stored, folder.Find(row.Counted), row.Counted.Recorded?.Result];
            bool isKept = row.Counted.StandInResult is not null
                || candidates.OfType<LabResult>().Any(result => request.Kept.Keeps(result, row.Counted));
            return row.IsWaiting || !isKept;
        }
        catch (InputException)
        {
            // An estimate must not fail. The grading will report the damaged result.
            return true;
        }
    }

    // An older result doesn't count if the grader failed, or if this run was not asked to grade sources that have changed.
    private GradedSubmission RowOf(ClassSubmission submission)
    {
        if (Failed.ContainsKey(submission.Name)) return request.Rules.Apply(submission, null, absence: GradeState.Failed);
        var folder = results.Of(submission);
        var row = request.Rules.Apply(submission, folder.Find(), folder.Find, GradeState.NotGraded);
        bool needsTrials = row.Result is { } old && (row.IsWaiting || !row.Counted.IsSourceOf(old));
        bool isOutdated = request.Only?.Contains(submission) == false && needsTrials;
        return isOutdated ? request.Rules.Apply(submission, null, folder.Find, GradeState.NotGraded) : row;
    }

    private void Each(Action<SubmissionGrading, ClassSubmission, CancellationToken> grade, CancellationToken cancel)
    {
        using var compiler = new CompilerClient(ProcessLimits.Default);
        var grading = new SubmissionGrading(request, results, Grader ?? new VersionGrader(request, results, compiler));
        Threads.ForEach(request.Share, request.Jobs, (submission, _, stop) => grade(grading, submission, stop), cancel);
    }

    private LabResult? Guard(ClassSubmission submission, Func<LabResult> grade)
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
