namespace Labs.RaftLab.Tests;

/// <summary>Checks that a command which is applied can be on enough disks to survive a crash of all servers.</summary>
/// <remarks>It counts saves, and doesn't read them. A server that has saved nothing since a proposal can't have the command on its disk.
/// If such servers are a majority, they could restart and go on without it.</remarks>
internal sealed class SaveWatch(IReadOnlyList<RaftServer> servers)
{
    private readonly Dictionary<string, long[]> _savesBefore = new(StringComparer.Ordinal);

    /// <summary>Notes a proposal. Of several equal commands, the first one counts.</summary>
    public void Offer(string command) => _savesBefore.TryAdd(command, [.. servers.Select(server => server.Node.Saves)]);

    /// <summary>Checks a command that a server is the first to apply.</summary>
    public void Check(RaftServer first, string command, int index)
    {
        long[] before = _savesBefore[command];
        var without = servers.Where(server => server.Node.Saves == before[server.Id]);
        Expect.Safety(
            without.Count() <= servers.Count / 2,
            $"{first} applied {Commands.Show(command)} at index {index}, but a majority ({string.Join(", ", without)}) has saved nothing since it was proposed, so a crash could lose it; {Handout.See("not-committed")}");
    }
}
