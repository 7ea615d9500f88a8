using System.Collections.Concurrent;
using Labs.Grader.Terminal;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Gives a command access to the course that it works on: finds the repository, lists its labs, and loads their test
/// suites.</summary>
/// <remarks>There is no index of labs. A lab is any folder <c>labs/NAME</c> that contains a <c>lab.json</c> with that name. The installed
/// tool can also run outside a repository, and then uses the labs that are bundled with it. So read labs from <see cref="Course"/>, but
/// write files only below <see cref="Root"/>.</remarks>
/// <param name="Root">The root of the repository, or the current folder if there is no repository.</param>
/// <param name="BuiltIn">Outside a repository, the read-only folder with the tool's bundled labs; otherwise null.</param>
internal sealed record LabCatalog(string Root, string? BuiltIn = null)
{
    /// <summary>The environment variable with which the user can name the repository explicitly.</summary>
    public const string RootVariable = "LABS_ROOT";

    // Used as a set: the labs whose warnings have already been printed.
    private readonly ConcurrentDictionary<string, bool> _warnedLabs = new();

    /// <summary>The command's working directory. Paths in messages are shown relative to it.</summary>
    public string WorkingFolder { get; init; } = Root;

    /// <summary>The writer for the notice that a suite is being built, and for its warnings.</summary>
    public TextWriter Progress { get; init; } = TextWriter.Null;

    /// <summary>The token that interrupts the build of a suite, and the unpacking of a submission.</summary>
    public CancellationToken Cancel { get; init; }

    /// <summary>The current user's cache of the results of compiling and checking submissions; null if there is none.</summary>
    public CompileCache? Cache { get; init; }

    /// <summary>Whether the labs are those that came with the tool, because it runs outside a repository.</summary>
    public bool IsBuiltIn => BuiltIn is not null;

    /// <summary>The folder that contains <c>labs/</c>; the same as <see cref="Root"/> unless the labs are built in.</summary>
    public string Course => BuiltIn ?? Root;

    public string LabsFolder => Path.Combine(Course, "labs");

    /// <summary>The folder with the user's own work, which is used if a command names no submission.</summary>
    public string DefaultSubmission => IsBuiltIn ? Root : LabsFolder;

    /// <summary>The folder of the reference solutions, which does not exist in a student's repository.</summary>
    /// <exception cref="GraderException">There are several such folders.</exception>
    public string SolutionsFolder => SingleSolutions(Directory.GetDirectories(Root, "solutions-*")) ?? Path.Combine(Root, "solutions");

    /// <summary>Whether the repository has a folder of reference solutions, so that it is an instructor's.</summary>
    public bool HasSolutions => Directory.EnumerateDirectories(Root, "solutions-*").Any();

    /// <summary>Finds the course for a command.</summary>
    /// <remarks><see cref="RootVariable"/> takes precedence. Without it, a grader that was built in a clone uses that clone. The installed
    /// tool uses the repository around the current folder, or else its bundled labs.</remarks>
    public static LabCatalog Find(CommandContext context) => Locate(context) with
    {
        WorkingFolder = context.Folder,
        Progress = context.Error,
        Cancel = context.Cancel,
        Cache = CompileCache.OfUser(context.Variable),
    };

    /// <summary>Lists the names of all labs.</summary>
    /// <remarks>A copy of a lab, such as <c>labs/raft-old</c>, is left out.</remarks>
    public IReadOnlyList<string> Labs() =>
        [.. LabFolderNames().Where(folder => OriginalOf(folder) is null).Order(StringComparer.Ordinal)];

    /// <summary>Reads a lab's <c>lab.json</c>.</summary>
    /// <exception cref="LabException">The file is missing or invalid.</exception>
    public Lab LabOf(string name) => Lab.Load(Path.Combine(LabsFolder, name, Lab.FileName));

    /// <summary>Lists the labs that a lab builds on, in the order of its <c>lab.json</c>.</summary>
    /// <remarks>A suite can replace the student's solution of an earlier lab with a fake, called a <i>model</i>.
    /// <see cref="Lab.WithModel"/> lists the labs that are replaced by default. A course may omit such a lab altogether, and this method
    /// then throws unless the lab is in <paramref name="except"/>.</remarks>
    /// <param name="except">The labs to leave out, such as those that a model replaces.</param>
    /// <exception cref="LabException">One of the listed labs is missing.</exception>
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
            // Treat symbolic links as the working directory's path does, so that relative paths between the two take no detour.
            return new LabCatalog(RealPath.ResolveLike(context.Folder, named));
        }

        if (!Installation.IsPackage) return new LabCatalog(Installation.Folder);
        return Repository.RootAbove(context.Folder) is { } root ? new(root) : new(context.Folder, Installation.Folder);
    }

    // Returns the only folder of solutions, or null if there is none. Several are an error, because picking a stray copy that contains bugs
    // would cost students points.
    private static string? SingleSolutions(string[] solutions) => solutions switch
    {
        [] => null,
        [var only] => only,
        _ => throw new GraderException(
            $"there are several folders with reference solutions: {string.Join(", ", solutions.Order(StringComparer.Ordinal))}; move the copies elsewhere"),
    };

    /// <summary>Loads the suite of a lab, building it first if necessary, and prints its warnings the first time.</summary>
    /// <exception cref="InputException">There is no such lab.</exception>
    public BuiltSuite LoadSuite(string lab)
    {
        var built = BuiltSuite.Load(this, Require(lab));
        // A released course without solutions is a student's repository. The warnings are for the lab's author, so students don't get them.
        if (built.CourseRelease is not null && !HasSolutions) return built;
        bool isFirstTime = _warnedLabs.TryAdd(lab, true);
        foreach (string warning in isFirstTime ? built.Suite.Warnings : []) Progress.WriteLine(warning);
        return built;
    }

    /// <summary>Checks the name of a lab that the user has given, and returns it.</summary>
    /// <exception cref="InputException">No lab has this name.</exception>
    public string Require(string lab)
    {
        var labs = Labs();
        if (labs.Contains(lab)) return lab;
        string hint = LabFolderNames().Contains(lab)
            ? $"its lab.json has the name '{OriginalOf(lab)}'; to use a copy of a lab, write {OriginalOf(lab)} --submission labs/{lab}"
            : DidYouMean.Hint(lab, labs);
        throw new InputException($"there is no lab '{lab}'; {hint}");
    }

    // Lists the folders that contain a lab.json, including copies of labs.
    private string[] LabFolderNames()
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

    // Returns the name of the lab that a folder is a copy of, or null if it is not a copy. A copy is recognized by its lab.json, which
    // still has the original's name.
    private string? OriginalOf(string folder)
    {
        try
        {
            string name = LabOf(folder).Name;
            return name == folder ? null : name;
        }
        catch (LabException)
        {
            // Treat a folder with a broken lab.json as a lab. A command that uses this lab will report the error.
            return null;
        }
    }
}
