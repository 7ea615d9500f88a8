namespace Labs.KeeperLab.Tests;

/// <summary>The servers of a trial.</summary>
/// <remarks><c>framework/LAB-SUITES.md</c> lists what every cluster can do.</remarks>
public sealed class KeeperCluster : Cluster<Server>
{
    /// <summary>Starts the servers.</summary>
    public KeeperCluster(Trial trial)
        : base(trial)
    {
        var nodes = World.AddGroup("keeper", trial.Servers, (node, _) => Subject.Create<IKeeper>(node));
        Servers = [.. nodes.Select(node => new Server(node))];
    }
}
