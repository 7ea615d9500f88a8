using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The time in which a node has had a lasting fault, such as a pause.</summary>
/// <param name="End">The event that has ended it; null if it still holds at the failure's focus event.</param>
internal sealed record FaultPeriod(TraceEvent Begin, TraceEvent? End)
{
    // What a fault has held up or has made stale takes effect soon after its end.
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(1);

    /// <summary>The words for its end, such as <c>, until 2.500 s</c>; empty if it has none.</summary>
    public string Until => End is null ? "" : $", until {Wording.When(End)}";

    /// <summary>Finds the last period of one kind of fault. Returns null if it was over well before the failing work began.</summary>
    /// <param name="changes">The events at which a node's fault begins, changes or ends, in order.</param>
    /// <param name="isFault">Whether the fault holds after such an event.</param>
    public static FaultPeriod? Last(FailureScene scene, IEnumerable<TraceEvent> changes, Func<TraceEvent, bool> isFault)
    {
        var earlier = changes.Where(change => change.Id <= scene.FocusEvent.Id).ToList();
        var periods = earlier.Select((change, place) => new FaultPeriod(change, earlier.ElementAtOrDefault(place + 1)));
        // A scenario may change several links, one after the other, in one instant.
        var last = periods.LastOrDefault(period => isFault(period.Begin) && period.End?.At != period.Begin.At);
        var work = scene.Followed?.Begin ?? scene.Chain?.Run.Expected ?? scene.FocusEvent;
        return last?.End?.At < work.At - Aftermath ? null : last;
    }

    public bool Contains(TraceEvent happened) => happened.Id > Begin.Id && (End is null || happened.Id < End.Id);
}
