namespace Labs.Grader.Tests;

/// <summary>How <see cref="MutantRuns"/> puts a solution together.</summary>
[Flags]
public enum Setup
{
    /// <summary>Without its optional probe, and on the reference solutions of earlier labs.</summary>
    None = 0,

    /// <summary>With its optional probe.</summary>
    Probe = 1,

    /// <summary>On the suite's models of earlier labs.</summary>
    Models = 2,
}
