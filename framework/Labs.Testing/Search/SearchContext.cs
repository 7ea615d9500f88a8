using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Bundles the components of one <see cref="PlanSearch"/> (a scenario with random steps), so that classes which need many of them
/// take a single parameter.</summary>
/// <param name="Pending">Returns the number of client operations that are in progress.</param>
internal sealed record SearchContext(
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

    /// <summary>Whether the trial's last phase (<see cref="SearchEndings"/>) is currently keeping the links of a node slow or
    /// lossy.</summary>
    public bool HasBadLinks { get; set; }

    /// <summary>Repairs the links that the trial's last phase keeps cut, slow or lossy.</summary>
    /// <remarks>The kernel has a single interceptor, the hook that sees each message. In the last phase, that can only be
    /// <see cref="LossyLinks"/>, so removing it ends the losses. Don't call this method earlier, or it would remove the search's own
    /// <see cref="Interceptor"/>.</remarks>
    public void RepairLinks()
    {
        World.Kernel.Interceptor = null;
        World.Network.Heal();
        HasBadLinks = false;
    }
}
