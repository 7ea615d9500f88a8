using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A failing run that the <see cref="Shrinker"/> has found, with the input that reproduces it.</summary>
/// <remarks>A run's <i>deviations</i> are the things that shrinking can remove, such as faults, delays and clients' operations. Each is
/// identified by a string, its <i>key</i>. An <i>attempt</i> is a run's input: the seed, the number of servers, and the <i>schedule</i>,
/// which lists the allowed deviations. Some of these may never happen, so <see cref="Of"/> narrows the schedule to those that
/// did.</remarks>
/// <param name="Attempt">The run's input, with a schedule that lists only the deviations that happened.</param>
internal sealed record FailingRun(Attempt Attempt, TrialResult Result)
{
    public Failure Failure => Result.Run.Failure!;

    /// <summary>The attempt as it was actually run, before its schedule was narrowed.</summary>
    /// <remarks>If the narrowed attempt takes another course, rerunning this one helps to tell whether the submission is
    /// nondeterministic.</remarks>
    public Attempt TriedAttempt { get; private init; } = Attempt;

    /// <summary>The number of clients' operations.</summary>
    public int OperationCount => Keys.Count(DeviationKinds.IsOperation);

    /// <summary>The number of deviations other than operations.</summary>
    public int DeviationCount => Keys.Count - OperationCount;

    /// <summary>The keys of all deviations, including operations, in the order in which they happened.</summary>
    public IReadOnlyList<string> Keys => Attempt.Schedule.Keys!;

    /// <summary>Creates the record for an attempt whose result has a failure.</summary>
    public static FailingRun Of(Attempt attempt, TrialResult result)
    {
        string[] keys = [.. result.Run.Deviations.Select(deviation => deviation.Key)];
        return new FailingRun(attempt with { Schedule = attempt.Schedule with { Keys = keys } }, result) { TriedAttempt = attempt };
    }
}
