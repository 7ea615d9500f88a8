using Labs.Framework;

namespace Labs.Simulation;

/// <summary>The members that a debugger shows for a node, instead of the simulation's own.</summary>
internal sealed class NodeView(Incarnation node)
{
    public string Address => node.Node.Address;

    /// <summary>The virtual time of reports and pictures. The node's own clock has another start, and may drift.</summary>
    public TimeSpan VirtualTime => TimeSpan.FromTicks(node.Kernel.Now);

    public bool HasCrashed => !node.IsAlive;

    public int Id => node.Id;

    public int GroupSize => node.GroupSize;

    public IReadOnlyList<IPeer> Others => node.Others;

    /// <summary>Returns the address and the time, such as <c>client/0 at 96.335120 s</c>.</summary>
    public override string ToString()
    {
        long micro = VirtualTime.Ticks / TimeSpan.TicksPerMicrosecond;
        return $"{Address} at {micro / 1_000_000}.{micro % 1_000_000:000000} s{(HasCrashed ? ", crashed" : "")}";
    }
}
