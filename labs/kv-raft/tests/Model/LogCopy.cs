using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>The copy of the log that one server of the model has. It is the server's saved state, and is never changed.</summary>
/// <param name="SnapshotIndex">The index of the last command that the server's snapshot includes.</param>
/// <param name="SnapshotTerm">The term of that command.</param>
/// <param name="Entries">The commands after it.</param>
internal sealed record LogCopy(int SnapshotIndex, int SnapshotTerm, IReadOnlyList<ApplyMessage> Entries)
{
    /// <summary>Returns the place of the last command.</summary>
    public Proposal Last() => PlaceOf(SnapshotIndex + Entries.Count);

    /// <summary>Returns the place of the command at an index, from <see cref="SnapshotIndex"/> on.</summary>
    public Proposal PlaceOf(int index) => new(index, index == SnapshotIndex ? SnapshotTerm : At(index).Term);

    /// <summary>Returns the command at an index after <see cref="SnapshotIndex"/>.</summary>
    public ApplyMessage At(int index) => Entries[index - SnapshotIndex - 1];

    /// <summary>Whether the copy has the command at a place, or a snapshot that covers the place.</summary>
    public bool Has(Proposal place) =>
        place.Index <= SnapshotIndex || (place.Index <= SnapshotIndex + Entries.Count && At(place.Index).Term == place.Term);

    /// <summary>Returns the copy without the commands that a snapshot up to an index includes.</summary>
    public LogCopy After(int index) => new(index, PlaceOf(index).Term, [.. Entries.Skip(index - SnapshotIndex)]);

    /// <summary>Returns a copy with this snapshot, and with the commands of another copy.</summary>
    public LogCopy Like(LogCopy other) => this with
    {
        Entries = [.. Entries.Take(other.SnapshotIndex - SnapshotIndex), .. other.Entries.Skip(SnapshotIndex - other.SnapshotIndex)],
    };
}
