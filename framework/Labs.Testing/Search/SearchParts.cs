using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The parts of one search, for the steps that need many of them.</summary>
/// <param name="Pending">Returns the number of operations that are under way.</param>
internal sealed record SearchParts(
    Cluster Cluster,
    PlanRun Run,
    SearchInterceptor Interceptor,
    StepKinds Steps,
    SearchTime Time,
    SearchFaults Faults,
    SearchMessages Messages,
    RandomFaults RandomFaults,
    Func<int> Pending)
{
    public World World => Cluster.World;

    /// <summary>Whether the ending keeps the links of a node slow or lossy at the moment.</summary>
    public bool HasBadLinks { get; set; }

    /// <summary>Repairs the links that an ending keeps cut, slow or lossy.</summary>
    public void RepairLinks()
    {
        World.Kernel.Interceptor = null;
        World.Network.Heal();
        HasBadLinks = false;
    }
}
