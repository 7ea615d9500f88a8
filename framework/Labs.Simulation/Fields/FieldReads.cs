namespace Labs.Simulation;

/// <summary>The fields and items that a node's code has read between two trace events, within one step (see
/// <see cref="FieldStep"/>).</summary>
/// <remarks>A failure report uses these reads to find the earlier state on which an action, such as a reply, depended.</remarks>
/// <param name="Node">The node's address.</param>
/// <param name="At">The virtual time.</param>
/// <param name="Paths">Indexes into <see cref="FieldLog.Paths"/>, ordered by when each was last read. A field is left out if the step had
/// already assigned it, or read it only to reach something inside, like <c>_next</c> in <c>_next[2]</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FieldReads(string Node, TimeSpan At, IReadOnlyList<int> Paths)
{
    /// <summary>The number of the last event before the reads.</summary>
    public int AfterEvent { get; init; }

    /// <summary>The index in <see cref="FieldLog.Steps"/> of the last step, of any node, before the reads; -1 if there is none.</summary>
    public int AfterStep { get; init; }
}
