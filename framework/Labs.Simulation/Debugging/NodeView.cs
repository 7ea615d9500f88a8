using Labs.Framework;

namespace Labs.Simulation;

/// <summary>What a student sees when inspecting an <c>INode</c> in a debugger: a few useful properties instead of the simulator's
/// internals.</summary>
/// <remarks>This is the debugger type proxy of <see cref="Incarnation"/>, which is a node from one start until its crash.</remarks>
internal sealed class NodeView(Incarnation node)
{
    public string Address => node.Node.Address;

    /// <summary>The simulation's global time, as reports show it. The node's own clock starts at a different value, and may
    /// drift.</summary>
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
