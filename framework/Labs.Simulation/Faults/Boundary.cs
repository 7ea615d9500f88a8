namespace Labs.Simulation;

/// <summary>The moment of a planned crash, relative to an effect.</summary>
public enum Boundary
{
    /// <summary>The crash comes first, so the effect doesn't happen.</summary>
    Before,

    /// <summary>The effect happens, but nothing after it.</summary>
    After,
}
