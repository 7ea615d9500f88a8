using Labs.Checking;

namespace Labs.Testing;

/// <summary>One operation of a client on a key, from its call to its return.</summary>
public sealed class ClientOperation
{
    internal ClientOperation(NodeHandle client, int slot, OperationKind kind, string key, TimeSpan called) =>
        (Client, Life, Slot, Kind, Key, Called) = (client, client.Node.Incarnation, slot, kind, key, called);

    /// <summary>The client.</summary>
    public NodeHandle Client { get; }

    /// <summary>The kind of operation.</summary>
    public OperationKind Kind { get; }

    /// <summary>The key.</summary>
    public string Key { get; }

    /// <summary>The value that it puts or appends; for a get that returned, the value that it got.</summary>
    public string? Value { get; internal set; }

    /// <summary>The version that a put replaces; for a get that returned, the version that it got.</summary>
    public long? Version { get; internal set; }

    /// <summary>The time of the call.</summary>
    public TimeSpan Called { get; }

    /// <summary>The time of the return; <see langword="null"/> if it has not returned.</summary>
    public TimeSpan? Returned { get; internal set; }

    /// <summary>The result, as far as the client knows.</summary>
    public OperationResult Result { get; internal set; }

    internal string ResultText { get; set; } = "";

    /// <summary>The highest version of the key that any client knew at the time of the call.</summary>
    internal long VersionKnownAtCall { get; init; }

    /// <summary>The client's incarnation at the time of the call.</summary>
    internal int Life { get; }

    /// <summary>The operation's index among the client's concurrent operations.</summary>
    internal int Slot { get; }

    /// <summary>The trace events at which it began and ended; 0 if there is none.</summary>
    internal (int Began, int Ended) Events { get; set; }

    /// <summary>Whether the result says that the operation was not executed.</summary>
    internal bool IsRefused => Returned is not null && Result is OperationResult.Version or OperationResult.NoKey;

    /// <inheritdoc/>
    public override string ToString() => Kind switch
    {
        OperationKind.Get => $"{Client} gets \"{Key}\"",
        OperationKind.Append => $"{Client} appends \"{Value}\" to \"{Key}\"",
        _ when Version is { } version => $"{Client} puts \"{Value}\" in \"{Key}\" with version {version}",
        _ => $"{Client} puts \"{Value}\" in \"{Key}\"",
    };

    internal Operation ToOperation() => new(Client.Id, Kind, Key, Called.Ticks, Returned?.Ticks)
    {
        Line = Slot,
        Value = Value,
        Version = Version ?? 0,
        Result = Result,
    };
}
