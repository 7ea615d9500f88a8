namespace Labs.KvRaftLab.Tests;

/// <summary>A scenario's handle on one client of the key/value service.</summary>
/// <remarks>Each operation calls the student's clerk (the client library) on the client's node, through the base class's overload that
/// takes a lambda. That overload enforces the time limit, and has the cluster's history record and check the result;
/// <c>Contract.Answers</c> translates this lab's result types for it. Students may rely on one call of a clerk at a time, so
/// <c>OneAtATimeAsync</c> queues an operation until the earlier ones have returned.</remarks>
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
