using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The explanation of a run that failed for lack of progress: a chain from what was late to the last thing that it waited
/// for.</summary>
/// <remarks>The chain comes only from the trace, so it needs no probe and fits any design. It never affects a verdict.</remarks>
/// <param name="Expected">The event at which the scenario began to wait; null if it is unknown.</param>
/// <param name="Clues">The links of the chain, beginning with what was late; not empty.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Stall(TraceEvent? Expected, IReadOnlyList<StallClue> Clues)
{
    /// <summary>The largest number of links in a chain.</summary>
    internal const int CluesMax = 4;

    /// <summary>The lines of a table that compares the servers' state for the failure's key or index; empty if there is none.</summary>
    internal IReadOnlyList<string> Table { get; init; } = [];

    /// <summary>Explains a run that has kept its events.</summary>
    /// <returns>The explanation; null if the run didn't stall, if there is no chain, or if a probe has already shown a wrong
    /// state.</returns>
    public static Stall? In(RunResult run)
    {
        ArgumentNullException.ThrowIfNull(run);
        if (run is not { Failure.Kind: FailureKind.Liveness, Explanation: null, Trace.Count: > 0 })
            return null;
        var stalled = new StalledRun(RunIndex.Of(run));
        var chain = new WaitChain(stalled);
        List<StallClue> clues = [.. chain.Follow()];
        while (clues.Count > CluesMax)
            Shorten(clues);
        return clues.Count == 0 ? null : new Stall(stalled.Expected, clues) { Table = chain.State.Table() };
    }

    /// <summary>Returns the chain as lines for a terminal, after a title.</summary>
    public IEnumerable<string> Lines() =>
        Lines(static clue => clue.Sentence(path => path)).Select(line => $"  {line}").Prepend("Why it is stuck:");

    /// <summary>Returns a sentence for each link, with its line of code, and then the table.</summary>
    internal IEnumerable<string> Lines(Func<StallClue, string> sentence) =>
        Clues.Select(sentence).Concat(Table.Select(row => $"  {row}")).Select(TraceText.Plain);

    // Two links at one line make one sentence. Otherwise an aside is left out, or else a link between the two ends, which say most.
    private static void Shorten(List<StallClue> clues)
    {
        int at = Enumerable.Range(1, clues.Count - 1).FirstOrDefault(i => HasLineOfPrevious(clues, i));
        if (at > 0 && (clues[at - 1], clues[at].Text) is var (first, second))
            clues[at - 1] = first with { Text = $"{first.Text}; {char.ToLowerInvariant(second[0])}{second[1..]}" };
        clues.RemoveAt(at > 0 ? at : clues.FindLastIndex(clue => clue.IsAside) is >= 0 and var aside ? aside : 1);
    }

    private static bool HasLineOfPrevious(List<StallClue> clues, int at) =>
        at > 0 && clues[at].Source is { } line && line == clues[at - 1].Source;
}
