using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Background traffic for a scenario: clients keep getting and putting keys, by default of all shards, until the
/// workload is stopped.</summary>
internal sealed class KvWorkload : VersionedWorkload<GetReply, PutResult>
{
    public KvWorkload(ShardCluster cluster)
        : base(cluster) => (Keys, PauseMax, HasOutdatedPuts) = (ShardCluster.Keys, 100.Milliseconds(), false);
}
