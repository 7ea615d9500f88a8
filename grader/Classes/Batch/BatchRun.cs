using System.Collections.Concurrent;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Grades the submissions of a class, several at a time.</summary>
/// <remarks>A submission that fails doesn't affect the others.</remarks>
/// <param name="request">The class.</param>
/// <param name="results">The folder for the results.</param>
internal sealed class BatchRun(BatchRequest request, ResultsFolder results)
{
    /// <summary>The students for whom the grader itself failed, with the error; they have no result.</summary>
    public ConcurrentDictionary<string, string> Failed { get; } = new();

    /// <summary>The results of older sources that this run replaced, by student.</summary>
    public ConcurrentDictionary<string, LabResult> Replaced { get; } = new();

    /// <summary>The students with newer sources that this run was not asked to grade.</summary>
    public IReadOnlyList<ClassSubmission> Outdated { get; private set; } = [];

    /// <summary>Runs a few trials for each student to give early results.</summary>
    /// <remarks>The full grading reuses these trials.</remarks>
    /// <param name="trials">The number of trials of each scenario.</param>
    /// <param name="finished">Called for each graded student, from any thread.</param>
    /// <param name="cancel">Cancels the run.</param>
    /// <returns>The preliminary results; null for a student if the grader failed.</returns>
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
        return [.. request.Share.Select(submission => request.Rules.Apply(submission, previews[submission.Name]))];
    }

    /// <summary>Grades all students without a result for their current sources.</summary>
    /// <param name="finished">Called for each submission, from any thread, with its points and whether its result already existed.</param>
    /// <param name="cancel">Cancels the run; finished results are kept.</param>
    public void Run(Action<GradedSubmission, bool> finished, CancellationToken cancel) => Each(
        (grading, submission, stop) =>
        {
            bool existed = false;
            var result = Guard(submission, () =>
            {
                (var found, var replaced, existed) = grading.Run(submission, stop);
                if (replaced is not null) Replaced[submission.Name] = replaced;
                return found;
            });
            finished(request.Rules.Apply(submission, result, result is null ? null : results.Of(submission).Find), existed);
        },
        cancel);

    /// <summary>Lists the graded students with their results, including results of earlier runs.</summary>
    /// <remarks>A result is null if the grader failed, even if there is an older one.</remarks>
    public IReadOnlyList<GradedSubmission> Rows() =>
    [
        .. from submission in request.Only is null ? request.Share : request.Submissions
           let folder = results.Of(submission)
           let row = Failed.ContainsKey(submission.Name)
               ? request.Rules.Apply(submission, null)
               : request.Rules.Apply(submission, folder.Find(), folder.Find)
           where row.Result is not null || request.Share.Contains(submission)
           select row,
    ];

    // One thread grades a student from start to end, so that the worker starts only once.
    private void Each(Action<SubmissionGrading, ClassSubmission, CancellationToken> grade, CancellationToken cancel)
    {
        using var compiler = new Compiler(CompilerLimits.Default);
        var grading = new SubmissionGrading(request, results, compiler);
        if (request.Only is { } only)
            Outdated = [.. request.Submissions.Except(only).Where(submission => grading.IsOutdated(submission))];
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
            Failed[submission.Name] = error is GraderException or InputException ? error.Message : error.ToString();
            return null;
        }
    }
}
