namespace Labs.Simulation;

/// <summary>Remembers which nodes are holding up the scenario's wait, so that the report of a timeout can start from those nodes.</summary>
/// <remarks>For example, a scenario waits for all servers to reach a term. Each time the suite checks that condition, it leaves a
/// <i>hint</i> here that names the servers that are behind. The nodes may catch up later, so a hint is valid only at the virtual time at
/// which it was given: it counts only if the wait times out at that instant.</remarks>
internal sealed class LaggingNodes(Kernel kernel)
{
    // The latest hint, and its virtual time in ticks.
    private (long At, WaitDetail? Detail) _hint;

    /// <summary>The hint that was given at the current virtual time; null if there is none.</summary>
    public WaitDetail? CurrentHint => _hint.At == kernel.Now ? _hint.Detail : null;

    /// <summary>Names the nodes that don't yet satisfy the condition that the scenario is waiting for.</summary>
    /// <param name="state">The names of the state values that the condition is about, such as <c>term</c>. If it is null, the nodes count
    /// only as a guess, as in <see cref="SuspectNodes"/>.</param>
    public void BlameLagging(IEnumerable<SimulatedNode> nodes, IReadOnlyList<string>? state)
    {
        if (state is null)
            SuspectNodes(nodes);
        else
            SetHint(nodes, state);
    }

    /// <summary>Names the nodes that the wait depends on, without knowing which of them lag. This is only a guess, so it doesn't replace a
    /// current hint that names any nodes.</summary>
    public void SuspectNodes(IEnumerable<SimulatedNode> nodes)
    {
        if (CurrentHint?.Nodes is null or [])
            SetHint(nodes, CurrentHint?.State);
    }

    /// <summary>Names a node that should have reacted to an event, such as by delivering a broadcast, but has not done so in
    /// time.</summary>
    /// <param name="demand">The number of that event in the trace; <see cref="Trace.NoEvent"/> if it is unknown.</param>
    public void BlameUnmetDemand(SimulatedNode node, int demand) => _hint = (kernel.Now, new() { Nodes = [node.Address], Event = demand });

    public void Forget() => _hint = default;

    private void SetHint(IEnumerable<SimulatedNode> nodes, IReadOnlyList<string>? state) =>
        _hint = (kernel.Now, new() { Nodes = [.. nodes.Select(node => node.Address)], State = state });
}
