namespace Labs.Grader.Tests;

/// <summary>A student's repository with the lab <c>keeper</c> and a solution, in a temporary folder.</summary>
internal sealed class KeeperCourse : IDisposable
{
    /// <summary>The path of the solution's main file.</summary>
    public const string Server = "labs/keeper/src/KeeperServer.cs";

    /// <summary>The path of the file that <see cref="WriteMine"/> writes.</summary>
    public const string Mine = "labs/keeper/my-tests/Mine.cs";

    private static readonly CourseFolders Places = new();

    private readonly ScratchFolder _folder = Places.Take();

    public KeeperCourse()
    {
        string lab = Path.Combine(LabsProcess.Root, "labs", "keeper");
        Write("labs/keeper/lab.json", File.ReadAllText(Path.Combine(lab, "lab.json")));
        FixtureLab.Copy("keeper", Root, "api", "tests");
        foreach (string file in Directory.EnumerateFiles(Path.Combine(LabsProcess.Root, "solutions-private", "keeper", "src"), "*.cs"))
            Write($"labs/keeper/src/{Path.GetFileName(file)}", File.ReadAllText(file));
    }

    /// <summary>The repository's root.</summary>
    public string Root => _folder.Path;

    /// <summary>Returns the full path of a file.</summary>
    public string PathOf(string path) => Path.Combine(Root, path);

    /// <summary>Saves a file in one step.</summary>
    public void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(path))!);
        _folder.Write("new", text);
        File.Move(PathOf("new"), PathOf(path), overwrite: true);
    }

    /// <summary>Writes a class with own scenarios, whose members begin in line 3.</summary>
    public void WriteMine(string members) => Write(Mine, $"using Labs.KeeperLab.Tests;\npublic class Mine {{\n{members}\n}}");

    /// <summary>Runs a command in the root.</summary>
    public LabsProcess.Outcome Run(params string[] arguments) => LabsProcess.RunWith([("LABS_ROOT", Root)], Root, arguments);

    /// <summary>Grades the lab with one worker.</summary>
    public LabsProcess.Outcome Grade(params string[] options) => Run(["grade", "keeper", "--jobs", "1", .. options]);

    /// <inheritdoc/>
    public void Dispose() => Places.Release(_folder);
}
