namespace Labs.Simulation;

/// <summary>Whether a planned crash comes just before or just after an <i>effect</i>, an action of the node such as a send or a
/// save.</summary>
public enum Boundary
{
    /// <summary>The crash comes first, so the effect doesn't happen.</summary>
    Before,

    /// <summary>The effect happens, but nothing after it.</summary>
    After,
}
