using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that the scenarios which can still get points have the shared time first.</summary>
public sealed class TrialOrderTests
{
    private static readonly BuiltSuite Echo = new LabCatalog(LabsProcess.Root).Open("echo");

    [Test]
    public void A_lost_scenario_goes_on_after_the_others_and_is_repeated_after_them()
    {
        using var submission = EchoSubmission.Saying("return $\"{node.Id}\" == \"0\" ? \"no\" : text;");

        Assert.That(PartsInOrder(submission, Echo.Suite.Scenarios), Is.EqualTo("ABBBAA" + "BA"));
    }

    [Test]
    public void A_scenario_without_points_runs_last()
    {
        using var submission = EchoSubmission.Saying("return text;");
        var files = Echo.Files with { Lab = Path.Combine(submission.Folder, "lab.json") };
        File.WriteAllText(files.Lab, File.ReadAllText(Echo.Files.Lab).Replace("\"points\": 3", "\"points\": 0", StringComparison.Ordinal));

        Assert.That(PartsInOrder(submission, BuiltSuite.Load(files).Scenarios), Is.EqualTo("BBBAAA" + "BA"));
    }

    [Test]
    public void Once_a_second_run_has_lost_a_scenario_its_other_second_runs_wait()
    {
        string[] scenarios = ["hangs", "hangs", "hangs", "hangs", "slow", "slow"];
        TrialOrder[] orders = [.. scenarios.Select((scenario, trial) => new TrialOrder(scenario, trial, 0))];
        var hung = TrialResult.WithoutRun(0, new Failure(FailureKind.Hang, "no end", TimeSpan.Zero));
        var passed = hung with { Verdict = Verdict.Passed, Run = hung.Run with { Failure = null } };
        var queue = new TrialQueue(new WorkerJob(Echo.Files, []), orders, (_, _) => { })
        {
            CanGetPoints = (_, finished) => finished.Failed == 0,
        };
        List<int> retried = [];

        do
        {
            while (queue.Next(worker: null) is { } index) queue.Finish(index, hung, worker: null);
            queue.RetryEnded((order, _) =>
            {
                retried.Add(order.Trial);
                return order.Scenario == "slow" ? passed : hung;
            });
        }
        while (queue.ResumeHeldBack());

        Assert.That(retried, Is.EqualTo([0, 4, 5, 1, 2]));
        Assert.That(queue.Results.Select(result => result is not null), Is.EqualTo([true, true, true, false, true, true]));
    }

    // Returns the part of each trial and repetition, in the order in which they end.
    private static string PartsInOrder(EchoSubmission submission, IReadOnlyList<Scenario> scenarios)
    {
        var files = new SubmissionLocator(new LabCatalog(LabsProcess.Root), Echo.Suite.Lab).Read(submission.PathOf("")).Files;
        var request = new GradeRequest
        {
            Suite = Echo,
            Scenarios = scenarios,
            Submission = LoadedSubmission.Compile(Echo, EchoSubmission.Name, files, below: []),
            BaseSeed = 1,
            Trials = 3,
            Jobs = 1,
            Limits = WorkerLimits.Default,
        };
        List<string> parts = [];
        using var run = new GradingRun(request, (scenario, _) => parts.Add(scenario.Part));
        run.Run(CancellationToken.None);
        return string.Concat(parts);
    }
}
