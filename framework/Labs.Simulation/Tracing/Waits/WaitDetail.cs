namespace Labs.Simulation;

/// <summary>The details of a trace event about a wait, which tell a report what the scenario or a node's code was waiting for.</summary>
/// <remarks>Each kind of event sets only some members. Other events that involve a duration or a set of nodes reuse this record, such as a
/// method's return or a remark of the suite. A new member must also be compared in <see cref="Equals(WaitDetail)"/>.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record WaitDetail
{
    /// <summary>What a node's code waits for, in words, such as <c>a delay of 3 s</c>.</summary>
    /// <remarks>In the event of a method's return, it is instead the name of another method whose result was forwarded, if any.</remarks>
    public string What { get; init; } = "";

    /// <summary>The duration of a wait that has ended; <see langword="null"/> if the wait is still open.</summary>
    public TimeSpan? Lasted { get; init; }

    /// <summary>The time limit of a call or a wait; <see langword="null"/> if there is none.</summary>
    /// <remarks>In the event that sends a request, it is the call's timeout. In an open wait, it is the time from the start of the wait
    /// until a delay or timeout of the same code is due, as in <c>await reply.WaitAsync(timeout)</c>.</remarks>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The number of a related trace event; 0 if there is none.</summary>
    /// <remarks>In a wait for a reply, that event sent the request. In a wait for a lock, it is the event in which the holder asked for the
    /// lock. In a wait of the scenario, it is an event to which a node should have reacted.</remarks>
    public int Event { get; init; }

    /// <summary>The nodes that don't yet satisfy the scenario's condition; <see langword="null"/> if the suite names none.</summary>
    public IReadOnlyList<string>? Nodes { get; init; }

    /// <summary>The names of the <see cref="StateValue"/>s that the scenario's condition is about, such as <c>term</c>;
    /// <see langword="null"/> if the suite names none.</summary>
    public IReadOnlyList<string>? State { get; init; }

    /// <summary>In a wait for a lock, how much of the wait the holder (see <see cref="Event"/>) has spent holding the lock.</summary>
    internal TimeSpan? Held { get; init; }

    /// <summary>Compares all members, and the lists by their elements. A null list equals an empty one.</summary>
    public bool Equals(WaitDetail? other) => other is not null && (What, Lasted, Event) == (other.What, other.Lasted, other.Event)
        && (Timeout, Held) == (other.Timeout, other.Held)
        && (Nodes ?? []).SequenceEqual(other.Nodes ?? []) && (State ?? []).SequenceEqual(other.State ?? []);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(What, Lasted, Event);
}
