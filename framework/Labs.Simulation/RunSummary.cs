using System.Diagnostics.CodeAnalysis;

namespace Labs.Simulation;

/// <summary>Assembles the <see cref="RunResult"/> of a finished run from the simulator's counters and recorders.</summary>
/// <remarks>This class decides nothing, because <see cref="RunJudge"/> has already decided how the run ended. The recorders behind
/// <c>?.</c> are optional, and most of them exist only in a <i>traced</i> run, which repeats a seed to collect the details for a
/// report.</remarks>
internal static class RunSummary
{
    /// <summary>Returns the result, or throws if the run was aborted by a setup error or by an exception in the lab's test code.</summary>
    public static RunResult Of(World world)
    {
        var kernel = world.Kernel;
        var end = kernel.Judge.End;
        if (end is RunEnd.Aborted(var error))
            throw error is SetupException ? error : new SuiteException(error);
        var failure = (end as RunEnd.Failed)?.Failure;
        // The numbers of trace events are provisional during the run. Final renumbers them consecutively.
        var traceEvents = kernel.Trace.Final.ToList();
        return new RunResult(
            WithCause(failure, kernel.Checks.Explanation),
            Inconclusive: (end as RunEnd.Undecided)?.Reason,
            VirtualTime: world.Now,
            kernel.Trace.Hash,
            kernel.Events,
            world.Network.Calls,
            world.Network.Bytes,
            world.Margins.ToList(),
            Trace: traceEvents)
        {
            Fields = kernel.FieldRecorder?.ToLog(traceEvents),
            Announcements = kernel.Announcer?.ToList() ?? [],
            // The report of a stuck run compares the nodes' last states.
            FinalValues = failure?.Kind == FailureKind.Liveness ? kernel.StateRecorder.FinalValues : [],
            Deviations = kernel.DeviationFilter?.Recorded ?? [],
            UnusedKeys = kernel.DeviationFilter?.UnusedKeys ?? [],
            // If the failure is an exceeded budget of calls or bytes, Explain lists the messages that were counted. Otherwise it is null.
            Traffic = world.Network.Recorder.Meter?.Explain(failure),
            Explanation = kernel.Checks.Explanation,
            // The first violation of a rule that costs no points.
            Advice = kernel.Judge.Advice,
            Search = NotesOfSearch(world),
            // Reading the probes (see WithCause) takes time, so most runs skip it. If such a run fails, it is worth repeating with them.
            CanBeExplained = kernel.Checks.HasSkippedProbes && NeedsCause(failure),
            // This is a mistake of the lab's author: if the run ended early, nobody would check the clients' operations.
            HasUncheckedHistory = world.HasHistory && !kernel.Judge.HasFinalChecks,
        };
    }

    // A student's server can expose its state through an optional interface, its probe. If a probe showed a wrong state, that state is the
    // likely cause of the failure, so the failure's reason names it first.
    private static Failure? WithCause(Failure? failure, Explanation? wrongState) => wrongState is not null && NeedsCause(failure)
        ? failure with { Violation = failure.Violation with { Cause = wrongState.Violation } }
        : failure;

    // A failed check shows only a symptom. The other kinds, such as an exception or an endless loop, already point to a line of the
    // student's code.
    private static bool NeedsCause([NotNullWhen(true)] Failure? failure) =>
        failure is { Kind: FailureKind.Safety or FailureKind.Liveness or FailureKind.Budget };

    // A search, which is a scenario with random steps, writes most of its notes to world.Search. The kernel keeps two more, added here:
    // - IsLarge: whether the search has made the trial a stress test, to which budgets don't apply.
    // - LoadCutoff, whose public name is SlowSince: the number of events after which a slow submission got no more load.
    private static SearchNotes? NotesOfSearch(World world)
    {
        bool isLarge = world.Kernel.Judge.Rules.IsLarge;
        long? loadCutoff = world.Kernel.WorkLimits.LoadCutoff;
        if (!isLarge && loadCutoff is null)
            return world.Search;
        return (world.Search ?? new()) with { IsLarge = isLarge, SlowSince = loadCutoff };
    }
}
