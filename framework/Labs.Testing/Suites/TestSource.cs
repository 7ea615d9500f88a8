using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The place of a scenario's code in a student's repository.</summary>
/// <param name="Lab">The lab's name.</param>
/// <param name="Begin">The scenario's file as the compiler was given it, and its line; 0 if that is unknown.</param>
internal sealed record TestSource(string Lab, SourceLine Begin)
{
    private static readonly string[] Folders = ["tests", MyPlan.Folder];

    /// <summary>Returns the source of a scenario; null if it is hidden, or if a saved plan has its steps.</summary>
    public static TestSource? Of(string lab, Scenario? scenario) =>
        scenario is { IsHidden: false, Plan: null } ? new TestSource(lab, scenario.Source) : null;

    /// <summary>Returns the line of a story, or else that of the scenario, as <c>labs/LAB/tests/FILE.cs:LINE</c>.</summary>
    /// <returns>The place; null if neither is in a file of the lab that students get.</returns>
    public string? PlaceOf(Announcement? story) => InRepository(story?.Source) ?? InRepository(Begin);

    // The suite may have been built in any folder, and on another machine.
    private string? InRepository(SourceLine? line)
    {
        if (line is null)
            return null;
        string path = $"/{line.File}".Replace('\\', '/');
        int start = Folders.Max(folder => path.LastIndexOf($"/{Lab}/{folder}/", StringComparison.OrdinalIgnoreCase));
        if (start < 0)
            return null;
        string inLab = path[(start + $"/{Lab}/".Length)..];
        if (inLab.StartsWith($"{Testing.Lab.HiddenFolder}/", StringComparison.Ordinal))
            return null;
        return line.Line > 0 ? $"labs/{Lab}/{inLab}:{line.Line}" : $"labs/{Lab}/{inLab}";
    }
}
