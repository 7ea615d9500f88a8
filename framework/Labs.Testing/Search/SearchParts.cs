using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The parts of one search, for the steps that need many of them.</summary>
/// <param name="Cluster">The cluster.</param>
/// <param name="Run">The running plan.</param>
/// <param name="Interceptor">The source of points.</param>
/// <param name="Steps">The kinds of step.</param>
/// <param name="Time">The steps that let time pass.</param>
/// <param name="Faults">The fault model and its steps.</param>
/// <param name="Messages">The steps for single messages.</param>
/// <param name="RandomFaults">The style of the drawn faults.</param>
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

    /// <summary>Repairs the links that an ending keeps cut, slow or lossy.</summary>
    public void RepairLinks()
    {
        World.Kernel.Interceptor = null;
        World.Network.Heal();
        Run.HasBadLinks = false;
    }
}
