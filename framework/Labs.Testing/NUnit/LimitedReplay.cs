using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Repeats a failed trial with its events, within the time and the memory of <c>dotnet test</c>.</summary>
/// <param name="subject">The submission.</param>
/// <param name="trialLimit">The wall-clock limit of a trial, of which a replay gets a quarter.</param>
internal sealed class LimitedReplay(Subject subject, TimeSpan trialLimit)
{
    /// <summary>Repeats a trial with the student's fields, or without them and with fewer events if that has spoiled the run.</summary>
    public TrialResult Run(Scenario scenario, TrialResult failed)
    {
        // A trial that was near a limit would exceed it with its events.
        if (TrialBatch.HasMetHostLimit(failed))
            return failed;
        var withFields = Try(scenario, failed, keepsFields: true);
        bool mayBeSpoiled = withFields.Run.Failure?.Kind is FailureKind.Memory or FailureKind.Hang or FailureKind.Nondeterministic;
        return mayBeSpoiled ? Try(scenario, failed, keepsFields: false) : withFields;
    }

    private TrialResult Try(Scenario scenario, TrialResult failed, bool keepsFields)
    {
        using var source = new CancellationTokenSource();
        var cancel = source.Token;
        var replay = new TrialBatch([failed.Seed], seed => TestHeap.Guard(seed, Replay), trialLimit / 4, VerdictRule.AllMustPass).Run()[0];
        // The batch only abandons an overdue run, which would go on filling the heap.
        source.Cancel();
        return replay;

        TrialResult Replay() => TrialRunner.Replay(scenario, subject, failed, keepsFields, cancel);
    }
}
