using Labs.Grader.Grading;
using Labs.Reporting;
using Labs.Simulation;

namespace Labs.Grader.Tests;

/// <summary>Tests what a grade says about wrong states in scenarios that passed.</summary>
public sealed class AdviceTests
{
    private const string WentBack = "server 1 went back from term 4 to term 3; see labs/toy/README.md#terms";
    private const string WentBackFurther = "server 2 went back from term 9 to term 0; see labs/toy/README.md#terms";
    private const string VotedTwice = "server 0 voted twice in term 2; see labs/toy/README.md#votes";

    [Test]
    public void Scenarios_with_the_same_wrong_state_share_a_line()
    {
        Assert.That(LinesOf(Passed(WentBack), Passed(VotedTwice), Passed(WentBackFurther)), Is.EqualTo((string[])
        [
            $"Advice (no points lost): your probe shows that {WentBack} (also in 1 other scenario)",
            "  run      replay Terms_rise 0",
            $"Advice (no points lost): your probe shows that {VotedTwice}",
            "  run      replay Terms_rise 0",
        ]));
    }

    [Test]
    public void A_broken_rule_is_stated_once_with_the_command_that_shows_its_run()
    {
        var late = Passed("") with
        {
            AdvisedState = null,
            AdvisedRule = new() { Text = "no answer", See = "labs/toy/FAILURES.md#slow", Rule = "soon", Trial = 7 },
        };

        Assert.That(LinesOf(late, late), Is.EqualTo((string[])
        [
            "Advice (no points lost): no answer",
            "  rule     soon: The sentence of soon.",
            "  read     labs/toy/FAILURES.md#slow",
            "  run      replay Terms_rise 7",
        ]));
    }

    [Test]
    public void A_wrong_state_that_explains_a_failure_is_not_repeated()
    {
        var failed = Failed($"{WentBackFurther}. After that: term 1 has two leaders; see labs/toy/README.md#two-leaders");

        Assert.That(LinesOf(Passed(WentBack), failed), Is.Empty);
        Assert.That(LinesOf(Passed(VotedTwice), failed), Has.Exactly(2).Items);
    }

    [Test]
    public void A_probe_that_explains_a_failure_by_its_exception_is_not_reported_again()
    {
        const string Broken = "the probe of toy/1 can't be read: ArgumentOutOfRangeException: no such index";

        Assert.That(LinesOf(Passed(Broken), Failed($"{Broken}. After that: {VotedTwice}")), Is.Empty);
    }

    private static string[] LinesOf(params TestResult[] tests) =>
        [.. Advice.Lines(ResultOf(tests), rule => $"The sentence of {rule}.", (test, trial) => $"replay {test.Name} {trial}")];

    private static LabResult ResultOf(TestResult[] tests) => new()
    {
        Lab = "toy",
        Submission = "theirs",
        SubmissionHash = "",
        BaseSeed = 1,
        Tests = tests,
        WallTime = TimeSpan.Zero,
        Framework = "",
        SuiteHash = "",
    };

    private static TestResult Passed(string advice) => new()
    {
        Name = "Terms_rise",
        Part = "A",
        Points = 1,
        Score = 1,
        Verdict = TestVerdict.Passed,
        Passed = 1,
        Failed = 0,
        Inconclusive = 0,
        Failures = [],
        Advice = advice,
        AdvisedState = new CheckFinding { Text = Violation.Read(advice).Text, See = Violation.Read(advice).See },
        VirtualTime = TimeSpan.Zero,
        Rpcs = 0,
        Events = 0,
    };

    private static TestResult Failed(string reason) => Passed("") with
    {
        Score = 0,
        Verdict = TestVerdict.Failed,
        Passed = 0,
        Failed = 1,
        Failures = [new TrialFailure { Trial = 0, Seed = 1, Kind = "safety", Reason = reason, Replay = "" }],
        Advice = null,
    };
}
