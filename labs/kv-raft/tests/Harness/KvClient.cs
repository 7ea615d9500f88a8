namespace Labs.KvRaftLab.Tests;

/// <summary>A scenario's handle on one client of the key/value service.</summary>
/// <remarks>Each operation calls the student's clerk (the client library) on the client's node. The base class records the operation in the
/// cluster's history, which checks the result. A client does one operation at a time, and never exposes the clerk itself.</remarks>
public sealed class KvClient(SimulatedNode node, KvCluster cluster)
    : VersionedClient<GetReply, PutResult>(node, cluster, cluster.History, Contract.Answers)
{
    private readonly KvCluster _cluster = cluster;

    public override Task<GetReply> GetAsync(string key) => OneAtATimeAsync(() => GetAsync(key, (IClerk clerk) => clerk.GetAsync(key)));

    public override Task<PutResult> PutAsync(string key, string value, long version) =>
        OneAtATimeAsync(() => PutAsync(key, value, version, (IClerk clerk) => clerk.PutAsync(key, value, version)));

    /// <summary>Connects the client to these servers, and cuts its links to all other servers in both directions.</summary>
    public void ReachOnly(params IEnumerable<Server> servers) =>
        ReachOnly(servers.Select(server => server.Node), _cluster.Servers.Select(server => server.Node));
}
