using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Shrinks a failing trial, and then prints and saves the smallest run that still fails, for both <c>labs shrink</c> and <c>labs
/// search</c>.</summary>
internal sealed class ShrinkSession(LabCatalog catalog, LoadedSubmission submission, Scenario scenario, ShrinkReport report)
{
    public ShrunkFiles Files { get; } = new(catalog, scenario, submission.Commands);

    /// <summary>Reruns a trial with ever fewer faults to find the smallest run that still fails, and shows the progress.</summary>
    /// <param name="failing">The input that repeats the failing trial.</param>
    /// <param name="jobs">The number of runs at the same time.</param>
    /// <param name="check">An extra check of the original trial's result, which may throw to reject it.</param>
    public ShrinkResult Shrink(Attempt failing, int jobs, TimeSpan timeLimit, CancellationToken cancel, Action<TrialResult>? check = null)
    {
        var run = new ShrinkRun(submission.Job, scenario, jobs, timeLimit);
        return report.RunWithProgress(scenario, failing.Seed, progressed => run.Run(failing, progressed, cancel, check));
    }

    /// <summary>Prints the smallest run, saves it at the given path, and returns its failure report.</summary>
    /// <param name="isNamedByUser">Whether an option names the path, so that any file there may be replaced.</param>
    public ShownFailure PrintAndSave(ShrinkResult shrunk, UserPath path, bool isNamedByUser = false)
    {
        var smallest = shrunk.Shrinker.Best;
        // The seed alone would replay the unshrunk trial, so the report must offer the command that replays the saved file.
        var shown = shrunk.Show(scenario, submission.InTerminal(catalog).WithCommand(Files.CommandFor(smallest, path)));
        report.Print(scenario, shrunk, shown);
        report.PrintMoved(Files.Save(smallest, path, isNamedByUser, traced: shown.Run));
        return shown;
    }
}
