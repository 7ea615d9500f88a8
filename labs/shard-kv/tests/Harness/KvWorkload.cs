using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>A workload whose clients get and put values until it is stopped.</summary>
internal sealed class KvWorkload : VersionedWorkload<GetReply, PutResult>
{
    public KvWorkload(ShardCluster cluster)
        : base(cluster) => (Keys, PauseMax, HasOutdatedPuts) = (ShardCluster.Keys, 100.Milliseconds(), false);
}
