namespace Labs.Simulation;

/// <summary>Identifies the moment at which a debugger should break in a replay: just before the code of an event chosen from a
/// report.</summary>
/// <remarks>The event's number in the trace would not work. It depends on log lines and on the instrumentation of the submission, which a
/// debugged run lacks. So the event is identified by the iteration of the event loop, which is the same in both runs.</remarks>
/// <param name="Iteration">The iteration of the event loop in which the event was recorded (<see cref="TraceEvent.Iteration"/>).</param>
/// <param name="Node">The address of the node in whose code to break; <see langword="null"/> for any node.</param>
/// <param name="At">The event's virtual time. If the node runs no code at that time, the debugger breaks in the next code of any
/// node.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StopPoint(long Iteration, string? Node, TimeSpan At)
{
    /// <summary>The callback that breaks into the debugger. It is called once, right before the code runs, with the node and the time, such
    /// as <c>raft/1 at 0.250000 s</c>.</summary>
    public Action<string>? Reached { get; init; }

    /// <summary>Whether to break before code of the given node that is about to run. <paramref name="now"/> is in ticks.</summary>
    internal bool IsDue(long iteration, string node, long now) =>
        iteration >= Iteration && (Node is null || Node == node || now > At.Ticks);
}
