using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Lets a failure report point to the line of the failed scenario in the student's copy of the tests.</summary>
/// <remarks>The compiler recorded paths of the machine that built the tests, so they are rewritten relative to the repository's root.
/// Students don't get hidden tests, so a location in those is never returned.</remarks>
/// <param name="Lab">The lab's name, which is also the name of its folder.</param>
/// <param name="Begin">Where the scenario begins, with the path that the compiler recorded. The line is 0 if it is unknown.</param>
internal sealed record TestSource(string Lab, SourceLine Begin)
{
    private static readonly string[] TestFolders = ["tests", MyPlan.Folder];

    /// <summary>Returns the source of a scenario, or null if the scenario is hidden or takes its steps from a saved plan.</summary>
    public static TestSource? Of(string lab, Scenario? scenario) =>
        scenario is { IsHidden: false, Plan: null } ? new TestSource(lab, scenario.Source) : null;

    /// <summary>Returns the line that began the scenario's current phase, or else the scenario's first line. Returns null if neither is in
    /// a file that students get.</summary>
    /// <param name="story">The sentence with which the scenario announced that phase, such as "the leader is cut off"; null if it has
    /// announced none.</param>
    public SourceLine? LineOf(Announcement? story) => InRepository(story?.Source) ?? InRepository(Begin);

    /// <summary>Formats <see cref="LineOf"/> as <c>labs/LAB/tests/FILE.cs:LINE</c>, or as only the path if the line number is
    /// unknown.</summary>
    public string? PlaceOf(Announcement? story)
    {
        var line = LineOf(story);
        return line?.Line > 0 ? $"{line.File}:{line.Line}" : line?.File;
    }

    // Turns "/any/folder/raft/tests/X.cs" into "labs/raft/tests/X.cs". Returns null for a hidden file, or a file outside the lab's tests.
    private SourceLine? InRepository(SourceLine? line)
    {
        if (line is null)
            return null;
        string path = $"/{line.File}".Replace('\\', '/');
        int start = TestFolders.Max(folder => path.LastIndexOf($"/{Lab}/{folder}/", StringComparison.OrdinalIgnoreCase));
        if (start < 0)
            return null;
        string inLab = path[(start + $"/{Lab}/".Length)..];
        if (inLab.StartsWith($"{Testing.Lab.HiddenFolder}/", StringComparison.Ordinal))
            return null;
        return line with { File = $"labs/{Lab}/{inLab}" };
    }
}
