namespace Labs.KvRaftLab.Tests;

/// <summary>A workload whose clients get and put values until it is stopped.</summary>
internal sealed class KvWorkload(KvCluster cluster) : VersionedWorkload<GetReply, PutResult>(cluster);
