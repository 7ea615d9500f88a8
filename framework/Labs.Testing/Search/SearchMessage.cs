using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A request or reply that a search (a scenario with random steps) can lose, hold, duplicate or deliver again.</summary>
/// <remarks>The search intercepts a message just before it would arrive, a moment called the message's <i>point</i>. The object outlives
/// that moment, so that later steps can refer to the message. It shows the message's type but never its content, because a search must work
/// with any solution's protocol.</remarks>
public sealed class SearchMessage
{
    internal SearchMessage(InFlightMessage transit, PointName name, int step) => (Transit, Name, Step) = (transit, name, step);

    /// <summary>The sender.</summary>
    public SimulatedNode From => Transit.From;

    /// <summary>The receiver.</summary>
    public SimulatedNode To => Transit.To;

    /// <summary>The node that made the call.</summary>
    public SimulatedNode Caller => Transit.Request.Source;

    /// <summary>The name of the request's type. A reply has the type of the request that it answers.</summary>
    public string Type => Name.What;

    /// <summary>Whether it is a reply.</summary>
    public bool IsReply => Transit.IsReply;

    /// <summary>Whether the caller still waits for the reply.</summary>
    public bool IsAwaited => Transit.IsAwaited;

    /// <summary>Whether the search is holding back the message, or a duplicate of it.</summary>
    public bool IsHeld => Holding != Holding.None;

    /// <summary>The number of the step during which the message was intercepted, in the trial's list of steps (its <i>plan</i>).</summary>
    public int Step { get; }

    /// <summary>The network's own object for the message, which is needed to deliver or lose it.</summary>
    internal InFlightMessage Transit { get; }

    /// <summary>The name that identifies the message within its step, as in 'the 2nd Put from client/0 to server/1'.</summary>
    internal PointName Name { get; }

    /// <summary>A second name that counts messages of all types together, as in 'the 3rd request from client/0 to server/1', so that a
    /// saved plan need not know the solution's types. It is null unless a plan is being replayed.</summary>
    internal PointName? NameWithoutType { get; init; }

    internal Holding Holding { get; set; }

    /// <summary>Whether a step at the message's point has lost or held it, so that it doesn't arrive when the point is over.</summary>
    /// <remarks>This is independent of <see cref="IsHeld"/>. For a duplicated request, it is false, because the original arrives as usual.
    /// But <see cref="IsHeld"/> is true until the copy arrives.</remarks>
    internal bool IsLostOrHeld { get; set; }

    internal bool IsNamed(PointName name) => name == Name || name == NameWithoutType;

    internal bool IsWithin(IReadOnlyList<SimulatedNode> group) => group.Contains(From) && group.Contains(To);
}

/// <summary>The reason why a message, or its copy, is kept from its receiver.</summary>
internal enum Holding
{
    None,

    /// <summary>A fault holds it. It arrives when that fault ends.</summary>
    Delayed,

    /// <summary>The search has stopped the clocks, so messages don't arrive by themselves. It is lost unless a step delivers it.</summary>
    Waiting,
}
