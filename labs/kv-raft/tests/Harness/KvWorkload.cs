namespace Labs.KvRaftLab.Tests;

/// <summary>Background load for a scenario: clients keep getting and putting values until the workload is stopped.</summary>
internal sealed class KvWorkload(KvCluster cluster) : VersionedWorkload<GetReply, PutResult>(cluster);
