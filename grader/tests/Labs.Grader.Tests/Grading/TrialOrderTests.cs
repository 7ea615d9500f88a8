using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that the scenarios which can still get points have the shared time first.</summary>
public sealed class TrialOrderTests
{
    private static readonly BuiltSuite Echo = new LabCatalog(LabsProcess.Root).LoadSuite("echo");

    private static readonly TrialResult Passed =
        Failed(FailureKind.Hang) with { Verdict = Verdict.Passed, Run = Failed(FailureKind.Hang).Run with { Failure = null } };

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
    public void A_search_runs_after_the_staged_scenarios_but_keeps_its_place_in_the_result()
    {
        var catalog = new LabCatalog(LabsProcess.Root);
        var keeper = catalog.LoadSuite("keeper");
        var files = new SubmissionLocator(catalog, keeper.Suite.Lab).Read(Path.Combine(LabsProcess.Root, "solutions-private")).Files;
        var request = new GradeRequest
        {
            Suite = keeper,
            Scenarios = [.. keeper.Suite.Scenarios.OrderByDescending(scenario => scenario.IsSearch)],
            Submission = LoadedSubmission.Compile(keeper, "reference", files, below: []),
            BaseSeed = 1,
            Trials = 2,
            Jobs = 1,
            Limits = WorkerLimits.Default,
        };
        List<string> trace = [];
        using var run = new GradingRun(request, (scenario, _) => trace.Add(scenario.IsSearch ? "search" : "staged"));

        run.Run(CancellationToken.None);

        Assert.That(trace[..4], Is.EqualTo(["staged", "staged", "search", "search"]));
        Assert.That(run.Result.Tests[0].Name, Is.EqualTo("Search_in_crashes"));
    }

    [Test]
    public void A_scenario_with_a_tolerated_failure_waits_for_those_without_one()
    {
        string[] scenarios = ["late", "late", "late", "unlucky", "unlucky", "right", "right"];

        var runs = RunsOf(scenarios, tolerated: 1, (trial, _) => trial.Number <= 3 ? Failed(FailureKind.Liveness) : Passed);

        Assert.That(runs, Is.EqualTo([0, 3, 5, 6, 1, 4, 2]));
    }

    [Test]
    public void A_scenario_that_hangs_gets_one_try_before_the_others_and_is_abandoned_after_three_trials()
    {
        string[] scenarios = ["hangs", "hangs", "hangs", "hangs", "slow", "slow", "right"];

        var runs = RunsOf(scenarios, tolerated: 0, (trial, isRetry) => (trial.Scenario, isRetry) switch
        {
            ("right", _) or ("slow", true) => Passed,
            _ => Failed(FailureKind.Hang),
        });

        Assert.That(runs, Is.EqualTo([0, 4, 6, 0, 4, 5, 5, 1, 1, 2, 2]));
    }

    [TestCase(false, ExpectedResult = new[] { 0, 3, 1, 2 })]
    [TestCase(true, ExpectedResult = new[] { 0, 1, 2, 3 })]
    public int[] Workers_share_a_scenario_once_it_has_passed_a_trial_or_if_no_other_is_left(bool hasPassed)
    {
        var queue = new TrialQueue(new TrialTable(new WorkerJob(Echo.Files, []), RequestsOf(["first", "first", "first", "second"])));
        List<int> taken = [];

        while (queue.Take(worker: null) is { } index)
        {
            taken.Add(index);
            if (hasPassed && index == 0) queue.Finish(index, Passed, worker: null);
        }

        return [.. taken];
    }

    private static TrialRequest[] RequestsOf(string[] scenarios) =>
        [.. scenarios.Select((name, number) => new TrialRequest(name, number, 0))];

    private static TrialResult Failed(FailureKind kind) => TrialResult.WithoutRun(0, new Failure(kind, "no end", TimeSpan.Zero));

    // Empties a queue as one worker does, and returns the trial of each first run and retry.
    private static List<int> RunsOf(string[] scenarios, int tolerated, Func<TrialRequest, bool, TrialResult> resultOf)
    {
        var requests = RequestsOf(scenarios);
        var table = new TrialTable(new WorkerJob(Echo.Files, []), requests)
        {
            CanGetPoints = (_, finished) => finished.Failed <= tolerated,
        };
        var queue = new TrialQueue(table);
        List<int> runs = [];
        do
        {
            while (queue.Take(worker: null) is { } index) queue.Finish(index, Run(requests[index], isRetry: false), worker: null);
            queue.EndPass((trial, _) => Run(trial, isRetry: true));
        }
        while (queue.HasTrialsLeft);
        return runs;

        TrialResult Run(TrialRequest trial, bool isRetry)
        {
            runs.Add(trial.Number);
            return resultOf(trial, isRetry);
        }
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
