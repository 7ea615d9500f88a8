using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Tells the bugs that are worth a hunt or a question from those that any run shows, and from those of an earlier part.</summary>
/// <param name="chosen">The scenarios of the chosen parts.</param>
internal sealed class BugFilter(Runner runner, IReadOnlyList<Scenario> chosen, Random random)
{
    // The earlier searches get as many trials as it may have taken to find the bug.
    private const int TrialsMax = 50;
    private const int EventsMax = 50_000;

    private static readonly Schedule Calm = new(["operation"]);

    private IEnumerable<Scenario> All => runner.Code.Suite.Suite.Scenarios;

    private IEnumerable<Scenario> Earlier => All.TakeWhile(scenario => scenario.Part != chosen[0].Part);

    /// <summary>Whether a bug's run fails even without any step, in what the scenario does first or last.</summary>
    public bool FailsAtOnce(Bug bug) => runner.Repeat(bug.Job, bug.Failing.With([])).Result.Verdict == Verdict.Failed;

    /// <summary>Whether a bug's run fails only with a fault.</summary>
    public bool NeedsFault(Bug bug)
    {
        var harmless = bug.Failing.KeysWithoutFaults.Where(key => DeviationKinds.IsOperation(key) || DeviationKinds.IsStep(key));
        var run = runner.Repeat(bug.Job, bug.Failing.With(harmless), keepTrace: true);
        // A lab's own steps can be faults, too.
        return run.Result.Verdict != Verdict.Failed || run.Trace.Any(happened => happened.Event
            is EventKind.Crash or EventKind.Pause or EventKind.Cut or EventKind.Partition or EventKind.Lost or EventKind.Late);
    }

    /// <summary>Whether a bug passes each scenario up to the chosen parts if all faults and delays are left out.</summary>
    public bool PassesWithoutFaults(Bug bug) => Earlier.Concat(chosen).All(scenario =>
    {
        ulong seed = (ulong)random.NextInt64();
        return !Shows(bug, runner.Try(bug.Job, scenario, new Attempt(seed, scenario.ServersOf(seed), Calm), keepTrace: false));
    });

    /// <summary>Whether a bug passes a trial of each scenario of the earlier parts, and more trials of their searches.</summary>
    public bool PassesEarlierParts(Bug bug)
    {
        if (Earlier.Any(Fails)) return false;
        var searches = Earlier.Where(scenario => scenario.IsSearch).ToList();
        long end = runner.Events + EventsMax;
        return searches.Count == 0
            || !Enumerable.Range(0, TrialsMax).TakeWhile(_ => runner.Events < end).Any(trial => Fails(searches[trial % searches.Count]));

        bool Fails(Scenario scenario) => Shows(bug, runner.Draw(bug.Job, scenario, (ulong)random.NextInt64()));
    }

    // A run that the student's own code doesn't pass says nothing about the change. The changed code may also have been stopped only
    // because the scenario is longer than all before it, so it runs once more after the student's code has raised the limit of events.
    private bool Shows(Bug bug, Run changed) => changed.Result.Verdict == Verdict.Failed
        && runner.Repeat(runner.Code.Job, changed).Passes
        && runner.Repeat(bug.Job, changed).Result.Verdict == Verdict.Failed;
}
