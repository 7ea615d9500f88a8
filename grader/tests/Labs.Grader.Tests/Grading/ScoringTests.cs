using Labs.Grader.Grading;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;
using Labs.Toy.Tests;

namespace Labs.Grader.Tests;

/// <summary>Checks how a verdict becomes points. Each letter is a trial: passed, failed, at a limit, or with an exception.</summary>
public sealed class ScoringTests
{
    private static readonly Scenario Staged = Suite
        .Load(typeof(ToyCluster).Assembly, Path.Combine(Releases.Root, "framework/tests/Labs.BadSubjects/toy", Lab.FileName))
        .Scenarios.First(scenario => scenario is { Points: > 0, IsSearch: false });

    [TestCase("ppp", nameof(TestVerdict.Passed))]
    [TestCase("ppf", nameof(TestVerdict.Failed))]
    [TestCase("ppl", nameof(TestVerdict.Inconclusive))]
    [TestCase("", nameof(TestVerdict.Inconclusive))]
    public void Only_a_scenario_that_has_passed_gives_points(string trials, string name)
    {
        var (test, verdict) = (Combine(trials), Enum.Parse<TestVerdict>(name));

        Assert.That((test.Verdict, test.Score), Is.EqualTo((verdict, verdict == TestVerdict.Passed ? Staged.Points : 0)));
    }

    [Test]
    public void The_trials_that_cost_the_points_are_listed_first()
    {
        var test = Combine("plxfpp");

        Assert.That((test.Passed, test.Failed, test.Inconclusive), Is.EqualTo((3, 1, 2)));
        Assert.That(test.Failures.Select(failure => failure.Trial), Is.EqualTo([3, 2, 1]));
    }

    [Test]
    public void The_totals_leave_out_the_trials_that_another_run_would_not_repeat()
    {
        var run = Trial('p').Run with { VirtualTime = TimeSpan.FromSeconds(2), Calls = 3, Events = 5 };
        var passed = new TrialResult(1, Verdict.Passed, run);
        var hung = new TrialResult(1, Verdict.Failed, run with { Failure = new(FailureKind.Hang, "", TimeSpan.Zero) });
        var changing = new TrialResult(1, Verdict.Failed, run with { Failure = new(FailureKind.Nondeterministic, "", TimeSpan.Zero) });
        var slow = new TrialResult(1, Verdict.Inconclusive, run with { Search = new() { EarlyEnd = EarlyEnd.HostLimit } });

        var test = Combine([passed, hung, changing, slow, passed]);

        Assert.That((test.VirtualTime.TotalSeconds, test.Rpcs, test.Events), Is.EqualTo((4, 6, 10)));
        Assert.That(test.Failures.Select(failure => failure.TraceHash), Is.All.Null);
        Assert.That(test.Failures.Select(failure => failure.At?.TotalSeconds), Is.EqualTo(new double?[] { null, 0, 2 }));
    }

    [Test]
    public void A_trial_that_has_not_passed_is_listed_with_its_kind_and_its_reason()
    {
        var failure = new Failure(FailureKind.Exception, "it threw", TimeSpan.Zero, "   at Toy.Ask() in Toy.cs:line 7");
        var stopped = new TrialResult(1, Verdict.Inconclusive, Trial('p').Run with { Inconclusive = "it stopped", TraceHash = 9 });

        var listed = Combine([TrialResult.WithoutRun(1, failure), stopped]).Failures;

        Assert.That((listed[0].Kind, listed[0].Reason, listed[0].Text), Is.EqualTo(("exception", "it threw", "it threw")));
        Assert.That((listed[0].Place?.Line, listed[0].Details), Is.EqualTo((7, failure.Details)));
        Assert.That((listed[1].Kind, listed[1].Reason, listed[1].Text), Is.EqualTo(("inconclusive", "it stopped", "it stopped")));
        Assert.That(listed[1].TraceHash, Is.EqualTo(9));
    }

    [Test]
    public void Advice_is_reported_and_costs_no_points()
    {
        var state = new Explanation("a wrong state", TimeSpan.Zero);
        var advised = new TrialResult(1, Verdict.Passed, Trial('p').Run with { Advice = new("too slow"), Explanation = state });

        var test = Combine([Trial('p'), advised]);

        Assert.That(test.Score, Is.EqualTo(Staged.Points));
        Assert.That((test.AdvisedRule?.Text, test.AdvisedRule?.Trial), Is.EqualTo(("too slow", 1)));
        Assert.That((test.Advice, test.AdvisedState?.Text), Is.EqualTo(("a wrong state", "a wrong state")));
        Assert.That(Combine("p").Advice, Is.Null);
    }

    private static TestResult Combine(string trials) => Combine([.. trials.Select(Trial)]);

    private static TestResult Combine(TrialResult[] trials) =>
        Scoring.Combine(Staged, [.. trials.Index()], new SuggestedCommands("toy", null, []));

    private static TrialResult Trial(char letter)
    {
        var run = new RunResult(null, null, TimeSpan.Zero, 0, 0, 0, 0, [], []);
        return letter switch
        {
            'p' => new TrialResult(1, Verdict.Passed, run),
            'f' => TrialResult.WithoutRun(1, new Failure(FailureKind.Safety, "it is wrong", TimeSpan.Zero)),
            'l' => new TrialResult(1, Verdict.Inconclusive, run) { UncheckedCause = UncheckedCause.Limit },
            _ => new TrialResult(1, Verdict.Inconclusive, run) { UncheckedCause = UncheckedCause.SuiteException },
        };
    }
}
