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

    [TestCase("ppp", TestVerdict.Passed)]
    [TestCase("ppf", TestVerdict.Failed)]
    [TestCase("ppl", TestVerdict.Inconclusive)]
    [TestCase("", TestVerdict.Inconclusive)]
    public void Only_a_scenario_that_has_passed_gives_points(string trials, TestVerdict verdict)
    {
        var test = Combine(trials);

        Assert.That((test.Verdict, test.Score), Is.EqualTo((verdict, verdict == TestVerdict.Passed ? Staged.Points : 0)));
    }

    [Test]
    public void The_trials_that_cost_the_points_are_listed_first()
    {
        var test = Combine("plxfpp");

        Assert.That((test.Passed, test.Failed, test.Inconclusive), Is.EqualTo((3, 1, 2)));
        Assert.That(test.Failures.Select(failure => failure.Trial), Is.EqualTo([3, 2, 1]));
    }

    private static TestResult Combine(string trials) =>
        Scoring.Combine(Staged, [.. trials.Select(Trial).Index()], new ReplayLine("toy", null, []));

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
