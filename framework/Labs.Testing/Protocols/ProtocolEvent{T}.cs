using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>An event of a protocol, with its value.</summary>
/// <typeparam name="T">The type of the value.</typeparam>
public sealed class ProtocolEvent<T> : ProtocolEvent
{
    private readonly EventLog<T> _log;

    internal ProtocolEvent(EventLog<T> log, T value) => (_log, Value) = (log, value);

    /// <summary>The input of the request, or a copy of what the server has reported or shown.</summary>
    public T Value { get; }

    internal override string Content => ContentText.Of(Value);

    internal override string TextBeside(ProtocolEvent? other) => _log.Describe(Shortening.Beside(Content, other?.Content));
}
