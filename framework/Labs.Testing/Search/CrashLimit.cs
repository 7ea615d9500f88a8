using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The condition that a server crashes only after a time without faults.</summary>
/// <remarks>Faults of clocks don't count, and neither do crashes and pauses of clients.</remarks>
/// <param name="calm">Returns the length of that time.</param>
internal sealed class CrashLimit(SearchFaults faults, IReadOnlyList<SimulatedNode> servers, Func<TimeSpan> calm)
{
    /// <summary>The faults of a client that don't disturb the servers.</summary>
    public const Harm HarmlessInClients = Harm.Crash | Harm.Pause;

    private TimeSpan _lastFault;

    public void Note(Harm harm, SimulatedNode node)
    {
        if (Disturbs(harm, node))
            _lastFault = node.World.Now;
    }

    public bool Allows(Harm harm, SimulatedNode node)
    {
        if (harm != Harm.Crash || !servers.Contains(node))
            return true;
        return node.World.Now - _lastFault >= calm() && !faults.InForce.Any(fault => Disturbs(fault.Harm, fault.Node));
    }

    private static bool Disturbs(Harm harm, SimulatedNode node) => !node.IsClient || !HarmlessInClients.HasFlag(harm);
}
