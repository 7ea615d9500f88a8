namespace Labs.RaftLab.Tests;

/// <summary>Formats a Raft server's state for failure reports and the picture of a run.</summary>
/// <remarks>
/// <para>A student may implement <see cref="IRaftProbe"/>, an optional interface that exposes the server's fields. Without this
/// <i>probe</i>, only the term and whether the server leads are known.</para>
/// <para>A <see cref="StateValue"/> has a name, a text, and optionally a <see cref="StateRole"/>, which tells the protocol-independent
/// reports what the value means: <c>Epoch</c> marks the term, and <c>Stands</c> a candidate. Scenarios refer to values by name, such as
/// "role" or "log", so search the suites before renaming one.</para>
/// <para>The suites of labs that build on Raft compile this file too, so it must not use any other type of this suite.</para>
/// </remarks>
internal static class ShownState
{
    // Only this many entries from the end of a log are shown.
    private const int EntriesMax = 24;

    /// <summary>Reads a server's state, from its probe if possible. Call it inside <see cref="SimulatedNode.Inspect"/>.</summary>
    public static List<StateValue> Of(IRaft raft) =>
        OfProbe(raft) ?? Of(raft.Status.IsLeader ? RaftRole.Leader : RaftRole.Follower, raft.Status.Term);

    /// <summary>Returns the state of a server of which only role and term are known.</summary>
    /// <remarks>A follower is shown as "not leader", because without a probe it may really be a candidate.</remarks>
    public static List<StateValue> Of(RaftRole role, int term) =>
        [role == RaftRole.Follower ? new("role", "not leader", StateRole.Follows) : Role(role), Term(term)];

    /// <summary>Reads all values of a server's probe; returns <see langword="null"/> if it has no probe, or a member of the probe is not
    /// implemented yet.</summary>
    /// <param name="raft">The server.</param>
    /// <param name="textOf">Formats a command; by default, the log shows indexes.</param>
    public static List<StateValue>? OfProbe(IRaft raft, Func<ReadOnlyMemory<byte>, string>? textOf = null)
    {
        try
        {
            if (raft is IRaftProbe probe)
                return ReadProbe(probe, textOf);
        }
        catch (NotImplementedException)
        {
            // The student has not written the probe yet.
        }

        return null;
    }

    /// <summary>Converts an index that a probe has returned. Many solutions write -1 for 'no index', where the tests use 0.</summary>
    public static int IndexOrZero(int index) => Math.Max(0, index);

    // The log is formatted as StateRole.Log requires. For example, "40 2:a 3:b" means 40 omitted entries, followed by the commands a and b
    // of terms 2 and 3. Entries up to LastIncludedIndex are always omitted, because a snapshot has replaced them.
    private static List<StateValue> ReadProbe(IRaftProbe probe, Func<ReadOnlyMemory<byte>, string>? textOf)
    {
        int last = IndexOrZero(probe.LastLogIndex);
        int lastOmitted = Math.Max(IndexOrZero(probe.LastIncludedIndex), last - EntriesMax);
        var log = Enumerable.Range(lastOmitted + 1, Math.Max(0, last - lastOmitted))
            .Select(index => $"{probe.TermAt(index)}:{textOf?.Invoke(probe.CommandAt(index)) ?? $"{index}"}");
        return
        [
            Role(probe.Role),
            Term(probe.CurrentTerm),
            new("vote", probe.VotedFor is >= 0 and var vote ? $"for {vote}" : ""),
            new("log", string.Join(' ', lastOmitted > 0 ? log.Prepend($"{lastOmitted}") : log), StateRole.Log),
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
