namespace Labs.Simulation;

/// <summary>Identifies a place in a node's state that holds a value, such as <c>Server._log[3]</c>, by its parent and its last
/// segment.</summary>
/// <remarks>Paths form a tree. Its roots are the <i>main objects</i>, the student's top-level objects such as a server, and below them are
/// fields and collection items. All nodes share the same paths, so a flag is set if it was true on any node at any time.</remarks>
/// <param name="Parent">The index of the enclosing path in <see cref="FieldLog.Paths"/>; -1 for a main object.</param>
/// <param name="Name">The name of a main object's class, the name of a field, or an item's key or index in square brackets.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FieldPath(int Parent, string Name)
{
    /// <summary>Whether the value is a time or a duration.</summary>
    public bool IsTime { get; init; }

    /// <summary>Whether the value is something that code waits for, such as a task or a channel.</summary>
    public bool IsWait { get; init; }

    /// <summary>Whether this stands for content that was left out, for example because of a size limit.</summary>
    public bool IsCut { get; init; }

    /// <summary>Whether this is a replicated state machine, which should be equal on all servers of a group at the same log
    /// index.</summary>
    public bool IsMachine { get; init; }

    /// <summary>Whether this is a main object from an earlier lab that the tested lab builds on, such as Raft under a key-value
    /// store.</summary>
    public bool IsOfLowerLab { get; init; }
}
