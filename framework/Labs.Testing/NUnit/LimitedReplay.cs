using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Repeats a failed trial as a probed or traced run, within the time and the memory of <c>dotnet test</c>.</summary>
/// <param name="trialLimit">The wall-clock limit of a trial, of which a traced replay gets a quarter.</param>
internal sealed class LimitedReplay(Subject subject, TimeSpan trialLimit)
{
    /// <summary>Repeats a trial with the student's fields, or without them and with fewer events if that has spoiled the run.</summary>
    public TrialResult Run(Scenario scenario, TrialResult failed)
    {
        // A trial that was near a limit would exceed it as a traced run.
        if (TrialBatch.HasMetHostLimit(failed))
            return failed;
        var withFields = Try(scenario, failed, keepsFields: true);
        bool mayBeSpoiled = withFields.Run.Failure?.Kind is FailureKind.Memory or FailureKind.Hang or FailureKind.Nondeterministic;
        return mayBeSpoiled ? Try(scenario, failed, keepsFields: false) : withFields;
    }

    /// <summary>Adds the first wrong state to a failure, if the student's probe shows one within the limits.</summary>
    public TrialResult ProbeFailure(Scenario scenario, TrialResult failed)
    {
        if (!failed.Run.CanBeExplained || TrialBatch.HasMetHostLimit(failed))
            return failed;
        var probed = Within(
            trialLimit, failed.Seed, cancel => TrialRunner.ProbeFailure(scenario, subject, failed, new() { Cancel = cancel }));
        return probed.Run.TraceHash == failed.Run.TraceHash ? probed : failed;
    }

    private TrialResult Try(Scenario scenario, TrialResult failed, bool keepsFields) =>
        Within(trialLimit / 4, failed.Seed, cancel => TracedReplay.Run(scenario, subject, failed, savesMemory: !keepsFields, cancel));

    private static TrialResult Within(TimeSpan limit, ulong seed, Func<CancellationToken, TrialResult> run)
    {
        using var source = new CancellationTokenSource();
        var cancel = source.Token;
        var result = new TrialBatch([seed], _ => TestHeap.Guard(seed, () => run(cancel)), limit, VerdictRule.AllMustPass).Run()[0];
        // The batch only abandons an overdue run, which would go on filling the heap.
        source.Cancel();
        return result;
    }
}
