using Labs.Simulation;
using NUnit.Framework;
using static Labs.Testing.Tests.Searching.CounterSearch;

namespace Labs.Testing.Tests.Searching;

public sealed class PlanSearchTests
{
    private const string AtAdd = "at the 1st Add from client/0 to server/0: ";
    private const string AtReply = "at the 1st reply to Add from server/0 to client/0: ";

    [TestCase("told 1, the count is 1", "add")]
    [TestCase("told nothing, the count is 0", "add", AtAdd + "lose it")]
    [TestCase("told nothing, the count is 1", "add", AtReply + "lose it")]
    [TestCase("told 1, the count is 2", "add", AtAdd + "duplicate it and hold the copy for 5 s")]
    [TestCase("told 1, told 2, the count is 2", "add", AtAdd + "hold it forever", "add")]
    [TestCase("told 2, told 1, the count is 2", "add", AtReply + "hold it for 1 s", "add")]
    [TestCase("told 1, the count is 2", "add", "deliver the 1st Add from client/0 to server/0 of step 1")]
    [TestCase("told 1, there is no such message, the count is 1", "add", "deliver the 2nd Add from client/0 to server/0 of step 1")]
    [TestCase("told nothing, the count is 1", "add", "after the 1st save of server/0: crash server/0 for a moment", "wait 1 s")]
    [TestCase("told 1, the count is 1", "add", AtAdd + "crash server/0 for a moment")]
    [TestCase("told nothing, told 1, the count is 1", "crash server/0 for 1 s", "add", "wait 1 s", "add")]
    [TestCase("told nothing, told 1, the count is 1", "cut off server/0 forever", "add", "wait 1 s", "recover server/0", "add")]
    [TestCase("told nothing, the count is 0", "cut off server/0 for 1 s", "cut off client/0 for 3 s", "wait 2 s", "add", "wait 0.5 s")]
    [TestCase("told 1, the count is 1", "pause server/0 forever", "add", "wait 1 s")]
    [TestCase("told 1, told 2, the count is 2", "wait 1 ms", AtAdd + "lose it", "add", "add")]
    [TestCase("told nothing, the count is 1", "add", "at the 1st reply to request from server/0 to client/0: lose it")]
    [TestCase("told 1, the count is 1", "add", "deliver the held messages among server/0, server/0")]
    public void Each_step_does_what_it_says(string expected, params string[] steps)
    {
        Assert.That(Said(Run(Plan(steps))), Is.EqualTo(expected));
    }

    [TestCase(AtAdd + "lose it")]
    [TestCase(AtAdd + "duplicate it and hold the copy for a moment")]
    [TestCase(AtAdd + "crash server/0 forever")]
    [TestCase("deliver the 1st Add from client/0 to server/0 of step 1")]
    public void A_fault_outside_the_model_does_not_happen(string fault)
    {
        Assert.That(Said(Run(Plan("add", fault), harms: Harm.Pause)), Is.EqualTo("told 1, the count is 1"));
    }

    [Test]
    public void A_run_lists_each_step_with_its_role()
    {
        var run = Run(Plan("add", AtAdd + "lose it", "crash server/0 for 1 s", "wait 2 s"));

        Assert.That(
            run.Deviations.Select(deviation => deviation.Role).OfType<StepRole>(),
            Is.EqualTo([StepRole.Input, StepRole.Loss, StepRole.Crash, StepRole.Passive]));
    }

    [Test]
    public void A_stopped_clock_moves_only_by_a_timeout()
    {
        var run = Run(Plan("wait 5 s", "time out client/0", "wait 5 s", "time out client/0"), areClocksStopped: true);

        Assert.That(run.Calls, Is.EqualTo(2));
    }

    [Test]
    public void A_node_that_sleeps_gets_each_of_its_timers_once()
    {
        var run = Run(Plan("client/0 sleeps for 120 minutes", "server/0 sleeps for 2 minutes"), areClocksStopped: true);

        Assert.That(run.Calls, Is.EqualTo(1));
    }

