using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Checks whether a planted bug is subtle enough for a quiz question or for a <see cref="Hunt"/>, the exercise in which a student
/// looks for the changed line.</summary>
/// <remarks>
/// <para>A lab is divided into <i>parts</i> (A, B, ...), and each scenario belongs to one. A bug is of little use if every run exposes it,
/// or if it already breaks a part before those being practised. Callers combine the checks that they need.</para>
/// <para>Each check runs further trials. <c>bug.Job</c> is the copy of the code with the bug, and <c>runner.Code.Job</c> is the student's
/// unchanged code.</para>
/// </remarks>
/// <param name="chosen">The scenarios of the lab's parts that are being practised, in the suite's order.</param>
internal sealed class BugFilter(QuizTrialRunner runner, IReadOnlyList<Scenario> chosen, Random random)
{
    // These match the limits of BugSearch, so that the earlier parts get as many trials as it may have taken to find the bug.
    private const int TrialsMax = 50;
    private const int EventsMax = 50_000;

    // A schedule lists the kinds of things that may happen in a run. This one allows the clients' operations, but no faults and no delays.
    private static readonly Schedule NoFaults = new(["operation"]);

    private IEnumerable<Scenario> All => runner.Code.Suite.Suite.Scenarios;

    private IEnumerable<Scenario> EarlierScenarios => All.TakeWhile(scenario => scenario.Part != chosen[0].Part);

    /// <summary>Whether the bug's run still fails with all its steps and faults removed, that is, in the scenario's setup or final
    /// checks.</summary>
    public bool FailsAtOnce(Bug bug) => runner.Replay(bug.Job, bug.Failing.WithDeviations([])).Result.Verdict == Verdict.Failed;

    /// <summary>Whether the bug needs a fault, which is assumed unless its run still fails when replayed without any fault.</summary>
    public bool NeedsFault(Bug bug)
    {
        // A run has a key for each of its steps, faults and delays. Keep only the clients' operations and the steps that are not faults.
        var harmless = bug.Failing.KeysWithoutFaults.Where(key => DeviationKinds.IsOperation(key) || DeviationKinds.IsStep(key));
        var run = runner.Replay(bug.Job, bug.Failing.WithDeviations(harmless), keepTrace: true);
        // The steps that a lab defines itself can inject faults too. If the trace still has a fault, the failure may be due to that fault.
        return run.Result.Verdict != Verdict.Failed || run.Trace.Any(happened => happened.Event
            is EventKind.Crash or EventKind.Pause or EventKind.Cut or EventKind.Partition or EventKind.Lost or EventKind.Late);
    }

    /// <summary>Whether the bug stays hidden in one trial, without faults or delays, of each earlier and each chosen scenario.</summary>
    public bool PassesWithoutFaults(Bug bug) => EarlierScenarios.Concat(chosen).All(scenario =>
    {
        ulong seed = (ulong)random.NextInt64();
        return !ExposesBug(
            bug, runner.RunAttempt(bug.Job, scenario, new Attempt(seed, scenario.ServersOf(seed), NoFaults), keepTrace: false));
    });

    /// <summary>Whether the bug stays hidden in the lab's earlier parts: in one trial of each scenario, and in further trials of their
    /// searches (the scenarios that choose their steps at random).</summary>
    public bool PassesEarlierParts(Bug bug)
    {
        if (EarlierScenarios.Any(Fails)) return false;
        var searches = EarlierScenarios.Where(scenario => scenario.IsSearch).ToList();
        long eventsLimit = runner.EventCount + EventsMax;
        return searches.Count == 0
            || !Enumerable.Range(0, TrialsMax).TakeWhile(_ => runner.EventCount < eventsLimit)
                .Any(trial => Fails(searches[trial % searches.Count]));

        bool Fails(Scenario scenario) => ExposesBug(bug, runner.RunNewTrial(bug.Job, scenario, (ulong)random.NextInt64()));
    }

    // Whether a run of the changed code has failed because of the change. The order of the three checks matters:
    // 1. The changed code has failed. But the runner stops changed code that has far more events than the longest run of the student's code
    //    so far. So the failure may only mean that this scenario is longer than all before it.
    // 2. The student's code passes the same run. As a side effect, this raises the limit on events to fit the run.
    // 3. The changed code fails again under the new limit.
    private bool ExposesBug(Bug bug, QuizRun changed) => changed.Result.Verdict == Verdict.Failed
        && runner.Replay(runner.Code.Job, changed).Passes
        && runner.Replay(bug.Job, changed).Result.Verdict == Verdict.Failed;
}
