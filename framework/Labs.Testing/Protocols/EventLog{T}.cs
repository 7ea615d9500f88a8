using System.Collections;
using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>The history of one kind of protocol event at all servers, oldest first, which a lab's properties query.</summary>
/// <remarks>A <see cref="Protocol{TServer}"/> has one log for each kind of request (a call from the tests to a server), upcall (a call from
/// a server to its application) and view (a value that the tests read from a server). A log only grows: it keeps the events of servers that
/// have crashed.</remarks>
/// <typeparam name="T">The type of the events' values.</typeparam>
public sealed class EventLog<T> : IReadOnlyList<ProtocolEvent<T>>
{
    private readonly List<ProtocolEvent<T>> _all = [];
    private readonly Dictionary<int, List<ProtocolEvent<T>>> _byServer = [];

    // The index behind Find. Each event is entered under its own server, and under null, which stands for any server.
    private readonly Dictionary<(int? Server, object? Content), ProtocolEvent<T>> _firstByContent = [];

    internal EventLog(Func<string, string> describe) => Describe = describe;

    /// <inheritdoc/>
    public int Count => _all.Count;

    /// <summary>The callback through which a server makes the upcall. Only the log of an upcall has it.</summary>
    /// <remarks>It records an event for the server whose code is running, and does nothing if that server has crashed.</remarks>
    public Action<T> Record
    {
        get => field ?? throw new InvalidOperationException("Labs records requests and views itself; use Record only for an Upcall");
        internal set;
    }

    /// <summary>Turns the text of a value into the description of its event, such as <c>7</c> into <c>reports deliver(7)</c>.</summary>
    internal Func<string, string> Describe { get; }

    /// <summary>The safety checks that each new event must pass; null if there are none. <see cref="Add"/> doesn't run them.</summary>
    internal Action<ProtocolEvent<T>>? Check { get; set; }

    /// <inheritdoc/>
    public ProtocolEvent<T> this[int index] => _all[index];

    /// <summary>Returns the events of one server.</summary>
    public IReadOnlyList<ProtocolEvent<T>> At(int server) => _byServer.GetValueOrDefault(server) ?? [];

    /// <summary>Returns the events that happened at the same server before a given event, which can be from any log.</summary>
    public IEnumerable<ProtocolEvent<T>> Before(ProtocolEvent later)
    {
        ArgumentNullException.ThrowIfNull(later);
        return At(later.Server).TakeWhile(earlier => earlier.Order < later.Order);
    }

    /// <summary>Finds the first event with the given value, or returns null. Values are compared by content, even collections.</summary>
    /// <param name="at">The number of the server at which the event must have happened; by default, any server.</param>
    public ProtocolEvent<T>? Find(T value, int? at = null) => _firstByContent.GetValueOrDefault((at, ContentKeyOf(value)));

    /// <summary>Returns a server's last event, or null if it has none. In the log of a view, that event holds the current value.</summary>
    public ProtocolEvent<T>? Latest(int server) => At(server) is [.., var last] ? last : null;

    /// <inheritdoc/>
    public IEnumerator<ProtocolEvent<T>> GetEnumerator() => _all.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    internal void Add(ProtocolEvent<T> happened)
    {
        _all.Add(happened);
        _byServer.TryAdd(happened.Server, []);
        _byServer[happened.Server].Add(happened);
        object? content = ContentKeyOf(happened.Value);
        _firstByContent.TryAdd((null, content), happened);
        _firstByContent.TryAdd((happened.Server, content), happened);
    }

    // Collections, and records that contain them, compare by reference. So all but the simplest values are keyed by their canonical text.
    private static object? ContentKeyOf(T value) => value is null or int or long or string ? value : ContentText.Of(value);
}
