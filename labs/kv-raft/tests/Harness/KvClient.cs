namespace Labs.KvRaftLab.Tests;

/// <summary>A client, as a scenario uses it. It does one operation at a time, and never exposes the student's clerk.</summary>
public sealed class KvClient(SimulatedNode node, KvCluster cluster)
    : VersionedClient<GetReply, PutResult>(node, cluster, cluster.History, Contract.Answers)
{
    private readonly KvCluster _cluster = cluster;

    public override Task<GetReply> GetAsync(string key) => OneAtATimeAsync(() => GetAsync(key, (IClerk clerk) => clerk.GetAsync(key)));

    public override Task<PutResult> PutAsync(string key, string value, long version) =>
        OneAtATimeAsync(() => PutAsync(key, value, version, (IClerk clerk) => clerk.PutAsync(key, value, version)));

    /// <summary>Limits the servers that the client can reach, in both directions.</summary>
    public void ReachOnly(params IEnumerable<Server> servers) =>
        ReachOnly(servers.Select(server => server.Node), _cluster.Servers.Select(server => server.Node));
}
