using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A moment within a step at which another step can happen: just before a message arrives, or just after an effect of a
/// node.</summary>
public sealed class SearchPoint
{
    internal SearchPoint(PointName name, bool isIdle, SearchMessage? message) => (Name, IsIdle, Message) = (name, isIdle, message);

    /// <summary>The type of the request, or the effect: <c>request</c>, <c>reply</c>, <c>save</c>, <c>callback</c>, <c>start</c>,
    /// <c>read</c>, <c>write</c>, <c>rename</c>, or a word of the lab.</summary>
    public string What => Name.What;

    /// <summary>The receiver of the message, or the node that had the effect.</summary>
    public SimulatedNode Node => Name.Node;

    /// <summary>The message that is about to arrive; <see langword="null"/> after an effect.</summary>
    public SearchMessage? Message { get; }

    /// <summary>Whether the point belongs to a message that only repeats an earlier one, as a heartbeat does.</summary>
    public bool IsIdle { get; }

    internal PointName Name { get; }

    internal bool IsNamed(PointName name) => Message?.IsNamed(name) ?? name == Name;
}
