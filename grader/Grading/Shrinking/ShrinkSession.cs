using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The steps that <c>shrink</c> and <c>search</c> share: shrink a trial, then print and save the smallest run.</summary>
internal sealed class ShrinkSession(LabCatalog catalog, LoadedSubmission submission, Scenario scenario, ShrinkReport report)
{
    public ShrunkFiles Files { get; } = new(catalog, scenario, submission.Replay);

    /// <summary>Runs a <see cref="ShrinkRun"/>, and shows its progress.</summary>
    public ShrinkResult Shrink(Attempt failing, int jobs, TimeSpan timeLimit, CancellationToken cancel, Action<TrialResult>? check = null)
    {
        var run = new ShrinkRun(submission.Job, scenario, jobs, timeLimit);
        return report.Watch(scenario, failing.Seed, progressed => run.Run(failing, progressed, cancel, check));
    }

    /// <summary>Prints the smallest run, saves it, and returns its explanation.</summary>
    public ShownFailure PrintAndSave(ShrinkResult shrunk, UserPath path)
    {
        var smallest = shrunk.Shrinker.Best;
        var shown = shrunk.Show(scenario, submission.InTerminal(catalog).Offering(Files.CommandFor(smallest, path)));
        report.Print(scenario, shrunk, shown);
        Files.Save(smallest, path, shown.Run);
        return shown;
    }
}
