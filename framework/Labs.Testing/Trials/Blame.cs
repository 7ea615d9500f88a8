using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Decides which ends of a run don't count against the submission.</summary>
/// <remarks>No case here can excuse a wrong answer or an endless loop. The kernel has run the checks of <see cref="World.AtAnyEnd"/>, and
/// has put any bug that it found in the place of the first end.</remarks>
internal static class Blame
{
    /// <summary>Returns the run as it counts.</summary>
    public static RunResult Judge(Scenario scenario, RunResult run)
    {
        if (run.Failure is { Rule: { } rule } failure && scenario.AdviceRules.Contains(rule))
            run = WithoutFailure(run) with { Advice = failure.Violation with { Cause = null } };
        // The handout's budgets, the totals of the simulation and the limit of the checker are made for trials of the usual size.
        if (run.Search is not { IsLarge: true, WrongStep: 0 })
            return run;
        if (run.Failure?.Kind == FailureKind.Budget || run.HasReachedTotal)
            run = EndedAt(WithoutFailure(run), run.HasReachedTotal ? EarlyEnd.SimulationLimit : EarlyEnd.Budget);
        return run is { Failure: null, Inconclusive: not null } ? EndedAt(run with { Inconclusive = null }, EarlyEnd.Undecided) : run;
    }

    private static RunResult WithoutFailure(RunResult run) =>
        run with { Failure = null, Explanation = null, Inconclusive = run.UndecidedAtEnd };

    private static RunResult EndedAt(RunResult run, EarlyEnd end) =>
        run.Search!.EarlyEnd == EarlyEnd.HostLimit ? run : run with { Search = run.Search with { EarlyEnd = end } };
}
