namespace Labs.Simulation.Tests;

/// <summary>Checks which end a run keeps. No event runs in these tests.</summary>
public sealed class RunJudgeTests
{
    [TestCase("the end", "nothing", "the end")]
    [TestCase("the end", "a wrong answer", "a wrong answer")]
    [TestCase("the end", "a timeout", "a timeout")]
    [TestCase("the end", "a limit", "a limit")]
    [TestCase("the end", "advice", "the end")]
    [TestCase("the end", "an exception", "an exception")]
    [TestCase("a timeout", "nothing", "a timeout")]
    [TestCase("a timeout", "a wrong answer", "a wrong answer")]
    [TestCase("a timeout", "a budget", "a timeout")]
    [TestCase("a timeout", "a limit", "a timeout")]
    [TestCase("a timeout", "an exception", "an exception")]
    [TestCase("a budget", "a wrong answer", "a wrong answer")]
    [TestCase("advice", "a wrong answer", "a wrong answer")]
    [TestCase("the total", "a wrong answer", "a wrong answer")]
    [TestCase("the total", "nothing", "the total")]
    [TestCase("a limit", "a wrong answer", "a wrong answer")]
    [TestCase("a limit", "an exception", "an exception")]
    [TestCase("an exception", "a wrong answer", "a wrong answer")]
    [TestCase("an exception", "a timeout", "an exception")]
    [TestCase("an exception", "a missing class", "an exception")]
    [TestCase("a missing class", "a wrong answer", "a missing class")]
    [TestCase("a loop", "a wrong answer", "a loop")]
    public void A_final_check_replaces_only_an_end_that_could_hide_a_bug(string stop, string found, string expected)
    {
        var judge = NewJudge();
        judge.AddFinalCheck(() => Cause(judge, found));

        Cause(judge, stop);
        judge.RunFinalChecks();

        Assert.That(NameOf(judge.End), Is.EqualTo(expected));
    }

    [TestCase("a timeout", "a wrong answer", "a timeout")]
    [TestCase("a wrong answer", "the end", "a wrong answer")]
    [TestCase("a limit", "the end", "a limit")]
    [TestCase("a budget", "a loop", "a loop")]
    [TestCase("a limit", "a loop", "a loop")]
    [TestCase("a wrong answer", "a loop", "a wrong answer")]
    [TestCase("an exception", "a loop", "an exception")]
    public void The_first_end_stays_unless_an_endless_loop_may_have_caused_it(string first, string second, string expected)
    {
        var judge = NewJudge();

        Cause(judge, first);
        Cause(judge, second);

        Assert.That(NameOf(judge.End), Is.EqualTo(expected));
    }

    [TestCase(FailureKind.Safety, "right", true, true)]
    [TestCase(FailureKind.Safety, "neat", false, false)]
    [TestCase(FailureKind.Liveness, "soon", true, true)]
    [TestCase(FailureKind.Budget, "calls", false, true)]
    [TestCase(FailureKind.Budget, "calls", true, false)]
    public void Only_a_check_that_counts_ends_the_run(FailureKind kind, string rule, bool isLarge, bool counts)
    {
        var reported = NewJudge(isLarge);
        var thrown = NewJudge(isLarge);
        var violation = new Violation("it is broken", Rule: rule);

        reported.FailUnlessExempt(kind, violation);

        Assert.That(reported.End is not null, Is.EqualTo(counts));
        Assert.That(() => thrown.ThrowUnlessExempt(new FailureException(kind, violation)), counts ? Throws.Exception : Throws.Nothing);
        Assert.That(new[] { reported.Advice, thrown.Advice }, Is.All.EqualTo(rule == "neat" ? violation : null));
    }

    [Test]
    public void A_failure_of_the_scenario_proves_nothing_while_a_fault_is_left_out([Values] bool happens)
    {
        var judge = NewJudge();
        judge.KeepIfAdvice(new Violation("advice", Rule: "neat"));
        judge.AddFault(() => "a crash").Inject(happens);

        judge.FailScenario(new FailureException(FailureKind.Liveness, "a timeout"));

        Assert.That(judge.End, happens ? Is.TypeOf<RunEnd.Failed>() : Is.TypeOf<RunEnd.Undecided>());
    }

