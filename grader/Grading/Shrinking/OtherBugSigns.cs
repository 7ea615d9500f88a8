using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Finds the signs that a shrunk run shows another bug than the trial did. Two bugs often break the same rule.</summary>
internal static class OtherBugSigns
{
    /// <summary>Returns a warning and an empty line if the shrunk run may show another bug. Otherwise returns no lines.</summary>
    /// <param name="before">The trial before it was shrunk.</param>
    /// <param name="after">The shrunk run.</param>
    /// <param name="original">The explanation of the trial; null unless it stalled.</param>
    /// <param name="shrunk">The explanation of the shrunk run; null unless it stalled.</param>
    public static IReadOnlyList<string> Of(Finding before, Finding after, Stall? original, Stall? shrunk)
    {
        List<string> lines = [];
        if (HasFaults(before) && !HasFaults(after))
            lines.Add("This run has none of the trial's faults, although the scenario's name or the message may mention them.");
        if (original?.Clues.LastOrDefault(clue => clue.Source is not null) is { Source: { } line } end
            && shrunk?.Clues.Any(clue => clue.Source == line) != true)
            lines.Add($"The trial was stuck at another line, {line}: {end.Text}.");
        return lines.Count == 0 ? [] : [.. lines, "So this may be another bug. After you have fixed it, run the scenario again.", ""];
    }

    // Delays and orders vary in every scenario, so no scenario is about them.
    private static bool HasFaults(Finding finding) =>
        finding.Keys.Any(key => !DeviationKinds.IsOperation(key) && !DeviationKinds.IsLasting(key) && DeviationKinds.Of(key) != "delay");
}
