using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A moment at which a search (a scenario with random steps) can interrupt its current step to inject a fault: just before a
/// message arrives, or just after a node has had an <i>effect</i>, an externally visible action such as sending or saving.</summary>
public sealed class SearchPoint
{
    internal SearchPoint(PointName name, bool isIdle, SearchMessage? message) => (Name, IsIdle, Message) = (name, isIdle, message);

    /// <summary>For a message, the name of the request's type. For an effect, its name: <c>request</c>, <c>reply</c>, <c>save</c>,
    /// <c>callback</c>, <c>start</c>, <c>read</c>, <c>write</c>, <c>rename</c>, or a name that the lab defines.</summary>
    public string What => Name.What;

    /// <summary>The receiver of the message, or the node that had the effect.</summary>
    public SimulatedNode Node => Name.Node;

    /// <summary>The message that is about to arrive; <see langword="null"/> after an effect.</summary>
    public SearchMessage? Message { get; }

    /// <summary>Whether the point belongs to a message that only repeats an earlier one, as a heartbeat does.</summary>
    public bool IsIdle { get; }

    /// <summary>The name by which a saved list of steps, a <i>plan</i>, refers to this point, as in 'the 2nd save of raft/1'.</summary>
    internal PointName Name { get; }

    /// <summary>Whether a name in a plan refers to this point. A message has two names: one counts the messages of its type, and the other
    /// those of all types.</summary>
    internal bool IsNamed(PointName name) => Message?.IsNamed(name) ?? name == Name;
}
