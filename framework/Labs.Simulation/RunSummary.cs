using System.Diagnostics.CodeAnalysis;

namespace Labs.Simulation;

/// <summary>Collects the result of a finished run from the parts of the simulator.</summary>
/// <remarks>This class decides nothing: the <see cref="RunJudge"/> has already decided how the run has ended. The members that only
/// reports need are empty unless the run was traced.</remarks>
internal static class RunSummary
{
    /// <summary>Returns the result, or throws if the lab's own code has thrown an exception.</summary>
    public static RunResult Of(World world)
    {
        var kernel = world.Kernel;
        var end = kernel.Judge.End;
        if (end is RunEnd.Aborted(var error))
            throw error is SetupException ? error : new SuiteException(error);
        var failure = (end as RunEnd.Failed)?.Failure;
        var events = kernel.Trace.Final.ToList();
        return new RunResult(
            WithCause(failure, kernel.Checks.Explanation),
            (end as RunEnd.Undecided)?.Reason,
            world.Now,
            kernel.Trace.Hash,
            kernel.Events,
            world.Network.Calls,
            world.Network.Bytes,
            world.Margins.ToList(),
            events)
        {
            Fields = kernel.Fields?.ToLog(events),
            Announcements = kernel.Announcer?.ToList() ?? [],
            // The report of a stuck run compares the nodes' last states.
            FinalValues = failure?.Kind == FailureKind.Liveness ? kernel.States.FinalValues : [],
            Deviations = kernel.Deviations?.Used ?? [],
            UnusedKeys = kernel.Deviations?.Unused ?? [],
            Traffic = world.Network.Recorder.Meter?.Explain(failure),
            Explanation = kernel.Checks.Explanation,
            Advice = kernel.Judge.Advice,
            Search = NotesOfSearch(world),
            // A run that has skipped the probes is worth repeating with them.
            CanBeExplained = kernel.Checks.HasSkippedProbes && NeedsCause(failure),
            // This is a mistake of the lab's author: if the run ended early, nobody would check the clients' operations.
            HasUncheckedHistory = world.HasHistory && !kernel.Judge.HasFinalChecks,
        };
    }

    // A server can show its state through an optional interface, its probe. If that showed a wrong state, the reason names it first.
    private static Failure? WithCause(Failure? failure, Explanation? wrongState) => wrongState is not null && NeedsCause(failure)
        ? failure with { Violation = failure.Violation with { Cause = wrongState.Violation } }
        : failure;

    // The other kinds, such as an exception or an endless loop, already lead to a line of the student's code.
    private static bool NeedsCause([NotNullWhen(true)] Failure? failure) =>
        failure is { Kind: FailureKind.Safety or FailureKind.Liveness or FailureKind.Budget };

    // A search is a scenario with random steps. The kernel knows two of its notes: whether the trial became a stress test, and after how
    // many events the submission was so slow that it got no more load.
    private static SearchNotes? NotesOfSearch(World world)
    {
        bool isLarge = world.Kernel.Judge.Rules.IsLarge;
        long? loadCutoff = world.Kernel.WorkLimits.LoadCutoff;
        if (!isLarge && loadCutoff is null)
            return world.Search;
        return (world.Search ?? new()) with { IsLarge = isLarge, SlowSince = loadCutoff };
    }
}
