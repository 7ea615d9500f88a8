namespace Labs.Simulation;

/// <summary>The place in a run at which a debugger stops: just before the code of one event.</summary>
/// <remarks>An event's number depends on its log lines and on weaving, which a debugged run lacks. The iteration does not.</remarks>
/// <param name="Iteration">The event's <see cref="TraceEvent.Iteration"/>.</param>
/// <param name="Node">The node whose code runs next; <see langword="null"/> for any.</param>
/// <param name="At">The event's virtual time. If the node runs no code then, the next code of any node counts.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StopPoint(long Iteration, string? Node, TimeSpan At)
{
    /// <summary>Is called once, right before the code runs, with its node and time, such as <c>raft/1 at 0.250000 s</c>.</summary>
    public Action<string>? Reached { get; init; }

    internal bool IsDue(long iteration, string node, long now) =>
        iteration >= Iteration && (Node is null || Node == node || now > At.Ticks);
}
