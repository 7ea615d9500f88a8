using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Runs a finished trial again to record its events for a report, and checks that it is still the same run.</summary>
/// <remarks>
/// <para>Recording events is expensive, so a trial first runs <i>untraced</i>, and keeps little more than a hash of its events. Only a
/// traced run executes the student's log statements, but it must still have the same hash as the untraced run of its seed.</para>
/// <para>A submission can break this. For example, a log statement that contains <c>count++</c> changes a server's state only in the traced
/// run. A report of that run would not show the failure that the student is looking for.</para>
/// <para>A change must keep this rule: if the hashes differ, the result is a failure that says so, even if both runs have passed. Messages
/// call the trace "the log", which is the word that students know.</para>
/// </remarks>
internal static class TracedReplay
{
    /// <summary>Returns the traced run of a trial.</summary>
    /// <param name="untraced">The result of the earlier run. That run must have had the scenario's own faults and number of servers,
    /// because a result doesn't store its options.</param>
    /// <param name="savesMemory">Whether to record fewer events, and not the fields of the student's objects.</param>
    /// <param name="cancel">Stops the traced run. The untraced result is then returned.</param>
    public static TrialResult Run(Scenario scenario, Subject submission, TrialResult untraced, bool savesMemory, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(untraced);
        var options = new TrialOptions
        {
            KeepTrace = true,
            KeepFields = !savesMemory,
            HasShortTrace = savesMemory,
            // A schedule says which faults may happen. This one allows all, as the default does. But only a run with a schedule lists
            // the faults that did happen, and the report needs that list.
            Schedule = Schedule.Everything,
            // A submission that executes too much code gets less work from some event on, the "load cutoff". Log statements add code and
            // would move that event, so reuse the cutoff of the untraced run.
            LoadCutoff = LoadCutoff.Of(untraced),
            Cancel = cancel,
        };
        var traced = TrialRunner.Run(scenario, submission, untraced.Seed, options);

        // A cancelled run is incomplete, so its hash says nothing.
        if (cancel.IsCancellationRequested)
            return untraced;
        return traced.Run.TraceHash == untraced.Run.TraceHash ? traced : FailAsNondeterministic(traced, untraced);
    }

    private static TrialResult FailAsNondeterministic(TrialResult traced, TrialResult untraced)
    {
        string tracedEnd = traced.Run.Failure is { } tracedFailure ? $"With the log it failed with: {tracedFailure.Reason}\n" : "";
        string untracedEnd = untraced.Run.Failure is { } untracedFailure ? $"failed with: {untracedFailure.Reason}" : "did not fail.";
        var failure = new Failure(
            FailureKind.Nondeterministic,
            "two runs with the same seed differed, one with the log and one without: a Log statement has side effects or throws an exception, "
                + "or the code uses something that differs from run to run, such as a static field, a hash code or the machine's clock. "
                + "A tool for code coverage causes this even in correct code, so turn it off if you use one",
            traced.Run.VirtualTime,
            $"{tracedEnd}Without the log it {untracedEnd}");
        return traced with { Verdict = Verdict.Failed, Run = traced.Run with { Failure = failure, Inconclusive = null } };
    }
}
