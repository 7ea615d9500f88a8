namespace Labs.Simulation;

/// <summary>The meaning of a part of a node's state in a picture of the run.</summary>
public enum StateRole
{
    /// <summary>The state is shown as text.</summary>
    Plain,

    /// <summary>The node's role, such as <c>follower</c> or <c>backup</c>: it waits for others.</summary>
    Follows,

    /// <summary>The node's role, such as <c>candidate</c>: it may be the next to lead.</summary>
    Stands,

    /// <summary>The node's role, such as <c>leader</c> or <c>primary</c>: others wait for it.</summary>
    Leads,

    /// <summary>The number of the current term, view or ballot: it gives the node's column its color.</summary>
    Epoch,

    /// <summary>A log: entries with blanks between them, each its epoch, a colon and its text.</summary>
    /// <remarks>An entry without a colon describes the part of the log before the first entry.</remarks>
    Log,

    /// <summary>The index up to which the log is committed.</summary>
    Commit,

    /// <summary>The nodes that the node is cut off from.</summary>
    Cut,

    /// <summary>State that the node's own code shows, as text.</summary>
    Own,

    /// <summary>An optional probe that the student has not written. The state's name is that of the interface.</summary>
    MissingProbe,
}
