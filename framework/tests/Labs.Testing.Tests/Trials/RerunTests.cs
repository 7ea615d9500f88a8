using Labs.Framework;
using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Trials;

/// <summary>Checks when a trial runs again, with or without its probe, and which of the runs becomes its result.</summary>
/// <remarks>The other reruns of a trial are checked by <see cref="EndlessLoopTests"/>, <see cref="SuiteExceptionTests"/> and
/// <see cref="SlowCodeTests.A_saved_plan_passes_only_at_its_full_size"/>.</remarks>
public sealed class RerunTests
{
    private const string Probed = "probed";
    private const string Unprobed = "unprobed";

    private static readonly Subject Toy = Submissions.Load(Submissions.Toy());

    [Test]
    public void A_trial_that_passes_runs_once()
    {
        var ticker = new Ticker();

        var result = ticker.Run(Probing.AfterFailure);

        Assert.That(result.Verdict, Is.EqualTo(Verdict.Passed));
        Assert.That(ticker.Runs, Is.EqualTo([Unprobed]));
    }

    [Test]
    public void A_failed_trial_runs_again_to_find_the_first_wrong_state()
    {
        var ticker = new Ticker { Fails = true, HasWrongState = true };

        var result = ticker.Run(Probing.AfterFailure);

        Assert.That(result.Run.Failure?.Reason, Does.Contain("the state is wrong").And.Contain("the answer is wrong"));
        Assert.That(ticker.Runs, Is.EqualTo([Unprobed, Probed]));
    }

    [Test]
    public void A_caller_can_put_off_the_probed_run()
    {
        var ticker = new Ticker { Fails = true, HasWrongState = true };

        var failed = ticker.Run(Probing.Never);
        var probed = TrialRunner.ProbeFailure(ticker.Scenario, Toy, failed, new TrialOptions());

        Assert.That(failed.Run.Explanation, Is.Null);
        Assert.That(probed.Run.Failure?.Reason, Does.Contain("the state is wrong"));
        Assert.That(ticker.Runs, Is.EqualTo([Unprobed, Probed]));
    }

    [Test]
    public void A_probe_that_changes_the_run_explains_nothing()
    {
        var ticker = new Ticker { Fails = true, HasWrongState = true, HasProbeWithSideEffect = true };

        var result = ticker.Run(Probing.AfterFailure);

        Assert.That(result.Run.Failure?.Reason, Does.Contain("the answer is wrong").And.Not.Contain("the state is wrong"));
        Assert.That(ticker.Runs, Is.EqualTo([Unprobed, Probed]));
    }

    [Test]
    public void An_unprobed_run_confirms_the_load_cutoff_of_a_probed_one()
    {
        var ticker = new Ticker { IsSlow = true };

        var result = ticker.Run(Probing.Always);

        Assert.That(LoadCutoffOf(result), Is.Not.Null);
        Assert.That(ticker.Runs, Is.EqualTo([Probed, Unprobed]));
    }

    [Test]
    public void A_probed_run_is_repeated_if_its_probe_has_moved_the_load_cutoff([Values] bool isSlow)
    {
        var unprobed = new Ticker { IsSlow = isSlow }.Run(Probing.Never);
        var ticker = new Ticker { IsSlow = isSlow, HasCostlyProbe = true };

        var probed = ticker.Run(Probing.Always);

        Assert.That(LoadCutoffOf(probed), Is.EqualTo(LoadCutoffOf(unprobed)));
        Assert.That(ticker.Runs, Is.EqualTo([Probed, Unprobed, Probed]));
    }

    [Test]
    public void The_reruns_of_a_failure_take_over_its_load_cutoff([Values] bool isSlow)
    {
        var unprobed = new Ticker { IsSlow = isSlow }.Run(Probing.Never);
        var ticker = new Ticker { IsSlow = isSlow, HasCostlyProbe = true, Fails = true };

        var probed = ticker.Run(Probing.AfterFailure);
        var traced = Replays.Traced(ticker.Scenario, Toy, probed);

        Assert.That(new[] { LoadCutoffOf(probed), LoadCutoffOf(traced) }, Is.All.EqualTo(LoadCutoffOf(unprobed)));
        Assert.That(ticker.Runs, Is.EqualTo([Unprobed, Probed, Probed]));
    }

    private static long? LoadCutoffOf(TrialResult result) => result.Run.Search?.SlowSince;

    /// <summary>A scenario that lists its own runs. Its one server wakes up every millisecond.</summary>
    private sealed class Ticker
    {
        public List<string> Runs { get; } = [];

        public bool Fails { get; init; }

        public bool HasWrongState { get; init; }

        public bool HasProbeWithSideEffect { get; init; }

        /// <summary>Whether the server's own steps reach the load cutoff.</summary>
        public bool IsSlow { get; init; }

        /// <summary>Whether the probe takes so many steps that they soon reach the load cutoff.</summary>
        public bool HasCostlyProbe { get; init; }

        public Scenario Scenario => Scenario.From(
            method: null, new ScenarioAttribute { Part = "A", Declared = RunAsync }, new LabScenario("Ticks", 1, 1, Tolerance.None));

        public TrialResult Run(Probing probing) => TrialRunner.Run(Scenario, Toy, seed: 1, new TrialOptions { Probing = probing });

        // Each use of the console counts as a hundred steps, which is much faster than taking them.
        private static void TakeSteps(long steps)
        {
            for (long taken = 0; taken < steps; taken += 100)
                _ = StudentConsole.Out;
        }

        private async Task RunAsync(Trial trial)
        {
            var world = trial.World;
            var period = 1.Milliseconds();
            Runs.Add(Unprobed);
            world.AddExplanation(_ => Probe());
            world.AddGroup("server", 1, (node, _) =>
            {
                node.Start(() => TickAsync(node));
                return node;
            });

            await new Waiting(new Empty(trial)).RunAsync();
            if (Fails)
                world.Fail(FailureKind.Safety, "the answer is wrong");

            async Task TickAsync(INode node)
            {
                while (true)
                {
                    await node.Delay(period);
                    if (IsSlow)
                        TakeSteps(WorkCap.GrowthStepsMax / 50);
                }
            }

            void Probe()
            {
                Runs[^1] = Probed;
                if (HasProbeWithSideEffect)
                    period = 2.Milliseconds();
                if (HasCostlyProbe)
                    TakeSteps(WorkCap.GrowthStepsMax / 20);
                if (HasWrongState)
                    throw new FailureException(FailureKind.Safety, "the state is wrong");
            }
        }
    }

    /// <summary>A search that has a load cutoff, and only waits for 100 ms.</summary>
    private sealed class Waiting : PlanSearch
    {
        public Waiting(Cluster cluster)
            : base(cluster) => Scale.Allow(Dimensions.Repetitions, percent: 0);

        protected override void Draw()
        {
        }

        protected override Task FinishAsync() => World.Tester.Delay(100.Milliseconds());
    }

    private sealed class Empty(Trial trial) : Cluster(trial);
}
