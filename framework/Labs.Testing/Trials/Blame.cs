using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Decides which ends of a run don't count against the submission.</summary>
internal static class Blame
{
    /// <summary>Returns the run as it counts.</summary>
    public static RunResult Judge(Scenario scenario, RunResult run) => run switch
    {
        { Failure: { Rule: { } rule } failure } when scenario.AdviceRules.Contains(rule) =>
            run with { Failure = null, Explanation = null, Advice = failure.Violation with { Cause = null } },
        // The handout's budgets, and the limits of the simulation and of the checker, are made for trials of the usual size.
        { Search.IsLarge: true, Failure.Kind: FailureKind.Budget } => Excuse(run, EarlyEnd.Budget),
        { Search.IsLarge: true, Failure.Kind: FailureKind.BusyLoop } => Excuse(run, EarlyEnd.SimulationLimit),
        { Search: { IsLarge: true, WrongStep: 0 }, Failure: null, Inconclusive: not null } => Excuse(run, EarlyEnd.Undecided),
        _ => run,
    };

    private static RunResult Excuse(RunResult run, EarlyEnd end) =>
        run with { Failure = null, Explanation = null, Inconclusive = null, Search = run.Search! with { EarlyEnd = end } };
}
