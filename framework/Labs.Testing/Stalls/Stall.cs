using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The explanation of a run that failed for lack of progress. No single event breaks such a run, so there are clues.</summary>
/// <remarks>Clues come only from the trace, so they need no probe and fit any design. They never affect a verdict.</remarks>
/// <param name="Expected">The event at which the scenario began to wait; null if it is unknown.</param>
/// <param name="Clues">The clues, the most telling one first; not empty.</param>
public sealed record Stall(TraceEvent? Expected, IReadOnlyList<StallClue> Clues)
{
    private const int CluesMax = 3;

    /// <summary>Explains a run that has kept its events.</summary>
    /// <returns>The explanation; null if the run didn't stall, if there is no clue, or if a probe has already shown a wrong
    /// state.</returns>
    public static Stall? In(RunResult run)
    {
        ArgumentNullException.ThrowIfNull(run);
        if (run is not { Failure.Kind: FailureKind.Liveness, Explanation: null, Trace.Count: > 0 })
            return null;
        var stalled = new StalledRun(RunIndex.Of(run));
        var refusals = new Refusals(stalled.Index);
        var states = new StateClues(stalled);
        StallClue[] clues =
        [
            .. new WaitClues(stalled).Find().Concat(new CallClues(stalled, refusals, states.Differing).Find())
                .Concat(new RefusalClues(stalled, refusals).Find()).Concat(states.Find())
                .Concat(new OddReplyClues(stalled).Find()).Concat(new DelayClues(stalled).Find()).Concat(new RoleClues(stalled).Find())
                .OrderByDescending(clue => clue.Weight).ThenBy(clue => clue.Event.Id)
                .DistinctBy(clue => clue.Weight).DistinctBy(clue => clue.Event.Id),
        ];
        // Weak clues are true of many correct runs, too, so they would only distract from a strong one.
        StallClue[] strong = [.. clues.Where(clue => clue.Weight >= ClueWeight.SilentNode)];
        if (strong.Length > 0)
            return new Stall(stalled.Expected, [.. strong.Take(CluesMax)]);
        // Without a wait, a check may have failed at once, as for a needless election. Its causes then say more than a weak clue.
        return stalled.Expected is null || clues.Length == 0 ? null : new Stall(stalled.Expected, clues[..1]);
    }

    /// <summary>Returns the clues as lines for a terminal, each with the line of code at which it was seen.</summary>
    public IEnumerable<string> Lines()
    {
        yield return "Why it is stuck, the strongest clue first:";
        foreach (var clue in Clues)
        {
            yield return $"  - {TraceText.Plain(clue.Text)}";
            if (clue.Source is { } line)
                yield return $"    seen at {line}";
        }
    }
}
