namespace Labs.Simulation;

/// <summary>The kind of an effect, which is an action with consequences beyond the running code, such as a send or a save.</summary>
/// <remarks>A scenario can plan a crash just before or just after an effect, for example between a save and the reply.</remarks>
public enum EffectKind
{
    /// <summary>A request was sent.</summary>
    Send,

    /// <summary>A reply was sent.</summary>
    Reply,

    /// <summary>State was saved.</summary>
    Save,

    /// <summary>The node called back into the lab's tests, for example to apply a command.</summary>
    Callback,

    /// <summary>A background task was started with <c>INode.Start</c>.</summary>
    Start,

    /// <summary>A part of a file, or the rest of it, was written to a <see cref="SharedFolder"/>.</summary>
    Write,

    /// <summary>A file of a <see cref="SharedFolder"/> was renamed.</summary>
    Rename,
}
