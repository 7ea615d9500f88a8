namespace Labs.Simulation;

/// <summary>A place that holds a value: one of a node's main objects, a field, or an item of a collection.</summary>
/// <param name="Parent">The number of the path that contains it; -1 for a main object.</param>
/// <param name="Name">The name of a class or a field, or a key or an index in square brackets.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FieldPath(int Parent, string Name)
{
    /// <summary>Whether it has held a time or a duration.</summary>
    public bool IsTime { get; init; }

    /// <summary>Whether it has held a task or a channel, or anything else that code waits for.</summary>
    public bool IsWait { get; init; }

    /// <summary>Whether some of its content was left out, at any time.</summary>
    public bool IsCut { get; init; }

    /// <summary>Whether it is a state machine, which should be the same on all servers of a group at the same index.</summary>
    public bool IsMachine { get; init; }

    /// <summary>Whether it is a main object of a lab that the tested one builds on.</summary>
    public bool IsOfLowerLab { get; init; }
}
