using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The place of a scenario's code in a student's repository.</summary>
/// <param name="Begin">The scenario's file as the compiler was given it, and its line; 0 if that is unknown.</param>
internal sealed record TestSource(string Lab, SourceLine Begin)
{
    private static readonly string[] Folders = ["tests", MyPlan.Folder];

    /// <summary>Returns the source of a scenario; null if it is hidden, or if a saved plan has its steps.</summary>
    public static TestSource? Of(string lab, Scenario? scenario) =>
        scenario is { IsHidden: false, Plan: null } ? new TestSource(lab, scenario.Source) : null;

    /// <summary>Returns the line of a story, or else that of the scenario; null if neither is in a file that students get.</summary>
    public SourceLine? LineOf(Announcement? story) => InRepository(story?.Source) ?? InRepository(Begin);

    /// <summary>Returns that line as <c>labs/LAB/tests/FILE.cs:LINE</c>, or only its file if its number is unknown.</summary>
    public string? PlaceOf(Announcement? story)
    {
        var line = LineOf(story);
        return line?.Line > 0 ? $"{line.File}:{line.Line}" : line?.File;
    }

    // The suite may have been built in any folder, and on another machine.
    private SourceLine? InRepository(SourceLine? line)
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
        return line with { File = $"labs/{Lab}/{inLab}" };
    }
}
