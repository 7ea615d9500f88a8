namespace Labs.Grader.Authoring;

/// <summary>A solution that tests a suite: usually one with a known bug, but also a variant, a stub or a vacuous one.</summary>
/// <param name="Title">The description of the bug or of the variant, in a sentence.</param>
/// <param name="Rule">The rule that it breaks, as a section of the paper; empty unless it comes from a mutant's file.</param>
/// <param name="Expect">The expected kinds of failure; empty for any.</param>
/// <param name="Files">All files of the solution, including the bug.</param>
internal sealed record Mutant(string Name, string Title, string Rule, IReadOnlyList<string> Expect, IReadOnlyList<SourceFile> Files)
{
    /// <summary>Whether it does next to nothing, so that no scenario may pass.</summary>
    public bool IsVacuous { get; init; }

    /// <summary>What it omits; null unless it is a stub.</summary>
    public Stub? Stub { get; init; }

    /// <summary>Its minimum failure rate in one scenario; null if it only has to lose points.</summary>
    public FailureShare? Share { get; init; }

    /// <summary>The ids of the lab's rules by which a search must find it.</summary>
    public IReadOnlyList<string> Breaks { get; init; } = [];

    /// <summary>The name of a scenario that shows the bug; null if none is known.</summary>
    public string? ShownIn { get; init; }

    /// <summary>The warnings about its file's header.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}
