using Labs.Checking;

namespace Labs.Testing;

/// <summary>An entry of a <see cref="ClientHistory"/>: one get, put or append of a client, from its call to its return.</summary>
/// <remarks>The history creates the entry at the call, and fills in the result at the return. Versions apply only to services whose keys
/// have them: there, a put names the version that it replaces, and creates the next one.</remarks>
public sealed class ClientOperation
{
    internal ClientOperation(NodeHandle client, int slot, OperationKind kind, string key, TimeSpan called) =>
        (Client, Incarnation, Slot, Kind, Key, Called) = (client, client.Node.Incarnation, slot, kind, key, called);

    /// <summary>The client that called the operation.</summary>
    public NodeHandle Client { get; }

    /// <summary>The kind of operation.</summary>
    public OperationKind Kind { get; }

    /// <summary>The key.</summary>
    public string Key { get; }

    /// <summary>The value that is put or appended; for a get that has returned, the value that was read.</summary>
    public string? Value { get; internal set; }

    /// <summary>The version that a put replaces, or that a get has read; <see langword="null"/> if the service has no versions, or the get
    /// has not returned.</summary>
    public long? Version { get; internal set; }

    /// <summary>The virtual time of the call. No two calls or returns have the same time, so their order is never ambiguous.</summary>
    public TimeSpan Called { get; }

    /// <summary>The time of the return; <see langword="null"/> if it has not returned.</summary>
    public TimeSpan? Returned { get; internal set; }

    /// <summary>The result, as far as the client can know it. It is meaningless until the operation has returned.</summary>
    public OperationResult Result { get; internal set; }

    /// <summary>The result in words, to follow "is told" in a message; empty until the operation has returned.</summary>
    internal string ResultText { get; set; } = "";

    /// <summary>The highest version of the key that any client knew at the time of the call; 0 if none was known.</summary>
    internal long VersionKnownAtCall { get; init; }

    /// <summary>The client's incarnation number, which grows with each restart, at the time of the call.</summary>
    /// <remarks>If the number has changed before the operation returned, the operation was lost in a crash.</remarks>
    internal int Incarnation { get; }

    /// <summary>A number that tells this operation apart from overlapping operations of the same client.</summary>
    internal int Slot { get; }

    /// <summary>The numbers of the trace events for the call and the return; 0 where no event was recorded.</summary>
    internal (int Began, int Ended) TraceEvents { get; set; }

    /// <summary>Whether the result says that the operation was not executed, because of a version mismatch or a missing key.</summary>
    internal bool IsRefused => Returned is not null && Result is OperationResult.Version or OperationResult.NoKey;

    /// <inheritdoc/>
    public override string ToString() => $"{Client} {DescribeAction()}";

    /// <summary>Describes the operation without its client, as in <c>gets "k"</c>.</summary>
    internal string DescribeAction() => Kind switch
    {
        OperationKind.Get => $"gets \"{Key}\"",
        OperationKind.Append => $"appends \"{Value}\" to \"{Key}\"",
        _ when Version is { } version => $"puts \"{Value}\" in \"{Key}\" with version {version}",
        _ => $"puts \"{Value}\" in \"{Key}\"",
    };

    /// <summary>Converts the entry into the input of the linearizability checker, which calls a slot a <c>Line</c>.</summary>
    internal Operation ToOperation() => new(Client.Id, Kind, Key, Called.Ticks, Returned?.Ticks)
    {
        Line = Slot,
        Value = Value,
        Version = Version ?? 0,
        Result = Result,
    };
}
