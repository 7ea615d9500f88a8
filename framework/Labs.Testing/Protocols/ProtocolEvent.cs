namespace Labs.Testing;

/// <summary>A request to a server, an upcall of a server, or a change of its view.</summary>
public abstract class ProtocolEvent
{
    private protected ProtocolEvent()
    {
    }

    /// <summary>The server's number.</summary>
    public int Server { get; internal init; }

    /// <summary>The number of times that the server had been started, from 1.</summary>
    public int Incarnation { get; internal init; }

    /// <summary>The virtual time since the start of the trial. Several events can have the same time.</summary>
    public TimeSpan Time { get; internal init; }

    /// <summary>The place among the events of all logs and servers: a later event has a larger number.</summary>
    public int Order { get; internal init; }

    /// <summary>The number of the event in the trace, if the run keeps one.</summary>
    internal int Traced { get; set; }

    /// <summary>The whole text of the event's value.</summary>
    internal abstract string Content { get; }

    /// <inheritdoc/>
    public override string ToString() => DescribeBeside(null);

    /// <summary>Describes the event. If a message contrasts it with another event, the text shows where their values differ.</summary>
    internal string DescribeBeside(ProtocolEvent? other) => $"server {Server} {TextBeside(other)}";

    /// <summary>Describes what the server does, such as <c>reports deliver(7)</c>.</summary>
    internal abstract string TextBeside(ProtocolEvent? other);
}
