namespace Labs.Checking;

/// <summary>The result of checking a history for linearizability, combined over all of its keys.</summary>
/// <param name="Verdict">Illegal if any key is illegal; otherwise unknown if any key is undecided; otherwise OK.</param>
/// <param name="Contradictions">An explanation for each key whose history is not linearizable.</param>
/// <param name="States">A measure of the work done: the number of configurations visited (see <see cref="CheckLimit.StatesMax"/>).</param>
/// <param name="OutOf">The undecided keys, each with the resource that its search ran out of: "states", "time" or "memory".</param>
public sealed record CheckResult(
    CheckVerdict Verdict,
    IReadOnlyList<Contradiction> Contradictions,
    long States,
    IReadOnlyList<(string Key, string Limit)> OutOf);
