namespace Labs.ShardKvLab;

/// <summary>The assignment of all shards to groups. <c>LabCodec.EncodeToString</c> turns it into a value for the store.</summary>
/// <remarks><see cref="With"/>, <see cref="Without"/> and <see cref="WithOwner"/> only compute the next configuration. Your controller
/// moves the data.</remarks>
/// <param name="Number">The configuration's number: 0 for <see cref="Empty"/>, and 1 more for each change.</param>
/// <param name="Owners">For each shard, the <see cref="ServerGroup.Id"/> of the group that serves it; 0 while there is no group.</param>
/// <param name="Groups">All groups, ordered by number.</param>
public sealed record Configuration(int Number, IReadOnlyList<int> Owners, IReadOnlyList<ServerGroup> Groups)
{
    /// <summary>The configuration before the first group joins.</summary>
    public static Configuration Empty => new(0, new int[Shards.Count], []);

    /// <summary>Returns the group that serves a shard; <see langword="null"/> while there is no group.</summary>
    public ServerGroup? OwnerOf(int shard) => Groups.FirstOrDefault(group => group.Id == Owners[shard]);

    /// <summary>Returns the next configuration, with one more group. It takes shards from the others, until the numbers of shards differ
    /// by at most one. No other shard moves.</summary>
    /// <returns>The next configuration; this one if it already has the group.</returns>
    public Configuration With(ServerGroup group)
    {
        ArgumentNullException.ThrowIfNull(group);
        return Groups.Any(other => other.Id == group.Id) ? this : Balance([.. Groups.Append(group).OrderBy(member => member.Id)]);
    }

    /// <summary>Returns the next configuration, without a group. The others get its shards, as evenly as possible. No other shard
    /// moves.</summary>
    /// <param name="group">The group's number. The last group can't leave, because no other could take its data.</param>
    /// <returns>The next configuration; this one if it doesn't have the group.</returns>
    /// <exception cref="InvalidOperationException">It is the last group.</exception>
    public Configuration Without(int group)
    {
        ServerGroup[] others = [.. Groups.Where(other => other.Id != group)];
        if (others.Length == Groups.Count)
            return this;
        return others.Length > 0 ? Balance(others) : throw new InvalidOperationException($"group {group} is the last group; it can't leave");
    }

    /// <summary>Returns the next configuration, in which one shard has another owner.</summary>
    /// <returns>The next configuration; this one if the group already serves the shard, or hasn't joined.</returns>
    public Configuration WithOwner(int shard, int group)
    {
        if (Owners[shard] == group || Groups.All(other => other.Id != group))
            return this;
        int[] owners = [.. Owners];
        owners[shard] = group;
        return new Configuration(Number + 1, owners, Groups);
    }

    private Configuration Balance(ServerGroup[] groups)
    {
        var shardsOf = groups.ToDictionary(group => group.Id, group => new List<int>());
        var homeless = new List<int>();
        for (var shard = 0; shard < Shards.Count; shard++)
            shardsOf.GetValueOrDefault(Owners[shard], homeless).Add(shard);
        foreach (int shard in homeless)
            Least().Add(shard);
        while (Most().Count > Least().Count + 1)
        {
            var (from, to) = (Most(), Least());
            to.Add(from[^1]);
            from.RemoveAt(from.Count - 1);
        }

        var owners = new int[Shards.Count];
        foreach (var (group, shards) in shardsOf)
            shards.ForEach(shard => owners[shard] = group);
        return new Configuration(Number + 1, owners, groups);

        // The first of several equal ones.
        List<int> Least() => groups.Select(group => shardsOf[group.Id]).MinBy(shards => shards.Count)!;

        List<int> Most() => groups.Select(group => shardsOf[group.Id]).MaxBy(shards => shards.Count)!;
    }
}
