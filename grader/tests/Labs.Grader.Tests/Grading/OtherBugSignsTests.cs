using Labs.Grader.Grading;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

public sealed class OtherBugSignsTests
{
    private const string Crash = "crash echo/0 #1";
    private const string Faultless =
        "This run has none of the trial's faults, although the scenario's name or the message may mention them.";

    private const string Advice = "So this may be another bug. After you have fixed it, run the scenario again.";

    [Test]
    public void A_shrunk_run_without_the_faults_of_the_trial_gets_a_warning() => Assert.That(
        OtherBugSigns.WarningLinesFor(With(Crash), With("delay echo/0 #1", "order", "operation 1"), null, null),
        Is.EqualTo([Faultless, Advice, ""]));

    [Test]
    public void A_shrunk_run_that_is_stuck_at_another_line_gets_a_warning() => Assert.That(
        OtherBugSigns.WarningLinesFor(With(Crash), With(Crash), Through(10, 63), Through(10, 70)),
        Is.EqualTo(["The trial was stuck at another line, Paxos.cs:63: It waits.", Advice, ""]));

    [Test]
    public void A_shrunk_run_that_keeps_a_fault_and_the_line_gets_no_warning() =>
        Assert.That(OtherBugSigns.WarningLinesFor(With(Crash, "crash echo/1 #1"), With(Crash), Through(10, 63), Through(63, 70)), Is.Empty);

    [Test]
    public void A_trial_without_faults_has_none_to_lose() =>
        Assert.That(OtherBugSigns.WarningLinesFor(With("delay echo/0 #1"), With(), null, null), Is.Empty);

    private static FailingRun With(params string[] keys) => new(
        new Attempt(1, 3, new Schedule(keys)), TrialResult.WithoutRun(1, new Failure(FailureKind.Liveness, "late", TimeSpan.Zero, "")));

    private static Stall Through(params int[] lines)
    {
        var wait = TraceEvent.Of(TimeSpan.Zero, "paxos/0", EventKind.Waits, "");
        return new Stall(null, [.. lines.Select(line => new StallClue("It waits", wait) { Source = new SourceLine("Paxos.cs", line) })]);
    }
}
