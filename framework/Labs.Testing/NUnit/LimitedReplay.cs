using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Reruns a failed trial to collect details for its report, without letting the rerun hang <c>dotnet test</c> or exhaust its
/// memory.</summary>
/// <remarks>A <i>traced</i> rerun records the events and the fields of the student's objects. A <i>probed</i> rerun checks the servers'
/// state through an optional method that the student writes. Both cost more than the original run, and execute student code that it didn't.
/// So each rerun gets a time limit and a guard against running out of memory.</remarks>
/// <param name="trialLimit">The wall-clock limit of an ordinary trial. Each traced rerun gets only a fraction of it.</param>
internal sealed class LimitedReplay(Subject subject, TimeSpan trialLimit)
{
    /// <summary>Reruns a trial with tracing.</summary>
    /// <remarks>If recording the student's fields may have broken that run, it tries once more without the fields and with fewer
    /// events.</remarks>
    public TrialResult Run(Scenario scenario, TrialResult failed)
    {
        // The trial was already short of the real machine's memory or time, and tracing would only add to its cost.
        if (TrialBatch.HasMetHostLimit(failed))
            return failed;
        var withFields = RunTraced(scenario, failed, keepsFields: true);
        bool mayBeBrokenByFields = withFields.Run.Failure?.Kind is FailureKind.Memory or FailureKind.Hang or FailureKind.Nondeterministic;
        return mayBeBrokenByFields ? RunTraced(scenario, failed, keepsFields: false) : withFields;
    }

    /// <summary>Reruns a trial with probes, to add the first wrong state of a server to its failure.</summary>
    /// <returns>The probed result; or <paramref name="failed"/> if probing can't help, or if the rerun didn't repeat the same
    /// events.</returns>
    public TrialResult ProbeFailure(Scenario scenario, TrialResult failed)
    {
        // CanBeExplained means that the run failed a check without calling the probes, so they may still reveal the cause.
        if (!failed.Run.CanBeExplained || TrialBatch.HasMetHostLimit(failed))
            return failed;
        var probed = RunLimited(
            trialLimit, failed.Seed, cancel => TrialRunner.ProbeFailure(scenario, subject, failed, new() { Cancel = cancel }));
        return probed.Run.TraceHash == failed.Run.TraceHash ? probed : failed;
    }

    private TrialResult RunTraced(Scenario scenario, TrialResult failed, bool keepsFields) =>
        RunLimited(trialLimit / 4, failed.Seed, cancel => TracedReplay.Run(scenario, subject, failed, savesMemory: !keepsFields, cancel));

    private static TrialResult RunLimited(TimeSpan limit, ulong seed, Func<CancellationToken, TrialResult> run)
    {
        using var source = new CancellationTokenSource();
        var cancel = source.Token;
        // A batch of one trial is used only for its time limit, so its verdict rule doesn't matter. An overdue run fails as a Hang. Guard
        // turns running out of memory into a failure of the kind Memory, instead of a crash.
        var result = new TrialBatch([seed], _ => TestHeap.Guard(seed, () => run(cancel)), limit, VerdictRule.AllMustPass).Run()[0];
        // The batch merely stops waiting for an overdue run. Unless it is cancelled, that run goes on filling the heap.
        source.Cancel();
        return result;
    }
}
