namespace Labs.Simulation;

/// <summary>Says what a <see cref="StateValue"/> means, so that reports and the picture of a run can interpret the state of any protocol,
/// for example to find its leader.</summary>
public enum StateRole
{
    /// <summary>A value without a special meaning, which is shown as text.</summary>
    Plain,

    /// <summary>The value names a role in which the node follows another node, such as <c>follower</c> or <c>backup</c>.</summary>
    Follows,

    /// <summary>The value names a role in which the node may be the next to lead, such as <c>candidate</c>.</summary>
    Stands,

    /// <summary>The value names a role in which the node leads other nodes, such as <c>leader</c> or <c>primary</c>.</summary>
    Leads,

    /// <summary>The number of the current term, view or ballot. It determines the color of the node's column in the picture.</summary>
    Epoch,

    /// <summary>A log, as entries of the form <c>EPOCH:TEXT</c> that are separated by spaces, such as <c>1:a 1:b 2:c</c>.</summary>
    /// <remarks>A leading item without a colon stands for the omitted start of the log. In <c>40 2:c</c>, 40 entries are omitted.</remarks>
    Log,

    /// <summary>The index up to which the log is committed.</summary>
    Commit,

    /// <summary>The nodes from which network faults have cut this node off. The simulator records this value itself.</summary>
    Cut,

    /// <summary>A value that the student's own code has registered with <c>INode.Show</c>, which is shown as text.</summary>
    Own,

    /// <summary>A placeholder for state that can't be read, because the student hasn't implemented the optional interface (the
    /// <i>probe</i>) that exposes it. The value's name is the name of that interface.</summary>
    MissingProbe,
}
