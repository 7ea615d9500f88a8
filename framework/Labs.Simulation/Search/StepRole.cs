namespace Labs.Simulation;

/// <summary>The effect of a plan's step on the nodes.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum StepRole
{
    /// <summary>The step may call a node or move its clock, as an operation of a client does.</summary>
    Input,

    /// <summary>The step calls no node: it waits, delivers messages, ends a fault, or changes how the trial goes on.</summary>
    Passive,

    /// <summary>The step crashes a node.</summary>
    Crash,

    /// <summary>The step pauses a node.</summary>
    Pause,

    /// <summary>The step cuts links.</summary>
    Cut,

    /// <summary>The step loses or holds messages.</summary>
    Loss,

    /// <summary>The step duplicates a message.</summary>
    Duplicate,
}
