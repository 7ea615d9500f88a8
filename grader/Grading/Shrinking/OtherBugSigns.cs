using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Warns the student if shrinking may have drifted from the bug of the original trial to a different bug.</summary>
/// <remarks>
/// <para>Shrinking removes faults, delays and operations from a failing trial. It accepts any smaller run that breaks the same rule, but
/// two bugs often break the same rule. There are two signs of a drift:</para>
/// <para>1. The trial had faults, but the shrunk run needs none.</para>
/// <para>2. The trial <i>stalled</i> (failed for lack of progress) at a source line that plays no role in the shrunk run.</para>
/// </remarks>
internal static class OtherBugSigns
{
    /// <summary>Returns the lines of the warning, followed by an empty line. Returns no lines if there is no sign of another bug.</summary>
    /// <param name="before">The trial before it was shrunk.</param>
    /// <param name="after">The shrunk run.</param>
    /// <param name="original">The explanation of the trial's stall; null if there is none.</param>
    /// <param name="shrunk">The explanation of the shrunk run's stall; null if there is none.</param>
    public static IReadOnlyList<string> WarningLinesFor(FailingRun before, FailingRun after, Stall? original, Stall? shrunk)
    {
        List<string> lines = [];
        if (HasFaults(before) && !HasFaults(after))
            lines.Add("This run has none of the trial's faults, although the scenario's name or the message may mention them.");
        // The clues form a chain: what was late, what that was waiting for, and so on. So the last clue with a source line is where the
        // trial was stuck. Warn unless that line occurs anywhere in the shrunk run's chain.
        if (original?.Clues.LastOrDefault(clue => clue.Source is not null) is { Source: { } line } lastClue
            && shrunk?.Clues.Any(clue => clue.Source == line) != true)
            lines.Add($"The trial was stuck at another line, {line}: {lastClue.Text}.");
        return lines.Count == 0 ? [] : [.. lines, "So this may be another bug. After you have fixed it, run the scenario again.", ""];
    }

    // Keys names everything that shrinking can remove. A key's first word is its kind, as in "crash raft/1 #2". These are not faults:
    // - clients' operations;
    // - delays, jitter and the order of events, because these vary in every scenario. IsLasting matches jitter and order.
    private static bool HasFaults(FailingRun run) =>
        run.Keys.Any(key => !DeviationKinds.IsOperation(key) && !DeviationKinds.IsLasting(key) && DeviationKinds.Of(key) != "delay");
}
