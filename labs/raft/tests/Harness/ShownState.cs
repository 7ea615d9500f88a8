namespace Labs.RaftLab.Tests;

/// <summary>The state of a Raft server in the picture of a run: all values of its probe, or only role and term if it has none. Suites of
/// labs that build on Raft compile this file, too.</summary>
internal static class ShownState
{
    private const int EntriesMax = 24;

    /// <summary>Reads a server's state, for <see cref="SimulatedNode.Inspect"/>.</summary>
    public static List<StateValue> Of(IRaft raft) =>
        OfProbe(raft) ?? Of(raft.Status.IsLeader ? RaftRole.Leader : RaftRole.Follower, raft.Status.Term);

    /// <summary>Returns the state of a server of which only role and term are known. If it doesn't lead, it may be a candidate.</summary>
    public static List<StateValue> Of(RaftRole role, int term) =>
        [role == RaftRole.Follower ? new("role", "not leader", StateRole.Follows) : Role(role), Term(term)];

    /// <summary>Reads all values of a server's probe; returns <see langword="null"/> if one of them is not written.</summary>
    /// <param name="raft">The server.</param>
    /// <param name="textOf">Formats a command; by default, the log shows indexes.</param>
    public static List<StateValue>? OfProbe(IRaft raft, Func<ReadOnlyMemory<byte>, string>? textOf = null)
    {
        try
        {
            if (raft is IRaftProbe probe)
                return Look(probe, textOf);
        }
        catch (NotImplementedException)
        {
            // The student has not written the probe yet.
        }

        return null;
    }

    /// <summary>Converts an index that a probe has returned. Many solutions write -1 for 'no index', where the tests use 0.</summary>
    public static int IndexOrZero(int index) => Math.Max(0, index);

    private static List<StateValue> Look(IRaftProbe probe, Func<ReadOnlyMemory<byte>, string>? textOf)
    {
        int last = IndexOrZero(probe.LastLogIndex);
        int first = Math.Max(IndexOrZero(probe.LastIncludedIndex), last - EntriesMax);
        var log = Enumerable.Range(first + 1, Math.Max(0, last - first))
            .Select(index => $"{probe.TermAt(index)}:{textOf?.Invoke(probe.CommandAt(index)) ?? $"{index}"}");
        return
        [
            Role(probe.Role),
            Term(probe.CurrentTerm),
            new("vote", probe.VotedFor is >= 0 and var vote ? $"for {vote}" : ""),
            new("log", string.Join(' ', first > 0 ? log.Prepend($"{first}") : log), StateRole.Log),
            new("commit", $"{IndexOrZero(probe.CommitIndex)}", StateRole.Commit),
            new("applied", $"{IndexOrZero(probe.LastApplied)}"),
        ];
    }

    private static StateValue Term(int term) => new("term", $"{term}", StateRole.Epoch);

    private static StateValue Role(RaftRole role) => role switch
    {
        RaftRole.Leader => new("role", "leader", StateRole.Leads),
        RaftRole.Candidate => new("role", "candidate", StateRole.Stands),
        _ => new("role", "follower", StateRole.Follows),
    };
}
