using System.Collections.Concurrent;
using Labs.Grader.Terminal;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>The labs of a course, which are found by their folders.</summary>
/// <param name="Root">The repository; without one, the current folder. Commands save their files there.</param>
/// <param name="BuiltIn">Outside a repository, the folder of the labs that came with the tool. It is never changed.</param>
internal sealed record LabCatalog(string Root, string? BuiltIn = null)
{
    public const string RootVariable = "LABS_ROOT";

    private readonly ConcurrentDictionary<string, bool> _warned = new();

    /// <summary>The command's working directory, where the paths in its messages begin.</summary>
    public string Here { get; init; } = Root;

    /// <summary>The writer for the notice that a suite is being built, and for its warnings.</summary>
    public TextWriter Progress { get; init; } = TextWriter.Null;

    /// <summary>The token that interrupts the build of a suite, and the unpacking of a submission.</summary>
    public CancellationToken Cancel { get; init; }

    /// <summary>The cache of the user who runs the command; null if there is none.</summary>
    public CheckCache? Cache { get; init; }

    /// <summary>Whether the labs are those that came with the tool, because it runs outside a repository.</summary>
    public bool IsBuiltIn => BuiltIn is not null;

    /// <summary>The folder that contains <c>labs/</c>.</summary>
    public string Course => BuiltIn ?? Root;

    public string LabsFolder => Path.Combine(Course, "labs");

    /// <summary>The folder with the user's own work.</summary>
    public string DefaultSubmission => IsBuiltIn ? Root : LabsFolder;

    /// <summary>The folder of the reference solutions, which does not exist in a student's repository.</summary>
    /// <exception cref="GraderException">There are several such folders.</exception>
    public string SolutionsFolder => Only(Directory.GetDirectories(Root, "solutions-*")) ?? Path.Combine(Root, "solutions");

    /// <summary>Whether the repository has a folder of reference solutions, so that it is an instructor's.</summary>
    public bool IsInstructors => Directory.EnumerateDirectories(Root, "solutions-*").Any();

    /// <summary>Finds the course: the clone in which the grader was built, or for the installed tool, the repository around the current
    /// folder.</summary>
    public static LabCatalog Find(CommandContext context) => Locate(context) with
    {
        Here = context.Folder,
        Progress = context.Error,
        Cancel = context.Cancel,
        Cache = CheckCache.OfUser(context.Variable),
    };

    /// <summary>Lists the names of all labs.</summary>
    /// <remarks>A copy of a lab, such as <c>labs/raft-old</c>, is left out.</remarks>
    public IReadOnlyList<string> Labs() =>
        [.. Folders().Where(folder => OriginalOf(folder) is null).Order(StringComparer.Ordinal)];

    /// <summary>Reads a lab's <c>lab.json</c>.</summary>
    /// <exception cref="LabException">The file is missing or invalid.</exception>
    public Lab LabOf(string name) => Lab.Load(Path.Combine(LabsFolder, name, Lab.FileName));

    /// <summary>Lists the labs that a lab builds on, in the order of its <c>lab.json</c>.</summary>
    /// <exception cref="LabException">One of these labs is missing.</exception>
    public IReadOnlyList<Lab> LabsBelow(Lab lab, IEnumerable<string>? except = null) =>
    [
        .. lab.BuildsOn.Except(except ?? []).Select(name =>
            lab.WithModel.Contains(name) && !File.Exists(Path.Combine(LabsFolder, name, Lab.FileName))
                ? throw new LabException($"this course has no lab {name}, so {lab.Name} runs only on its model, in the simulation")
                : LabOf(name)),
    ];

    private static LabCatalog Locate(CommandContext context)
    {
        if (context.Variable(RootVariable) is { Length: > 0 } given)
        {
            string named = Path.TrimEndingDirectorySeparator(Path.GetFullPath(given, context.Folder));
            return new LabCatalog(RealPath.Like(context.Folder, named));
        }

        if (!Installation.IsPackage) return new LabCatalog(Installation.Folder);
        return Repository.RootAbove(context.Folder) is { } root ? new(root) : new(context.Folder, Installation.Folder);
    }

    // A copy may contain bugs, which would cost students points.
    private static string? Only(string[] solutions) => solutions switch
    {
        [] => null,
        [var only] => only,
        _ => throw new GraderException(
            $"there are several folders with reference solutions: {string.Join(", ", solutions.Order(StringComparer.Ordinal))}; move the copies elsewhere"),
    };

    /// <summary>Loads the suite of a lab, and prints its warnings the first time.</summary>
    /// <exception cref="InputException">There is no such lab.</exception>
    public BuiltSuite Open(string lab)
    {
        var built = BuiltSuite.Load(this, Require(lab));
        // Students can't change the lab.
        if (built.CourseRelease is not null && !IsInstructors) return built;
        bool isFirstTime = _warned.TryAdd(lab, true);
        foreach (string warning in isFirstTime ? built.Suite.Warnings : []) Progress.WriteLine(warning);
        return built;
    }

    /// <summary>Checks the name of a lab that the user has given, and returns it.</summary>
    /// <exception cref="InputException">No lab has this name.</exception>
    public string Require(string lab)
    {
        var labs = Labs();
        if (labs.Contains(lab)) return lab;
        string hint = Folders().Contains(lab)
            ? $"its lab.json has the name '{OriginalOf(lab)}'; to use a copy of a lab, write {OriginalOf(lab)} --submission labs/{lab}"
            : Nearest.Hint(lab, labs);
        throw new InputException($"there is no lab '{lab}'; {hint}");
    }

    private string[] Folders()
    {
        if (!Directory.Exists(LabsFolder))
            throw new InputException($"{Root} has no folder labs; restore it, or set {RootVariable} to the repository of the course");
        var options = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 1 };
        var files = Directory.EnumerateFiles(LabsFolder, Lab.FileName, options);
        string[] folders = [.. files.Select(path => Path.GetFileName(Path.GetDirectoryName(path)!))];
        return IsBuiltIn && folders.Length == 0
            ? throw new InputException($"this copy of the tool contains no labs; run it in the repository of a course, or set {RootVariable} to one")
            : folders;
    }

    // A copy still has the original's name in its lab.json. Returns null if the folder is not a copy.
    private string? OriginalOf(string folder)
    {
        try
        {
            string name = LabOf(folder).Name;
            return name == folder ? null : name;
        }
        catch (LabException)
        {
            // A command that uses this lab will report the error.
            return null;
        }
    }
}
