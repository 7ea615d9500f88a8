using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A stretch of one activity (a logical thread, such as a request handler) in a run that made no progress. It picks out the calls
/// and waits that could explain the stall.</summary>
/// <remarks><i>The stall</i> is the period in which progress was due, from the time <c>Run.Begin</c> to the failure at <c>Run.End</c>. The
/// span may begin before it.</remarks>
/// <param name="Begin">The first event of the span, which also identifies the activity.</param>
/// <param name="Until">The last event to consider, or null for the end of the run.</param>
internal sealed record ActivitySpan(StalledRun Run, TraceEvent Begin, TraceEvent? Until = null)
{
    public TraceEvent[] Events { get; } =
        [.. Run.ActivityEventsOf(Begin).Where(happened => happened.Id >= Begin.Id && (Until is null || happened.Id <= Until.Id))];

    /// <summary>Returns the calls that overlap the stall, or all calls if none does.</summary>
    public TracedCall[] Calls()
    {
        var calls = Run.CallsOf(Events);
        return calls.Any(Run.OverlapsStall) ? Array.FindAll(calls, Run.OverlapsStall) : calls;
    }

    /// <summary>Lists the long waits that reach into the stall, the longest last.</summary>
    /// <remarks>"Long" is relative to the part of the span that lies within the stall, whereas <see cref="StalledRun.LongWaitThreshold"/>
    /// is relative to the whole stall. A wait that never ended counts until the failure.</remarks>
    public IEnumerable<TraceEvent> LongWaits()
    {
        var timeInStall = (Until?.At ?? Run.End) - (Begin.At > Run.Begin ? Begin.At : Run.Begin);
        // Skip waits for a single reply, because the description of the call covers them.
        return Events.Where(wait => wait.Event == EventKind.Waits && wait.Variant != EventVariant.ForReply && !QueuesAtBegin(wait))
            .Where(wait => Run.EndOf(wait) >= Run.Begin && Run.LengthOf(wait) * StalledRun.LongWaitDivisor >= timeInStall)
            .OrderBy(Run.LengthOf);
    }

    /// <summary>Whether an event is a wait for a lock at the source line where the span began.</summary>
    /// <remarks>This matters when the span follows the holder of a lock. An activity includes the tasks that it starts, and those may queue
    /// for the same lock. They are waiting for the holder, and must not be mistaken for what the holder is waiting for.</remarks>
    public bool QueuesAtBegin(TraceEvent wait) => wait.Variant == EventVariant.ForLock && wait.Source == Begin.Source;
}
