namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Supplies the view number and the role that a failure report and a run's diagram show for each node.</summary>
/// <remarks>A <i>view</i> is the view service's numbered choice of a primary and a backup, which it sends in reply to each ping. The tests
/// can't read a node's view from the submission's objects, so a node is shown with the last view that it has sent or received.</remarks>
internal sealed class ShownState
{
    // Each server's identity, taken from its last ping. It changes when the server restarts.
    private readonly Dictionary<SimulatedNode, ServerId> _identities = [];

    /// <summary>Makes a world's reports show this state.</summary>
    public static void Show(World world)
    {
        var state = new ShownState();
        // ShowState calls the function whenever a node sends a message of this type, or receives one as a reply.
        world.ShowState<Ping>(state.NoteIdentity);
        world.ShowState<View>(state.ValuesFor);
    }

    // A ping only identifies its sender. Null means that there is nothing new to show.
    private IEnumerable<StateValue>? NoteIdentity(SimulatedNode node, Ping ping)
    {
        _identities[node] = ping.Server;
        return null;
    }

    // A StateRole tells the reports what a value means in any protocol: Epoch is the number of a term or view, Leads marks a leader, Stands
    // a node that may lead next, and Follows a follower.
    private IEnumerable<StateValue> ValuesFor(SimulatedNode node, View view)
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
