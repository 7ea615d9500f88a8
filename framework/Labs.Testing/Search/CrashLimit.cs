using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Lets a randomized test crash a server only after a period without faults, for services that need time to recover before they
/// can survive the next crash.</summary>
/// <remarks>Faults of clocks don't interrupt that period, because <see cref="SearchFaults"/> never reports them here. Crashes and pauses of
/// clients don't interrupt it either. The first period begins at the start of the trial.</remarks>
/// <param name="recoveryTime">Returns the length of that period, which can grow during a trial.</param>
internal sealed class CrashLimit(SearchFaults faults, IReadOnlyList<SimulatedNode> servers, Func<TimeSpan> recoveryTime)
{
    /// <summary>The faults of a client that don't disturb the servers.</summary>
    public const Harm HarmlessInClients = Harm.Crash | Harm.Pause;

    private TimeSpan _lastDisturbance;

    /// <summary>Records that a fault begins or ends now. Both must be reported, because the period counts from the fault's end.</summary>
    public void RecordFault(Harm harm, SimulatedNode node)
    {
        if (Disturbs(harm, node))
            _lastDisturbance = node.World.Now;
    }

    /// <summary>Whether a fault may begin now. Only crashes of servers are ever refused.</summary>
    public bool Allows(Harm harm, SimulatedNode node)
    {
        if (harm != Harm.Crash || !servers.Contains(node))
            return true;
        return node.World.Now - _lastDisturbance >= recoveryTime() && !faults.InForce.Any(fault => Disturbs(fault.Harm, fault.Node));
    }

    private static bool Disturbs(Harm harm, SimulatedNode node) => !node.IsClient || !HarmlessInClients.HasFlag(harm);
}
