namespace Labs.Simulation;

/// <summary>Keeps the suite's latest hint about which nodes lack what the scenario waits for.</summary>
/// <remarks>A hint counts only for a wait that runs out at the same instant.</remarks>
internal sealed class LaggingNodes(Kernel kernel)
{
    private (long At, WaitDetail? Detail) _hint;

    /// <summary>The hint of this instant; null if there is none.</summary>
    public WaitDetail? Now => _hint.At == kernel.Now ? _hint.Detail : null;

    /// <summary>Names the nodes, and the shown values that they lack, such as <c>term</c>.</summary>
    /// <param name="state">The names of the values. If it is null, the nodes are only a guess, as in <see cref="NoteNeeded"/>.</param>
    public void NoteLacking(IEnumerable<SimulatedNode> nodes, IReadOnlyList<string>? state)
    {
        if (state is null)
            NoteNeeded(nodes);
        else
            SetHint(nodes, state);
    }

    /// <summary>Names the nodes that are needed. This is only a guess, so it doesn't replace a hint that names nodes.</summary>
    public void NoteNeeded(IEnumerable<SimulatedNode> nodes)
    {
        if (Now?.Nodes is null or [])
            SetHint(nodes, Now?.State);
    }

    /// <summary>Names a node, and the event that has created the demand on it; <see cref="Trace.NoEvent"/> if none is known.</summary>
    public void NoteDemand(SimulatedNode node, int demand) => _hint = (kernel.Now, new() { Nodes = [node.Address], Event = demand });

    public void Forget() => _hint = default;

    private void SetHint(IEnumerable<SimulatedNode> nodes, IReadOnlyList<string>? state) =>
        _hint = (kernel.Now, new() { Nodes = [.. nodes.Select(node => node.Address)], State = state });
}
