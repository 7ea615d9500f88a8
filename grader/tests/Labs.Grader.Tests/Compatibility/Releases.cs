using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>The folder with a sample of what each release wrote, and with the promises of the last one.</summary>
internal static class Releases
{
    /// <summary>The name of the file with the scenarios that a release has added.</summary>
    public const string ScenariosName = "scenarios.txt";

    /// <summary>The repository's root, with the real labs.</summary>
    public static string Root { get; } = Repository.RootAbove(AppContext.BaseDirectory)!;

    public static string Folder { get; } = Path.Combine(Root, "grader", "tests", "releases");

    public static string PathOf(string release, string file) => Path.Combine(Folder, release, file);

    /// <summary>Lists the scenarios that some releases have added, by lab.</summary>
    public static IEnumerable<SurfaceItem> ScenariosAddedIn(Func<string, bool> isChosen) =>
        from folder in new DirectoryInfo(Folder).GetDirectories()
        where Release.IsVersion(folder.Name) && isChosen(folder.Name) && File.Exists(PathOf(folder.Name, ScenariosName))
        from item in SurfaceItem.Parse(File.ReadAllText(PathOf(folder.Name, ScenariosName)))
        select item;

    /// <summary>Runs a command on the real labs, in the folder of the releases.</summary>
    public static LabsProcess.Outcome Run(params string[] arguments) => LabsProcess.RunWith([("LABS_ROOT", Root)], Folder, arguments);
}
