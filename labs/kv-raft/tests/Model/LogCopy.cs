using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>One server's copy of the log in <see cref="ModelRaft"/>, the tests' stand-in for a real Raft. It is what the server saves on
/// its disk, apart from the bytes of the snapshot.</summary>
/// <remarks>A copy is immutable, so a leader can hand its copy to the other servers as it is. Indexes start at 1. A <i>place</i> is an
/// index together with a term, which identifies one entry for ever; Raft's type <see cref="Proposal"/> serves as that pair.</remarks>
/// <param name="SnapshotIndex">The index of the last entry that the server's snapshot includes; 0 if there is no snapshot.</param>
/// <param name="SnapshotTerm">The term of that entry.</param>
/// <param name="Entries">The entries after the snapshot.</param>
internal sealed record LogCopy(int SnapshotIndex, int SnapshotTerm, IReadOnlyList<ApplyMessage> Entries)
{
    /// <summary>Returns the place of the last entry, which may be in the snapshot. For an empty log, it is (0, 0).</summary>
    public Proposal Last() => PlaceOf(SnapshotIndex + Entries.Count);

    /// <summary>Returns the place of the entry at an index, which must be at least <see cref="SnapshotIndex"/>.</summary>
    public Proposal PlaceOf(int index) => new(index, index == SnapshotIndex ? SnapshotTerm : At(index).Term);

    /// <summary>Returns the entry at an index, which must be greater than <see cref="SnapshotIndex"/>.</summary>
    public ApplyMessage At(int index) => Entries[index - SnapshotIndex - 1];

    /// <summary>Whether this copy contains the entry at a place. An index that the snapshot covers counts whatever the term, because only
    /// committed entries get into a snapshot.</summary>
    public bool Has(Proposal place) =>
        place.Index <= SnapshotIndex || (place.Index <= SnapshotIndex + Entries.Count && At(place.Index).Term == place.Term);

    /// <summary>Returns this copy compacted: the entries up to and including an index are dropped in favor of a snapshot.</summary>
    public LogCopy After(int index) => new(index, PlaceOf(index).Term, [.. Entries.Skip(index - SnapshotIndex)]);

    /// <summary>Returns a copy that keeps this snapshot, but otherwise matches another copy, as a follower's log matches its
    /// leader's.</summary>
    /// <remarks>
    /// <para>If the other snapshot is newer, <c>Take</c> fills the gap up to it with this copy's own entries. This copy must then contain
    /// that snapshot's last entry.</para>
    /// <para>If the other snapshot is older, <c>Skip</c> drops the other copy's entries that this snapshot covers.</para>
    /// <para>In either case, the other method gets a negative count, which it treats as 0.</para>
    /// </remarks>
    public LogCopy Like(LogCopy other) => this with
    {
        Entries = [.. Entries.Take(other.SnapshotIndex - SnapshotIndex), .. other.Entries.Skip(SnapshotIndex - other.SnapshotIndex)],
    };
}
