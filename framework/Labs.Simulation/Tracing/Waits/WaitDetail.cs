namespace Labs.Simulation;

/// <summary>The facts of a wait of the scenario or of a node's code.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record WaitDetail
{
    /// <summary>The thing that a node's code waits for, in words, such as <c>a delay of 3 s</c>. For a method that has passed
    /// on the result of another one, it is the name of that method.</summary>
    public string What { get; init; } = "";

    /// <summary>The length of a wait that has ended; <see langword="null"/> if it still goes on.</summary>
    public TimeSpan? Lasted { get; init; }

    /// <summary>The timeout of a call, at the event that sends its request. For a wait that still goes on, it is the time from its
    /// begin until a delay of the same activity is due. Otherwise it is <see langword="null"/>.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The number of the event that sent the awaited request, took the awaited lock, or created a demand; otherwise 0.</summary>
    public int Event { get; init; }

    /// <summary>The nodes that still lack what the scenario waits for; <see langword="null"/> if the suite names none.</summary>
    public IReadOnlyList<string>? Nodes { get; init; }

    /// <summary>The names of the <see cref="StateValue"/>s that the scenario waits for; <see langword="null"/> if the suite names
    /// none.</summary>
    public IReadOnlyList<string>? State { get; init; }

    /// <summary>For a wait for a lock, the part of that wait during which the caller of <see cref="Event"/> has held the lock.</summary>
    internal TimeSpan? Held { get; init; }

    /// <summary>Whether all values of two waits are equal.</summary>
    public bool Equals(WaitDetail? other) => other is not null && (What, Lasted, Event) == (other.What, other.Lasted, other.Event)
        && (Timeout, Held) == (other.Timeout, other.Held)
        && (Nodes ?? []).SequenceEqual(other.Nodes ?? []) && (State ?? []).SequenceEqual(other.State ?? []);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(What, Lasted, Event);
}
