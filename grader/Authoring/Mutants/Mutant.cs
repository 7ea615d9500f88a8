namespace Labs.Grader.Authoring;

/// <summary>A solution whose correct grade is known, and which therefore tests a lab's test suite.</summary>
/// <remarks>Usually this is a mutant in the strict sense: the reference solution with a deliberate bug, which must cost points. The same
/// record also holds a <i>variant</i> (another correct design, which must get all points), a <i>stub</i> (see <see cref="Stub"/>) and a
/// <i>vacuous</i> solution (see <see cref="IsVacuous"/>). Most properties come from the header of the solution's file.</remarks>
/// <param name="Title">A sentence that describes the bug or the design; empty if the solution has no header.</param>
/// <param name="Rule">What the bug violates, as free text, such as a section of a paper; empty unless the solution comes from a mutant's
/// file.</param>
/// <param name="Expect">The expected kinds of failure, such as <c>safety</c>; empty for any kind. A mutant that fails in another way is
/// reported, but still counts as caught.</param>
/// <param name="Files">All files of the solution, with the changes applied.</param>
internal sealed record Mutant(string Name, string Title, string Rule, IReadOnlyList<string> Expect, IReadOnlyList<SourceFile> Files)
{
    /// <summary>Whether the solution does next to nothing, and so must pass no scenario.</summary>
    public bool IsVacuous { get; init; }

    /// <summary>For a stub, which is correct except that it omits one feature, the scenarios that must notice; null for other
    /// solutions.</summary>
    public Stub? Stub { get; init; }

    /// <summary>The minimum rate at which the mutant must fail one scenario; null if the mutant only has to lose points.</summary>
    public FailureShare? Share { get; init; }

    /// <summary>The ids of the lab's rules (the requirements in its README) that the bug breaks.</summary>
    /// <remarks>Unlike <see cref="Rule"/>, this is verified: <c>rules --search</c> checks that the mutant violates each of them.</remarks>
    public IReadOnlyList<string> Breaks { get; init; } = [];

    /// <summary>The name of a scenario that is known to catch the bug, from the header line <c>shows:</c>; null without that
    /// line.</summary>
    public string? ShownIn { get; init; }

    /// <summary>Warnings about unknown keys in the file's header.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}