    [Test]
    public void A_plan_that_waits_beyond_the_limit_of_a_run_does_not_fail_the_solution()
    {
        Assert.That(Run(Plan("wait 9000 s", "add"), areClocksStopped: true).Failure, Is.Null);
    }

    [Test]
    public void The_recorded_steps_repeat_a_drawn_run([Values] bool areClocksStopped)
    {
        for (ulong seed = 0; seed < 40; seed++)
        {
            var drawn = Run(null, seed, areClocksStopped: areClocksStopped);
            var recorded = Run(Schedule.Everything, seed, areClocksStopped: areClocksStopped);
            var attempt = new Attempt(seed, 1, new Schedule([.. recorded.Deviations.Select(deviation => deviation.Key)]));
            var read = PlanFile.Read(new PlanFile("toy", "Search_it", attempt).Write()).Attempt;
            var repeated = Run(read.Schedule, seed, areClocksStopped: areClocksStopped);

            Assert.That((recorded.TraceHash, repeated.TraceHash), Is.EqualTo((drawn.TraceHash, drawn.TraceHash)), $"seed {seed}");
            Assert.That((repeated.Inconclusive, repeated.UnusedKeys.Count), Is.EqualTo(((string?)null, 0)), $"seed {seed}");
        }
    }

    [Test]
    public void A_failing_plan_shrinks_to_the_steps_that_it_needs()
    {
        ulong seed = Enumerable.Range(0, 200).Select(i => (ulong)i).First(one => Run(null, one, checksCount: true).Failure is not null);
        var shrinker = new Shrinker(attempts => attempts.Select(attempt =>
            new TrialResult(attempt.Seed, Verdict.Failed, Run(attempt.Schedule, attempt.Seed, checksCount: true))));

        shrinker.Run(seed, servers: 1);

        Assert.That(PlanStep.In(shrinker.Original!.Keys), Has.Count.GreaterThan(30));
        Assert.That(shrinker.Best.Keys, Has.Count.EqualTo(2));
        Assert.That(shrinker.Best.Keys[0], Is.EqualTo("step 1 add"));
        Assert.That(shrinker.Best.Keys[1], Does.StartWith($"step 2 {AtAdd}duplicate it"));
    }

    [Test]
    public void A_run_lists_the_faults_that_can_follow_its_last_one()
    {
        string[] afterTheRequest =
        [
            "after the 1st save of server/0: crash server/0 for a moment",
            "after the 1st reply of server/0: crash server/0 for a moment",
            AtReply + "lose it",
        ];

        Assert.That(Choices(), Is.EqualTo(["start: one addition"]));
        Assert.That(
            Choices("start: one addition"),
            Is.EqualTo(["after the 1st request of client/0: crash client/0 for a moment", AtAdd + "lose it", .. afterTheRequest]));
        Assert.That(Choices("start: one addition", afterTheRequest[1]), Is.EqualTo(afterTheRequest[2..]));

        static IReadOnlyList<string> Choices(params string[] steps) =>
            Run(Plan(steps) with { ListsChoices = true }, harms: Harm.Crash | Harm.Lose).Search!.Choices;
    }

    [Test]
    public void Only_the_first_of_equal_heartbeats_is_listed()
    {
        var run = Run(Plan("wait 2 s") with { ListsChoices = true }, harms: Harm.Lose);

        Assert.That(run.Search!.Choices, Has.Count.EqualTo(2).And.All.StartWith("at the 1st "));
    }

    [Test]
    public void A_run_says_which_situations_it_has_reached()
    {
        Assert.That(
            Run(Plan("crash server/0 for 1 s")).Search!.Situations,
            Is.EqualTo(new Dictionary<string, bool> { ["the server is down"] = true, ["pigs fly"] = false }));
    }

