namespace Labs.Testing;

/// <summary>Something that happened at one server of a <see cref="Protocol{TServer}"/>, and that the lab's properties can check.</summary>
/// <remarks>It is a request that the server received, an upcall that it made to its application, or a change in one of its views (the
/// values that it exposes, such as its leader). <see cref="ProtocolEvent{T}"/> adds the event's value.</remarks>
public abstract class ProtocolEvent
{
    private protected ProtocolEvent()
    {
    }

    /// <summary>The server's number.</summary>
    public int Server { get; internal init; }

    /// <summary>How many times the server had been started: 1 at first, 2 after its first restart, and so on.</summary>
    public int Incarnation { get; internal init; }

    /// <summary>The virtual time since the start of the trial. Several events can have the same time.</summary>
    public TimeSpan Time { get; internal init; }

    /// <summary>The event's position among the events of all logs and servers. A later event has a larger number.</summary>
    public int Order { get; internal init; }

    /// <summary>The number of the corresponding event in the trace; 0 if the run is not traced.</summary>
    internal int TraceEventNumber { get; set; }

    /// <summary>The event's value as text, not shortened.</summary>
    internal abstract string Content { get; }

    /// <inheritdoc/>
    public override string ToString() => DescribeBeside(null);

    /// <summary>Describes the event, as in <c>server 1 reports deliver(7)</c>.</summary>
    /// <param name="other">Another event that the same failure message mentions, or null. If this event's value must be shortened, the text
    /// keeps the place where the two values differ.</param>
    internal string DescribeBeside(ProtocolEvent? other) => $"server {Server} {TextBeside(other)}";

    /// <summary>Like <see cref="DescribeBeside"/>, but without the server, as in <c>reports deliver(7)</c>.</summary>
    internal abstract string TextBeside(ProtocolEvent? other);
}
