using System.Collections;
using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>The events of one request, upcall or view so far, oldest first. It keeps those of servers that have crashed.</summary>
/// <typeparam name="T">The type of the events' values.</typeparam>
public sealed class EventLog<T> : IReadOnlyList<ProtocolEvent<T>>
{
    private readonly List<ProtocolEvent<T>> _all = [];
    private readonly Dictionary<int, List<ProtocolEvent<T>>> _byServer = [];
    private readonly Dictionary<(int? Server, object? Content), ProtocolEvent<T>> _first = [];

    internal EventLog(Func<string, string> describe) => Describe = describe;

    /// <inheritdoc/>
    public int Count => _all.Count;

    /// <summary>The callback that makes the upcall, for the server whose code is running. It does nothing if that has crashed.</summary>
    public Action<T> Record
    {
        get => field ?? throw new InvalidOperationException("Labs records requests and views itself; use Record only for an Upcall");
        internal set;
    }

    /// <summary>Describes an event, given the text of its value.</summary>
    internal Func<string, string> Describe { get; }

    /// <summary>The checks of each new event.</summary>
    internal Action<ProtocolEvent<T>>? Check { get; set; }

    /// <inheritdoc/>
    public ProtocolEvent<T> this[int index] => _all[index];

    /// <summary>Returns the events of one server.</summary>
    public IReadOnlyList<ProtocolEvent<T>> At(int server) => _byServer.GetValueOrDefault(server) ?? [];

    /// <summary>Returns the events that the server of an event had before it. That event can be of any log.</summary>
    public IEnumerable<ProtocolEvent<T>> Before(ProtocolEvent later)
    {
        ArgumentNullException.ThrowIfNull(later);
        return At(later.Server).TakeWhile(earlier => earlier.Order < later.Order);
    }

    /// <summary>Finds the first event whose value has the same content; returns null if there is none.</summary>
    /// <param name="at">The number of the event's server; by default, any.</param>
    public ProtocolEvent<T>? Find(T value, int? at = null) => _first.GetValueOrDefault((at, ContentOf(value)));

    /// <summary>Returns the last event of a server; null if it has had none. For a view, that has the current value.</summary>
    public ProtocolEvent<T>? Latest(int server) => At(server) is [.., var last] ? last : null;

    /// <inheritdoc/>
    public IEnumerator<ProtocolEvent<T>> GetEnumerator() => _all.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    internal void Add(ProtocolEvent<T> happened)
    {
        _all.Add(happened);
        _byServer.TryAdd(happened.Server, []);
        _byServer[happened.Server].Add(happened);
        object? content = ContentOf(happened.Value);
        _first.TryAdd((null, content), happened);
        _first.TryAdd((happened.Server, content), happened);
    }

    private static object? ContentOf(T value) => value is null or int or long or string ? value : ContentText.Of(value);
}
