namespace Labs.Vault.Tests;

/// <summary>The server of a trial.</summary>
public sealed class VaultCluster : Cluster<Server>
{
    /// <summary>Starts the server.</summary>
    public VaultCluster(Trial trial)
        : base(trial) => Servers = [.. World.AddGroup("vault", 1, (_, _) => Subject.Create<IVault>()).Select(node => new Server(node))];
}
