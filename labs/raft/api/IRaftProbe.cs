namespace Labs.RaftLab;

/// <summary>The fields of a server that the tests read to explain a failure.</summary>
/// <remarks>
/// No points depend on this interface, and you can leave it out. With it, the message of a failure begins with the first event that broke
/// one of the paper's invariants (figure 3), which is often much earlier. The members must not change anything: no save, no call, no log
/// line.
/// </remarks>
public interface IRaftProbe
{
    /// <summary>Follower, candidate or leader.</summary>
    RaftRole Role { get; }

    /// <summary>The latest term that this server has seen and saved.</summary>
    int CurrentTerm { get; }

    /// <summary>The saved vote in <see cref="CurrentTerm"/>: the candidate's id, or <see langword="null"/> or -1 if this server hasn't
    /// voted.</summary>
    int? VotedFor { get; }

    /// <summary>The last index that the snapshot covers; 0 or -1 without a snapshot.</summary>
    int LastIncludedIndex { get; }

    /// <summary>The index of the log's last entry; <see cref="LastIncludedIndex"/> if the log is empty.</summary>
    int LastLogIndex { get; }

    /// <summary>The highest index known to be committed.</summary>
    int CommitIndex { get; }

    /// <summary>The highest index that was passed to the host.</summary>
    int LastApplied { get; }

    /// <summary>The term of an entry.</summary>
    /// <param name="index">From <see cref="LastIncludedIndex"/> + 1 to <see cref="LastLogIndex"/>.</param>
    int TermAt(int index);

    /// <summary>The command of an entry; for a change of the members, any bytes that are the same on all servers.</summary>
    /// <param name="index">From <see cref="LastIncludedIndex"/> + 1 to <see cref="LastLogIndex"/>.</param>
    ReadOnlyMemory<byte> CommandAt(int index);
}
