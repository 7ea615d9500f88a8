using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>The files from which a lab's suite is built.</summary>
internal static partial class SuiteInputs
{
    private static readonly string[] SuiteFolders = ["api", "tests"];

    // labs/Suites.targets has the same list.
    private static readonly string[] Extensions = [".cs", ".csproj", ".json", ".plan", ".props", ".targets", ".txt"];

    /// <summary>Lists the folders in <c>labs/</c> that a lab's projects need, directly or not, beginning with its own.</summary>
    public static IReadOnlyList<string> FoldersOf(string labs, string lab)
    {
        List<string> folders = [lab];
        for (int next = 0; next < folders.Count; next++)
            folders.AddRange([.. UsedBy(labs, folders[next]).Except(folders).Order(StringComparer.Ordinal)]);
        return folders;
    }

    /// <summary>Lists the sources of a suite, and those that it may use from other labs. Points are not among them.</summary>
    /// <param name="labs">The folder of the labs.</param>
    /// <param name="lab">The lab's name.</param>
    /// <param name="withHidden">Whether to list the lab's hidden scenarios. Those of other labs are never listed.</param>
    public static IEnumerable<string> FilesOf(string labs, string lab, bool withHidden = true) =>
        from place in PlacesOf(labs, lab)
        from path in File.Exists(place) ? [place] : Directory.Exists(place) ? Walk(place) : []
        let names = Path.GetRelativePath(labs, path).Split(Path.DirectorySeparatorChar, 2)
        where (withHidden && names[0] == lab) || !IsHidden(names[^1])
        select path;

    /// <summary>Whether a file is in the folder of the hidden scenarios.</summary>
    /// <param name="path">The file's path in its lab.</param>
    public static bool IsHidden(string path) =>
        path.Replace(Path.DirectorySeparatorChar, '/').StartsWith($"{Lab.HiddenFolder}/", StringComparison.Ordinal);

    /// <summary>Whether a file is of a kind from which suites are built.</summary>
    public static bool IsSource(string path) => Extensions.Contains(Path.GetExtension(path));

    /// <summary>Lists the places that contain the files of <see cref="FilesOf"/>. They don't have to exist.</summary>
    /// <remarks>Of a lab that a model replaces, only the contract counts, and the files that projects name. A handout may lack the
    /// rest.</remarks>
    public static IEnumerable<string> PlacesOf(string labs, string lab)
    {
        var (folders, replaced) = (FoldersOf(labs, lab), ReplacedFor(labs, lab));
        var named = folders.Except(replaced).SelectMany(folder => NamedBy(Path.Combine(labs, folder)))
            .Select(path => path.Contains('*', StringComparison.Ordinal) ? Path.GetDirectoryName(path.Split('*')[0])! : path);
        return folders.SelectMany(folder => !replaced.Contains(folder) ? PlacesIn(Path.Combine(labs, folder)) : Needed(folder));

        IEnumerable<string> Needed(string folder)
        {
            string contract = Path.Combine(labs, folder, SuiteFolders[0]);
            return named.Where(path => FolderOf(labs, path) == folder && FolderOf(contract, path) == "..").Distinct().Prepend(contract);
        }
    }

    /// <summary>Lists the lower labs that models replace by default, in a lab and in all labs that it needs.</summary>
    public static IReadOnlyList<string> ReplacedFor(string labs, string lab)
    {
        var files = FoldersOf(labs, lab).Select(folder => Path.Combine(labs, folder, Lab.FileName));
        Lab[] all = [.. files.Where(File.Exists).Select(Lab.Load)];
        return [.. all.SelectMany(one => one.WithModel).Except(all.SelectMany(one => one.BuildsOn.Except(one.WithModel)))];
    }

    /// <summary>Hashes the files of <see cref="FilesOf"/>.</summary>
    public static string HashOf(string labs, string lab, bool withHidden = true) => SourceHash.Of(
        from path in FilesOf(labs, lab, withHidden)
        select new SourceFile(Path.GetRelativePath(labs, path).Replace(Path.DirectorySeparatorChar, '/'), File.ReadAllBytes(path)));

    private static IEnumerable<string> UsedBy(string labs, string folder)
    {
        string labFile = Path.Combine(labs, folder, Lab.FileName);
        var referenced = NamedBy(Path.Combine(labs, folder)).Select(path => FolderOf(labs, path));
        return referenced.Where(name => name != "..").Concat(File.Exists(labFile) ? Lab.Load(labFile).BuildsOn : []);
    }

    private static IEnumerable<string> NamedBy(string folder) =>
        from project in FilesIn(folder)
        where project.EndsWith(".csproj", StringComparison.Ordinal)
        from include in RelativeInclude().Matches(File.ReadAllText(project))
        select Path.GetFullPath(include.Groups["path"].Value.Replace('\\', '/'), Path.GetDirectoryName(project)!);

    private static string FolderOf(string above, string path) => Path.GetRelativePath(above, path).Split(Path.DirectorySeparatorChar)[0];

    // A folder that is not a lab contains code that labs share.
    private static IEnumerable<string> PlacesIn(string folder) =>
        File.Exists(Path.Combine(folder, Lab.FileName)) ? SuiteFolders.Select(name => Path.Combine(folder, name)) : [folder];

    private static IEnumerable<string> FilesIn(string folder) =>
        File.Exists(folder) ? [folder] : PlacesIn(folder).Where(Directory.Exists).SelectMany(Walk);

    private static IEnumerable<string> Walk(string folder) => new DirectoryInfo(folder).EnumerateFileSystemInfos()
        .Where(entry => !entry.Name.StartsWith('.') && !SourceList.BuildOutput.Contains(entry.Name))
        .SelectMany(entry => entry is DirectoryInfo ? Walk(entry.FullName) : Extensions.Contains(entry.Extension) ? [entry.FullName] : []);

    [GeneratedRegex("""Include="(?<path>\.\.[^"]*)""", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex RelativeInclude();
}
