namespace Labs.Simulation;

/// <summary>The kind of an effect, which is an action with consequences beyond the running code, such as a send or a save.</summary>
/// <remarks>A planned crash happens just before or after an effect.</remarks>
public enum EffectKind
{
    /// <summary>A request was sent.</summary>
    Send,

    /// <summary>A reply was sent.</summary>
    Reply,

    /// <summary>State was saved.</summary>
    Save,

    /// <summary>A callback of the lab's contract was called, such as an apply.</summary>
    Callback,

    /// <summary>An activity was started.</summary>
    Start,

    /// <summary>A part of a file, or the rest of it, was written to a <see cref="SharedFolder"/>.</summary>
    Write,

    /// <summary>A file of a <see cref="SharedFolder"/> was renamed.</summary>
    Rename,
}
