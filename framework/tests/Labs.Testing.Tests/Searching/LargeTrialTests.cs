using Labs.Simulation;
using NUnit.Framework;
using static Labs.Testing.Tests.Searching.CounterSearch;

namespace Labs.Testing.Tests.Searching;

/// <summary>Checks the steps that make a trial large, and those that choose its ending.</summary>
public sealed class LargeTrialTests
{
    private const string Say = "say \"a\" and \"b\"";

    [TestCase("told 1, told 2, told 3, the count is 3", "add", "repeat the last step 2 times, with the same texts")]
    [TestCase("a b, a#1 b, a#2 b, the count is 0", Say, "repeat the last step 2 times, with new values")]
    [TestCase("a b, a#1 b#1, the count is 0", Say, "repeat the last step 1 times, with new keys and values")]
    [TestCase("told 1, a b, told 2, a b, the count is 2", "add", Say, "repeat the last 2 steps 1 times, with the same texts")]
    [TestCase("told 1, a... b, a b, the count is 1", "in the next step, the first text has 4 letters", "add", Say, Say)]
    [TestCase("a.. ..b, the count is 0", "in the next step, each text has 3 letters", Say)]
    [TestCase("the grace is 4 s, the count is 0", "wait 1 ms", "repeat the last step 10 times, with the same texts", "tell the grace")]
    [TestCase("quiet, told 1, the count is 1", "crash server/0 forever", "at the end, no new operation begins")]
    [TestCase("server/0 must stay away, and the others must work, without, told nothing, the count is 0", "at the end, these nodes stay down: server/0")]
    [TestCase("told 1, it took 2 s, the count is 1", "at the end, messages from and to server/0 keep taking 9 s")]
    [TestCase("the count is 0, healthy, told 1", "at the very end, the limits without faults must hold again")]
    public void Each_step_does_what_it_says(string expected, params string[] steps)
    {
        var told = Run(Plan(steps), isWide: true).Trace.Where(happened => happened.Kind is "log" or "story" && happened.Text != "all faults end");

        Assert.That(string.Join(", ", told.Select(happened => happened.Text)), Is.EqualTo(expected));
    }

    [Test]
    public void Messages_are_lost_in_a_row()
    {
        var run = Run(
            Plan(
                "wait 150 ms",
                "at the 1st Knock from client/0 to server/0: lose it, and the next 200 messages on its link",
                "wait until these messages are lost",
                "wait 1 s"),
            isWide: true);

        Assert.That(run.Trace.Count(happened => happened.Kind == "lost"), Is.EqualTo(201));
        Assert.That(run.Calls, Is.InRange(210, 215));
    }

    [Test]
    public void A_plan_brings_its_own_time([Values] bool areClocksStopped)
    {
        var plan = Plan("let 7200 s pass, in which these nodes sleep: server/0, client/0", "add");

        var run = Run(plan, areClocksStopped: areClocksStopped, isWide: true);

        Assert.That((run.Failure, run.Inconclusive), Is.EqualTo(((Failure?)null, (string?)null)));
        Assert.That(run.Trace.Select(happened => happened.Text), Does.Contain("told 1"));
        Assert.That(run.VirtualTime.TotalSeconds, areClocksStopped ? Is.LessThan(1) : Is.GreaterThan(7200));
    }

    [Test]
    [Category("Long")]
    public void A_large_trial_with_much_work_reaches_its_ending()
    {
        // The repetitions give the plan enough virtual time for its long wait.
        const string Repeat = "repeat the last step 3000 times, with the same texts";
        string[] steps = ["wait 1 ms", Repeat, Repeat, Repeat, "wait 9000 s", "add"];

        var run = Run(Plan(steps), isWide: true);

        Assert.That((run.Failure, run.Inconclusive, run.Search!.EarlyEnd), Is.EqualTo(((Failure?)null, (string?)null, EarlyEnd.None)));
        Assert.That(run.Trace.Select(happened => happened.Text), Does.Contain("told 1"));
    }

    [Test]
    public void The_cap_does_not_hide_a_timeout_behind_a_loop_that_lets_time_pass()
    {
        const string Repeat = "repeat the last step 3000 times, with the same texts";

        var plan = Plan("wait 1 ms", Repeat, Repeat, Repeat, Repeat, Repeat, "look in vain", "wait 9000 s");

        var run = Run(plan, isWide: true, isTraced: false);

        Assert.That(run.Failure?.Reason, Does.StartWith("timed out after 6001 s"));
        Assert.That(run.Events, Is.GreaterThan(250_000));
    }

    [Test]
    public void A_large_trial_that_waits_in_vain_fails_after_little_work()
    {
        var run = Run(
            Plan("crash client/0 forever", "repeat the last step 3000 times, with the same texts", "look in vain", "wait 2000 s"),
            isWide: true);

        Assert.That(run.Failure?.Reason, Does.StartWith("timed out after 1201 s"));
        Assert.That(run.Events, Is.LessThan(1000));
    }

    [Test]
    public void A_sleep_of_all_nodes_does_not_make_a_trial_large_even_if_one_restarts()
    {
        var run = Run(Plan("crash client/0 for 1 s", "let 7200 s pass, in which these nodes sleep: server/0, client/0"), isWide: true);

        Assert.That((run.Search!.IsLarge, run.Calls), Is.EqualTo((false, 1)));
    }

    [TestCase("server/0, client/0", 0)]
    [TestCase("client/0", 100)]
    public void Stopped_clocks_can_run_for_a_while(string nodes, int lost)
    {
        var run = Run(Plan($"the clocks of {nodes} run for 10 s, and they reach only each other"), areClocksStopped: true, isWide: true);

        Assert.That((run.Calls, run.Trace.Count(happened => happened.Kind == "lost")), Is.EqualTo((100, lost)));
    }

    [Test]
    [Category("Long")]
    public void The_recorded_steps_repeat_a_large_run([Values] bool areClocksStopped)
    {
        var kinds = new HashSet<string>();
        for (ulong seed = 0; seed < 40; seed++)
        {
            var drawn = Run(Schedule.Everything, seed, areClocksStopped: areClocksStopped, isWide: true);
            var attempt = new Attempt(seed, 1, new Schedule([.. drawn.Deviations.Select(deviation => deviation.Key)]));
            var read = PlanFile.Read(new PlanFile("toy", "Search_it", attempt).Write()).Attempt;
            kinds.UnionWith(PlanStep.In(read.Schedule.Keys!).Select(step => string.Join(' ', step.Action.Split(' ').Take(2))));

            var repeated = Run(read.Schedule, seed, areClocksStopped: areClocksStopped, isWide: true);

            Assert.That((repeated.TraceHash, repeated.Inconclusive), Is.EqualTo((drawn.TraceHash, (string?)null)), $"seed {seed}");
        }

        Assert.That(kinds, Is.SupersetOf(["repeat the", "lose it,", "at the"]));
    }

    [Test]
    public void Each_order_of_magnitude_is_drawn()
    {
        var dice = new Dice(new Random(1));

        var numbers = Enumerable.Range(0, 3000).Select(_ => dice.Magnitude(1, 999)).ToList();

        Assert.That(numbers, Is.All.InRange(1, 999));
        Assert.That(numbers.CountBy(number => $"{number}".Length).Select(digits => digits.Value), Has.Exactly(3).InRange(800, 1200));
    }
}
