namespace Labs.Grader.Tests;

/// <summary>The checks that find a violation.</summary>
[Flags]
internal enum Seen
{
    /// <summary>The check of the sources.</summary>
    InSources = 1,

    /// <summary>The check of the assembly.</summary>
    InAssembly = 2,

    /// <summary>Both checks.</summary>
    InBoth = InSources | InAssembly,
}
