namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Supplies the view number and the role that a failure report and the picture of a run show for each node.</summary>
/// <remarks>The tests can't read this state from the submission's objects, so it is inferred from messages: a node is shown with the last
/// view that it has sent, or has received as a reply.</remarks>
internal sealed class ShownState
{
    // Each server's identity, taken from its last ping. It changes when the server restarts.
    private readonly Dictionary<SimulatedNode, ServerId> _identities = [];

    /// <summary>Makes a world's reports show this state.</summary>
    public static void Show(World world)
    {
        var state = new ShownState();
        world.ShowState<Ping>(state.Of);
        world.ShowState<View>(state.Of);
    }

    // A ping only identifies its sender. Null means that there is nothing new to show.
    private IEnumerable<StateValue>? Of(SimulatedNode node, Ping ping)
    {
        _identities[node] = ping.Server;
        return null;
    }

    private IEnumerable<StateValue> Of(SimulatedNode node, View view)
    {
        yield return new("view", $"{view.Number}", StateRole.Epoch);
        // A node that has never pinged, such as the view service or a client, has no role. Show the view's servers instead.
        if (!_identities.TryGetValue(node, out var server))
            yield return new("servers", $"{view.Primary?.Address ?? "no primary"}, {view.Backup?.Address ?? "no backup"}");
        else if (server == view.Primary)
            yield return new("role", "primary", StateRole.Leads);
        else if (server == view.Backup)
            yield return new("role", "backup", StateRole.Stands);
        else
            yield return new("role", "idle", StateRole.Follows);
    }
}
