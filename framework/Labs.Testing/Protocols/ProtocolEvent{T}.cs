using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>An entry of an <see cref="EventLog{T}"/>: a request, an upcall or a change of a view, together with its value.</summary>
/// <typeparam name="T">The type of the value.</typeparam>
public sealed class ProtocolEvent<T> : ProtocolEvent
{
    private readonly EventLog<T> _log;

    internal ProtocolEvent(EventLog<T> log, T value) => (_log, Value) = (log, value);

    /// <summary>The request's input, or a copy of the value of the upcall or view.</summary>
    public T Value { get; }

    internal override string Content => ContentText.Of(Value);

    internal override string TextBeside(ProtocolEvent? other) => _log.Describe(Shortening.KeepingDifference(Content, other?.Content));
}
