using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Repeats a failed trial with its events, within the time and the memory of <c>dotnet test</c>.</summary>
/// <param name="subject">The submission.</param>
/// <param name="trialLimit">The wall-clock limit of a trial, of which a replay gets a share.</param>
internal sealed class LimitedReplay(Subject subject, TimeSpan trialLimit)
{
    /// <summary>Repeats a trial with the student's fields, or else without them.</summary>
    /// <returns>The replay, and whether it had to leave out the fields. If neither try ends well, it is the trial itself.</returns>
    public (TrialResult Trial, bool LacksFields) Run(Scenario scenario, TrialResult failed)
    {
        // A trial that the host had to end would not end the second time either.
        if (failed.Run.Failure?.Kind == FailureKind.Hang || TrialBatch.HasMetHostLimit(failed))
            return (failed, LacksFields: false);

        var withFields = Try(scenario, failed, keepsFields: true, trialLimit / 8);
        if (EndsAlike(withFields, failed))
            return (withFields, LacksFields: false);

        var plain = Try(scenario, failed, keepsFields: false, trialLimit / 4);
        // It differs even without the reader of fields, so the submission is the cause.
        if (plain.Run.Failure?.Kind == FailureKind.Nondeterministic)
            return (plain, LacksFields: false);
        return (EndsAlike(plain, failed) ? plain : failed, LacksFields: true);
    }

    private static bool EndsAlike(TrialResult replay, TrialResult failed) => replay.Run.Failure?.Kind == failed.Run.Failure?.Kind;

    private TrialResult Try(Scenario scenario, TrialResult failed, bool keepsFields, TimeSpan limit)
    {
        using var source = new CancellationTokenSource();
        var cancel = source.Token;
        var replay = new TrialBatch([failed.Seed], seed => TestHeap.Guard(seed, Replay), limit, VerdictRule.AllMustPass).Run()[0];
        // The batch only abandons an overdue run, which would go on filling the heap.
        source.Cancel();
        return replay;

        TrialResult Replay() => TrialRunner.Replay(scenario, subject, failed, keepsFields, cancel);
    }
}