    [TestCase("dance", "'dance' is not a step of this search; write one of these:\n  wait TIME\n  crash NODE DURATION\n")]
    [TestCase("wait a while", "'a while' doesn't fit into 'wait TIME'; write a time such as 250 ms or 1.5 s")]
    [TestCase("crash server/7 forever", "'server/7' doesn't fit into 'crash NODE DURATION'; did you mean 'server/0'? If not, write one of server/0, client/0")]
    [TestCase("separate server/0, node 0 from client/0 forever", "'server/0, node 0' doesn't fit into 'separate NODE, ... from NODE, ... DURATION'; did you mean 'server/0'?")]
    [TestCase("cut the lnk from server/0 to client/0 forever", "'cut the lnk from server/0 to client/0 forever' is not a step of this search; did you mean 'cut the link from NODE to NODE DURATION'?")]
    [TestCase("at the 1st Add from client 0 to server/0: lose it", "there is no node 'client 0'; did you mean 'client/0'?")]
    [TestCase("crash server/0 for good", "'for good' doesn't fit into 'crash NODE DURATION'; write 'for a moment', 'for 250 ms' or 'forever'")]
    [TestCase("at the first Add: lose it", "write a point, a colon and a step; a point is 'the 2nd save of NODE'")]
    [TestCase("after the 1st save of disk/0: add", "there is no node 'disk/0'; did you mean 'server/0'? If not, write one of server/0, client/0")]
    public void A_wrong_step_is_named_before_any_step_runs(string step, string message)
    {
        var run = Run(Plan("add", step));

        Assert.That((run.Search?.WrongStep, run.Calls), Is.EqualTo((2, 0)));
        Assert.That(run.Inconclusive, Does.StartWith(message));
    }

    [TestCase("at the 1st Knok from client/0 to server/0: lose it", "no node handles a request named 'Knok'; did you mean 'Knock'?")]
    [TestCase("deliver the 1st Ad from client/0 to server/0 of step 1", "no node handles a request named 'Ad'; did you mean 'Add'?")]
    [TestCase("after the 1st safe of server/0: crash server/0 forever", "there is no effect named 'safe'; did you mean 'save'?")]
    public void A_misspelled_message_or_effect_does_not_pass(string step, string message)
    {
        var run = Run(Plan("add", step));

        Assert.That(run.Search?.WrongStep, Is.EqualTo(2));
        Assert.That(run.Inconclusive, Does.StartWith(message));
    }

    [TestCase("at the 1st reply to Plus from server/0 to client/0: lose it", "told nothing, the count is 1")]
    [TestCase("deliver the 1st Plus from client/0 to server/0 of step 1", "told 1, the count is 2")]
    [TestCase("at the 1st Knock from client/0 to server/0: lose it", "told 1, the count is 1")]
    public void A_hidden_plan_takes_an_unknown_type_for_any_request(string step, string expected)
    {
        var run = Run(new PlanFile("toy", "Search", new Attempt(1, 1, Plan("add", step))).ForAnySolution().Attempt.Schedule);
        var recorded = Run(new Schedule([.. run.Deviations.Select(deviation => deviation.Key)]));

        Assert.That(Said(run), Is.EqualTo(expected));
        Assert.That((recorded.Inconclusive, recorded.TraceHash), Is.EqualTo(((string?)null, run.TraceHash)));
    }

    [TestCase("after the repair, nothing happens: really", null, "after the repair, nothing happens: really")]
    [TestCase("after the 2nd save of raft/1: crash raft/1 forever", "the 2nd save of raft/1", "crash raft/1 forever")]
    [TestCase("at the 1st Put from a/0 to b/0: a/0 gets \"x: y\"", "the 1st Put from a/0 to b/0", "a/0 gets \"x: y\"")]
    public void A_step_knows_its_point(string text, string? point, string action)
    {
        var step = new PlanStep(1, text);

        Assert.That((step.Point, step.Action), Is.EqualTo((point, action)));
    }

    private static string Said(RunResult run) => run.Failure?.Reason ?? run.Inconclusive ?? string.Join(", ", run.Trace
        .Where(happened => happened.Kind is "log" or "story" && happened.Text != "all faults end").Select(happened => happened.Text));
}
