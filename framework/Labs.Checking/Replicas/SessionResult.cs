namespace Labs.Checking.Replicas;

/// <summary>The result of checking a history with <see cref="SessionChecker"/>.</summary>
/// <param name="Anomaly">The first violation; <see langword="null"/> if there is none.</param>
/// <param name="Tested">The number of gets that could have revealed a violation, because their client had already seen a put of the key. If
/// this number is 0, a history without violations proves nothing.</param>
public sealed record SessionResult(SessionAnomaly? Anomaly, int Tested);
