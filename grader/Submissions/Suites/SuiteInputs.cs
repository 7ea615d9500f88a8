using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>The files from which a lab's suite is built.</summary>
/// <remarks>They are in its folders <c>api</c> and <c>tests</c>, and in those of the labs that it needs. A lab needs those that it builds
/// on, and those that its project files include, as in <c>Include="../../raft/api/Labs.Raft.Api.csproj"</c>. MSBuild is not asked: a
/// regular expression finds these paths, and only those that begin with <c>..</c>. <see cref="FoldersOf"/> finds the needed labs,
/// <see cref="SearchRoots"/> their paths, and <see cref="FilesOf"/> the files there. In all methods, <c>labs</c> is the path of the folder
/// <c>labs/</c>.</remarks>
internal static partial class SuiteInputs
{
    private const string ContractFolder = "api";

    private static readonly string[] SuiteFolders = [ContractFolder, "tests"];

    // labs/Suites.targets has the same list.
    private static readonly string[] Extensions = [".cs", ".csproj", ".json", ".plan", ".props", ".targets", ".txt"];

    /// <summary>Lists the names of the folders in <c>labs/</c> that a lab's projects need, directly or not, beginning with its
    /// own.</summary>
    public static IReadOnlyList<string> FoldersOf(string labs, string lab)
    {
        List<string> folders = [lab];
        for (int next = 0; next < folders.Count; next++)
            folders.AddRange([.. DirectlyNeededBy(labs, folders[next]).Except(folders).Order(StringComparer.Ordinal)]);
        return folders;
    }

    /// <summary>Lists the sources of a suite, and those that it may use from other labs. A <c>lab.json</c> is not among them.</summary>
    /// <param name="withHidden">Whether to list the lab's hidden scenarios. Those of other labs are never listed.</param>
    public static IEnumerable<string> FilesOf(string labs, string lab, bool withHidden = true) =>
        from root in SearchRoots(labs, lab)
        from path in SourcesAt(root)
        let labAndRest = Path.GetRelativePath(labs, path).Split(Path.DirectorySeparatorChar, 2)
        let listsHidden = withHidden && labAndRest[0] == lab
        where listsHidden || !IsHidden(labAndRest[^1])
        select path;

    /// <summary>Whether a file is in the folder of the hidden scenarios.</summary>
    /// <param name="path">The file's path in its lab.</param>
    public static bool IsHidden(string path) =>
        path.Replace(Path.DirectorySeparatorChar, '/').StartsWith($"{Lab.HiddenFolder}/", StringComparison.Ordinal);

    /// <summary>Whether a file is of a kind from which suites are built.</summary>
    public static bool IsSource(string path) => Extensions.Contains(Path.GetExtension(path));

    /// <summary>Lists the paths of the folders and single files that <see cref="FilesOf"/> searches. They may not exist.</summary>
    /// <remarks>Of a lab that a model replaces, only the contract counts, and the files that the other labs' projects include from it. A
    /// handout may lack the rest.</remarks>
    public static IEnumerable<string> SearchRoots(string labs, string lab)
    {
        var needed = FoldersOf(labs, lab);
        var replaced = ReplacedFor(labs, lab);
        var included = needed.Except(replaced).SelectMany(name => IncludedPaths(Path.Combine(labs, name))).Select(WithoutWildcard);
        return needed.SelectMany(name => replaced.Contains(name) ? RootsOfReplaced(name) : SourceFolders(Path.Combine(labs, name)));

        IEnumerable<string> RootsOfReplaced(string name)
        {
            string contract = Path.Combine(labs, name, ContractFolder);
            return included.Where(path => FirstNameBelow(labs, path) == name && IsOutside(contract, path)).Distinct().Prepend(contract);
        }
    }

    /// <summary>Lists the lower labs that models replace by default, in a lab and in all labs that it needs.</summary>
    /// <remarks>A lab is not listed if one of them builds on it without a model.</remarks>
    public static IReadOnlyList<string> ReplacedFor(string labs, string lab)
    {
        var files = FoldersOf(labs, lab).Select(folder => Path.Combine(labs, folder, Lab.FileName));
        Lab[] all = [.. files.Where(File.Exists).Select(Lab.Load)];
        var usedWithoutModel = all.SelectMany(needed => needed.BuildsOn.Except(needed.WithModel));
        return [.. all.SelectMany(needed => needed.WithModel).Except(usedWithoutModel)];
    }

    /// <summary>Hashes the files of <see cref="FilesOf"/>.</summary>
    public static string HashOf(string labs, string lab, bool withHidden = true) => SourceHash.Of(
        from path in FilesOf(labs, lab, withHidden)
        select new SourceFile(Path.GetRelativePath(labs, path).Replace(Path.DirectorySeparatorChar, '/'), File.ReadAllBytes(path)));

    private static IEnumerable<string> DirectlyNeededBy(string labs, string name)
    {
        string labFile = Path.Combine(labs, name, Lab.FileName);
        var included = IncludedPaths(Path.Combine(labs, name)).Where(path => !IsOutside(labs, path));
        return included.Select(path => FirstNameBelow(labs, path)).Concat(File.Exists(labFile) ? Lab.Load(labFile).BuildsOn : []);
    }

    // The full paths that the projects of an entry of 'labs/' include. The entry may also be a single file.
    private static IEnumerable<string> IncludedPaths(string entry) =>
        from project in File.Exists(entry) ? [entry] : SourceFolders(entry).Where(Directory.Exists).SelectMany(SourcesBelow)
        where project.EndsWith(".csproj", StringComparison.Ordinal)
        from include in RelativeInclude().Matches(File.ReadAllText(project))
        select Path.GetFullPath(include.Groups["path"].Value.Replace('\\', '/'), Path.GetDirectoryName(project)!);

    // 'tests/Model/*.cs' becomes 'tests/Model'.
    private static string WithoutWildcard(string path) =>
        path.Contains('*', StringComparison.Ordinal) ? Path.GetDirectoryName(path.Split('*')[0])! : path;

    // For 'labs' and 'labs/raft/api', this is 'raft'. For a path outside the folder, it is '..'.
    private static string FirstNameBelow(string folder, string path) =>
        Path.GetRelativePath(folder, path).Split(Path.DirectorySeparatorChar)[0];

    private static bool IsOutside(string folder, string path) => FirstNameBelow(folder, path) == "..";

    // A folder that is not a lab contains code that labs share.
    private static IEnumerable<string> SourceFolders(string folder) =>
        File.Exists(Path.Combine(folder, Lab.FileName)) ? SuiteFolders.Select(name => Path.Combine(folder, name)) : [folder];

    private static IEnumerable<string> SourcesAt(string path)
    {
        if (File.Exists(path)) return [path];
        return Directory.Exists(path) ? SourcesBelow(path) : [];
    }

    private static IEnumerable<string> SourcesBelow(string folder)
    {
        foreach (var entry in new DirectoryInfo(folder).EnumerateFileSystemInfos())
        {
            if (entry.Name.StartsWith('.') || Folders.BuildOutput.Contains(entry.Name)) continue;
            if (entry is DirectoryInfo)
            {
                foreach (string path in SourcesBelow(entry.FullName)) yield return path;
            }
            else if (Extensions.Contains(entry.Extension))
            {
                yield return entry.FullName;
            }
        }
    }

    [GeneratedRegex("""Include="(?<path>\.\.[^"]*)""", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex RelativeInclude();
}
