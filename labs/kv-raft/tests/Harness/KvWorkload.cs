namespace Labs.KvRaftLab.Tests;

/// <summary>Background load for a scenario: clients keep getting and putting values until the workload is stopped.</summary>
/// <remarks>The base class has all the logic. This class only saves scenarios from repeating the type arguments.</remarks>
internal sealed class KvWorkload(KvCluster cluster) : VersionedWorkload<GetReply, PutResult>(cluster);
