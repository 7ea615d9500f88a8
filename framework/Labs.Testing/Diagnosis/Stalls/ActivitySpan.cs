using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The events and calls of one activity in a stalled run, from one of its events on.</summary>
/// <param name="Until">The event after which the activity no longer matters; null for the end of the run.</param>
internal sealed record ActivitySpan(StalledRun Run, TraceEvent Begin, TraceEvent? Until = null)
{
    public TraceEvent[] Events { get; } =
        [.. Run.ActivityOf(Begin).Where(happened => happened.Id >= Begin.Id && (Until is null || happened.Id <= Until.Id))];

    /// <summary>Returns the calls that overlap the stall, or all calls if none does.</summary>
    public TracedCall[] Calls()
    {
        var calls = Run.CallsOf(Events);
        return calls.Any(Run.OverlapsStall) ? Array.FindAll(calls, Run.OverlapsStall) : calls;
    }

    /// <summary>Lists the waits that have used a large part of the span's time in the stall, the longest one last.</summary>
    /// <remarks>Unlike <see cref="StalledRun.LongWaitThreshold"/>, this measure shrinks if the span begins late or ends early.</remarks>
    public IEnumerable<TraceEvent> LongWaits()
    {
        var timeInStall = (Until?.At ?? Run.End) - (Begin.At > Run.Begin ? Begin.At : Run.Begin);
        // A wait for a single reply is described with its call.
        return Events.Where(wait => wait.Event == EventKind.Waits && wait.Variant != EventVariant.ForReply && !QueuesAtBegin(wait))
            .Where(wait => Run.EndOf(wait) >= Run.Begin && Run.LengthOf(wait) * StalledRun.LongWaitDivisor >= timeInStall)
            .OrderBy(Run.LengthOf);
    }

    /// <summary>Whether an event waits for a lock at the line at which the span has begun by taking that lock. An activity includes the
    /// tasks that it starts, and these may queue there.</summary>
    public bool QueuesAtBegin(TraceEvent wait) => wait.Variant == EventVariant.ForLock && wait.Source == Begin.Source;
}