    [Test]
    public void A_fault_that_was_left_out_earlier_excuses_only_a_check_that_depends_on_it([Values] bool depends)
    {
        var world = new World(new WorldOptions { Seed = 1, Schedule = new Schedule([]) });
        var node = world.AddGroup("server", 1, (_, _) => new object())[0];
        node.Pause();
        Assert.That(world.IsFaultSuppressed, Is.True);
        node.Resume();

        world.Kernel.Judge.FailScenario(new FailureException(FailureKind.Budget, "a budget") { DependsOnEarlierFaults = depends });

        Assert.That(world.Kernel.Judge.End, depends ? Is.TypeOf<RunEnd.Undecided>() : Is.TypeOf<RunEnd.Failed>());
    }

    [TestCase("a wrong answer", true)]
    [TestCase("a timeout", false)]
    public void Only_a_proven_bug_takes_away_the_remaining_steps(string stop, bool isTaken)
    {
        RestoreSteps();

        Cause(NewJudge(), stop);

        Assert.That(StepBudget.StepsLeft < long.MaxValue, Is.EqualTo(isTaken));
    }

    [Test]
    public void A_final_check_gets_steps_of_its_own()
    {
        var judge = NewJudge();
        Assert.That(judge.HasFinalChecks, Is.False);
        long steps = 0;
        judge.AddFinalCheck(() => steps = StepBudget.StepsLeft);
        StepBudget.Grant(null, 0);

        Cause(judge, "the end");
        judge.RunFinalChecks();

        Assert.That(steps, Is.Positive);
    }

    [Test]
    public void The_trace_has_the_advice_and_only_the_first_failure()
    {
        var kernel = new Kernel(new WorldOptions { Seed = 1, AdviceRules = ["neat"], KeepTrace = true });

        Cause(kernel.Judge, "advice");
        Cause(kernel.Judge, "a timeout");

        Assert.That(kernel.Trace.Final.ToList().Select(happened => happened.Event), Is.EqualTo([EventKind.Story, EventKind.Failure]));
    }

    [Test]
    public void A_failure_names_each_client_for_which_a_call_still_waits()
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true });
        var clients = world.AddGroup("client", 5, (_, _) => new object());
        var calls = world.Kernel.Judge.QueuedCalls;
        using var ofSecond = calls.Add(clients[1]);
        using var ofFirst = calls.Add(clients[0]);
        using var alsoOfFirst = calls.Add(clients[0]);
        using var ofCrashed = calls.Add(clients[2]);
        using var ofRestarted = calls.Add(clients[3]);
        clients[2].Crash();
        clients[3].Crash();
        clients[3].Start();
        calls.Add(clients[4]).Dispose();

        Cause(world.Kernel.Judge, "a timeout");

        var notes = world.Kernel.Trace.Final.ToList().Where(happened => happened.Variant == EventVariant.QueuedCall);
        Assert.That(notes.Select(note => note.Value), Is.EqualTo([clients[0].Address, clients[1].Address]));
    }

    // A proven bug lowers the steps of its thread, which here is that of other tests.
    [TearDown]
    public void RestoreSteps() => StepBudget.Grant(null, long.MaxValue);

    private static RunJudge NewJudge(bool isLarge = false)
    {
        var judge = new Kernel(new WorldOptions { Seed = 1, AdviceRules = ["neat"] }).Judge;
        if (isLarge)
            judge.MakeLarge();
        return judge;
    }

    private static void Cause(RunJudge judge, string name)
    {
        Action cause = name switch
        {
            "the end" => () => judge.Stop(new RunEnd.Completed()),
            "a wrong answer" => () => judge.Fail(FailureKind.Safety, name),
            "a timeout" => () => judge.Fail(FailureKind.Liveness, name),
            "a budget" => () => judge.Fail(FailureKind.Budget, name),
            "advice" => () => judge.Fail(FailureKind.Safety, new Violation(name, Rule: "neat")),
            "the total" => () => judge.FailAtWorkLimit(name),
            "a loop" => () => judge.FailInEndlessLoop(name, frames: ""),
            "a limit" => () => judge.Stop(new RunEnd.Undecided(name, IsAtLimit: true)),
            "an exception" => () => judge.Stop(new RunEnd.Aborted(new FormatException(name))),
            "a missing class" => () => judge.Stop(new RunEnd.Aborted(new SetupException(name))),
            _ => () => Assert.That(name, Is.EqualTo("nothing")),
        };
        cause();
    }

    private static string? NameOf(RunEnd? end) => end switch
    {
        RunEnd.Completed => "the end",
        RunEnd.Failed(var failure) => failure.Violation.Text,
        RunEnd.Undecided undecided => undecided.Reason,
        RunEnd.Aborted(var error) => error.Message,
        _ => null,
    };
}
