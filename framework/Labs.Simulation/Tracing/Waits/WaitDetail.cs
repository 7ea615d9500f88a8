namespace Labs.Simulation;

/// <summary>The details of a trace event about a wait, which tell a report what the scenario or a node's code was waiting for.</summary>
/// <remarks>Each kind of event sets only some members. Other events that involve a duration or a set of nodes reuse this record, such as a
/// method's return or a remark of the suite. A new member must also be compared in <see cref="Equals(WaitDetail)"/>.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record WaitDetail
{
    /// <summary>What a node's code waits for, in words, such as <c>a delay of 3 s</c>. In the event of a method's return, it is the name of
    /// another method whose result was forwarded, if any.</summary>
    public string What { get; init; } = "";

    /// <summary>The duration of a wait that has ended; <see langword="null"/> if the wait is still open.</summary>
    public TimeSpan? Lasted { get; init; }

    /// <summary>In the event that sends a request, the call's timeout. For an open wait, the time from its start until a delay or timeout
    /// that the same code has started is due. Otherwise <see langword="null"/>.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The number of a related trace event, or 0: the sending of the awaited request, the holder's request for the awaited lock,
    /// or the event to which a liveness property required a node to react.</summary>
    public int Event { get; init; }

    /// <summary>The nodes that don't yet satisfy the scenario's condition; <see langword="null"/> if the suite names none.</summary>
    public IReadOnlyList<string>? Nodes { get; init; }

    /// <summary>The names of the <see cref="StateValue"/>s that the scenario's condition is about, such as <c>term</c>;
    /// <see langword="null"/> if the suite names none.</summary>
    public IReadOnlyList<string>? State { get; init; }

    /// <summary>For a wait for a lock, how long during this wait the lock was held by the requester in <see cref="Event"/>.</summary>
    internal TimeSpan? Held { get; init; }

    /// <summary>Compares all members, and the lists by their elements. A null list equals an empty one.</summary>
    public bool Equals(WaitDetail? other) => other is not null && (What, Lasted, Event) == (other.What, other.Lasted, other.Event)
        && (Timeout, Held) == (other.Timeout, other.Held)
        && (Nodes ?? []).SequenceEqual(other.Nodes ?? []) && (State ?? []).SequenceEqual(other.State ?? []);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(What, Lasted, Event);
}
