using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>An entry of an <see cref="EventLog{T}"/>: something that happened at one server, together with its value.</summary>
/// <remarks>The event is a request to the server, an upcall (a call from the server to its application), or a change of a view (a value
/// that the server exposes).</remarks>
/// <typeparam name="T">The type of the value.</typeparam>
public sealed class ProtocolEvent<T> : ProtocolEvent
{
    private readonly EventLog<T> _log;

    internal ProtocolEvent(EventLog<T> log, T value) => (_log, Value) = (log, value);

    /// <summary>The request's input, or a copy of the value of the upcall or view.</summary>
    public T Value { get; }

    internal override string Content => ContentText.Of(Value);

    // Returns a text such as "reports deliver(7)".
    internal override string TextBeside(ProtocolEvent? other) => _log.Describe(Shortening.KeepingDifference(Content, other?.Content));
}
