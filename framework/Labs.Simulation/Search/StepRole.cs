namespace Labs.Simulation;

/// <summary>Classifies a step of a search (a scenario with random steps) by what it does to the nodes.</summary>
/// <remarks>Code that presents or explains a run uses the role to tell faults from other steps. The role doesn't affect the run.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum StepRole
{
    /// <summary>The step may call a node, as a client's operation does, or move a node's clock. This is the default.</summary>
    Input,

    /// <summary>The step calls no node: it waits, delivers messages, ends a fault, or changes how the trial goes on.</summary>
    Passive,

    /// <summary>The step crashes a node.</summary>
    Crash,

    /// <summary>The step pauses a node.</summary>
    Pause,

    /// <summary>The step cuts links.</summary>
    Cut,

    /// <summary>The step loses messages, or holds them back.</summary>
    Loss,

    /// <summary>The step duplicates a message.</summary>
    Duplicate,
}
