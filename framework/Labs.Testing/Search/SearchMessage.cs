using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A request or reply that has reached its receiver. A search sees its type, but never its content.</summary>
public sealed class SearchMessage
{
    internal SearchMessage(Transit transit, PointName name, int step) => (Transit, Name, Step) = (transit, name, step);

    /// <summary>The sender.</summary>
    public SimulatedNode From => Transit.From;

    /// <summary>The receiver.</summary>
    public SimulatedNode To => Transit.To;

    /// <summary>The node that made the call.</summary>
    public SimulatedNode Caller => Transit.Request.Source;

    /// <summary>The name of the request's type.</summary>
    public string Type => Name.What;

    /// <summary>Whether it is a reply.</summary>
    public bool IsReply => Transit.IsReply;

    /// <summary>Whether the caller still waits for the reply.</summary>
    public bool IsAwaited => Transit.IsAwaited;

    /// <summary>Whether it, or a copy of it, is being held.</summary>
    public bool IsHeld => Holding != Holding.None;

    /// <summary>The number of the step in which it reached its receiver.</summary>
    public int Step { get; }

    internal Transit Transit { get; }

    internal PointName Name { get; }

    /// <summary>Its name among the messages of all types; null in a drawn plan, which uses no such names.</summary>
    internal PointName? NameWithoutType { get; init; }

    internal Holding Holding { get; set; }

    /// <summary>Whether a step at its point has lost or held it, so that it doesn't arrive when the point is over.</summary>
    /// <remarks>This is independent of <see cref="Holding"/>: a duplicated request is not taken, but its copy is held.</remarks>
    internal bool IsTaken { get; set; }

    internal bool IsNamed(PointName name) => name == Name || name == NameWithoutType;

    internal bool IsWithin(IReadOnlyList<SimulatedNode> group) => group.Contains(From) && group.Contains(To);
}

/// <summary>The reason why a message, or its copy, is kept from its receiver.</summary>
internal enum Holding
{
    None,

    /// <summary>A fault holds it. It arrives when that fault ends.</summary>
    Delayed,

    /// <summary>The clocks stand still. It is lost unless a step delivers it.</summary>
    Waiting,
}
