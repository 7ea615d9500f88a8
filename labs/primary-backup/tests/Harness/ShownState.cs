namespace Labs.PrimaryBackupLab.Tests;

/// <summary>The state of servers and of the view service in the picture of a run: the newest view that each has sent or been
/// told.</summary>
internal sealed class ShownState
{
    private readonly Dictionary<SimulatedNode, ServerId> _servers = [];

    /// <summary>Begins to show the state.</summary>
    public static void Show(World world)
    {
        var shown = new ShownState();
        world.ShowState<Ping>(shown.Of);
        world.ShowState<View>(shown.Of);
    }

    private IEnumerable<StateValue>? Of(SimulatedNode node, Ping ping)
    {
        _servers[node] = ping.Server;
        return null;
    }

    private IEnumerable<StateValue> Of(SimulatedNode node, View view)
    {
        yield return new("view", $"{view.Number}", StateRole.Epoch);
        if (!_servers.TryGetValue(node, out var server))
            yield return new("servers", $"{view.Primary?.Address ?? "no primary"}, {view.Backup?.Address ?? "no backup"}");
        else if (server == view.Primary)
            yield return new("role", "primary", StateRole.Leads);
        else if (server == view.Backup)
            yield return new("role", "backup", StateRole.Stands);
        else
            yield return new("role", "idle", StateRole.Follows);
    }
}
