namespace Labs.KvRaftLab.Tests;

/// <summary>Background load for a scenario: clients keep getting and putting values until the workload is stopped.</summary>
/// <remarks>All logic is in the base class; this class only binds it to the lab's result types.</remarks>
internal sealed class KvWorkload(KvCluster cluster) : VersionedWorkload<GetReply, PutResult>(cluster);
