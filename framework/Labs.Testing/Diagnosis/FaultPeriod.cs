using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The period during which a node had a lasting fault, such as a pause. Reports mention it if it is near the failure.</summary>
/// <param name="End">The event that ended or changed the fault; null if the fault still holds at <see cref="FailureScene.FocusEvent"/>, the
/// moment of the failure that the report examines.</param>
internal sealed record FaultPeriod(TraceEvent Begin, TraceEvent? End)
{
    // A fault stays relevant for this long after its end, because the work that it delayed or made stale takes effect only then.
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(1);

    /// <summary>A clause for a report, such as <c>, until 2.500 s</c>; empty if the period has no end.</summary>
    public string UntilClause => End is null ? "" : $", until {PhraseFormatter.FormatTime(End)}";

    /// <summary>Finds the last period of one kind of fault. Returns null if it was over well before the failing work began.</summary>
    /// <param name="changes">The events at which a node's fault begins, changes or ends, in order.</param>
    /// <param name="isFault">Whether the fault holds after such an event.</param>
    public static FaultPeriod? FindLast(FailureScene scene, IEnumerable<TraceEvent> changes, Func<TraceEvent, bool> isFault)
    {
        var earlier = changes.Where(change => change.Id <= scene.FocusEvent.Id).ToList();
        var periods = earlier.Select((change, position) => new FaultPeriod(change, earlier.ElementAtOrDefault(position + 1)));
        // Skip periods of zero length. They arise when a scenario changes several links, one after the other, at the same instant.
        var last = periods.LastOrDefault(period => isFault(period.Begin) && period.End?.At != period.Begin.At);
        // The failing work begins with the failed operation or, without one, with the scenario's wait that timed out.
        var workStart = scene.FollowedOperation?.Begin ?? scene.Chain?.Run.ScenarioWait ?? scene.FocusEvent;
        return last?.End?.At < workStart.At - Aftermath ? null : last;
    }

    public bool Contains(TraceEvent happened) => happened.Id > Begin.Id && (End is null || happened.Id < End.Id);
}
