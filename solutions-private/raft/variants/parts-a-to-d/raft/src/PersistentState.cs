namespace Labs.RaftLab;

/// <summary>The state that survives a crash (figure 2, 'persistent state on all servers'; 7). The snapshot is saved beside it.</summary>
/// <param name="CurrentTerm">The latest term that the server has seen.</param>
/// <param name="VotedFor">The candidate that got the server's vote in that term.</param>
/// <param name="LastIncludedIndex">The last index that the snapshot covers; 0 if there is none.</param>
/// <param name="LastIncludedTerm">The term of the entry there.</param>
/// <param name="Log">The entries after the snapshot.</param>
public sealed record PersistentState(
    int CurrentTerm, int? VotedFor, int LastIncludedIndex, int LastIncludedTerm, IReadOnlyList<LogEntry> Log);
