namespace Labs.Checking;

/// <summary>The result of a check.</summary>
/// <param name="Contradictions">The evidence for each key whose history is illegal.</param>
/// <param name="States">The number of visited configurations.</param>
/// <param name="OutOf">The undecided keys, with the limit that was reached: states, time or memory.</param>
public sealed record CheckResult(
    CheckVerdict Verdict,
    IReadOnlyList<Contradiction> Contradictions,
    long States,
    IReadOnlyList<(string Key, string Limit)> OutOf);
