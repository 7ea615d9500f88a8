namespace Labs.Testing;

/// <summary>What a real server reports about itself, for example for the <c>status</c> command of <c>labs run</c>.</summary>
/// <param name="Text">A few words that follow the server's name, such as <c>leads in term 3</c>.</param>
/// <param name="IsLeader">Whether clients depend on this server more than on others, like a leader or a primary.</param>
/// <param name="Term">The server's current term, view or the like; 0 if the lab has none.</param>
public sealed record ServerStatus(string Text, bool IsLeader = false, int Term = 0)
{
    /// <summary>The numbers of the group's members, in ascending order, as far as this server knows; empty if the membership is
    /// fixed.</summary>
    public IReadOnlyList<int> Members { get; init; } = [];

    /// <summary>Compares <see cref="Members"/> by content, whereas a record's default equality would compare the lists by
    /// reference.</summary>
    public bool Equals(ServerStatus? other) =>
        other is not null && (Text, IsLeader, Term) == (other.Text, other.IsLeader, other.Term) && Members.SequenceEqual(other.Members);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Text, IsLeader, Term);
}
