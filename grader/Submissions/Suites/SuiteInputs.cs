using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Lists and hashes the source files from which a lab's test suite is built, so that the grader can tell whether a build is
/// outdated, and which files a handout for students must contain.</summary>
/// <remarks>The sources are the lab's folders <c>api</c> and <c>tests</c>, and those of the labs and the shared code that it depends on
/// (see <see cref="LabsEntry"/>). A handout stores the hash beside each prebuilt suite, so the hash must be the same on every
/// machine.</remarks>
internal static class SuiteInputs
{
    // Keep this in step with the list in labs/Suites.targets.
    private static readonly string[] Extensions = [".cs", ".csproj", ".json", ".plan", ".props", ".targets", ".txt"];

    /// <summary>Hashes the relative paths and the contents of the files that <see cref="FilesOf"/> lists.</summary>
    public static string HashOf(string labsFolder, string lab, bool withHidden = true) => SourceHash.Of(
        from path in FilesOf(labsFolder, lab, withHidden)
        let name = Path.GetRelativePath(labsFolder, path).Replace(Path.DirectorySeparatorChar, '/')
        select new SourceFile(name, File.ReadAllBytes(path)));

    /// <summary>Lists the sources of a suite, and those that it may use from other labs. A <c>lab.json</c> is not among them.</summary>
    /// <param name="withHidden">Whether to list the lab's hidden scenarios. Those of other labs are never listed.</param>
    public static IEnumerable<string> FilesOf(string labsFolder, string lab, bool withHidden = true)
    {
        return SearchRoots(labsFolder, lab).SelectMany(SourcesAt).Where(IsListed);

        bool IsListed(string path)
        {
            string[] labAndRest = Path.GetRelativePath(labsFolder, path).Split(Path.DirectorySeparatorChar, 2);
            bool listsHidden = withHidden && labAndRest[0] == lab;
            return listsHidden || !IsHidden(labAndRest[^1]);
        }
    }

    /// <summary>Lists the paths of the folders and single files that <see cref="FilesOf"/> searches. They may not exist.</summary>
    /// <remarks>If a model (a fake in the suite) replaces an earlier lab, only the files of that lab that are still needed are searched,
    /// because a handout may omit the rest.</remarks>
    public static IEnumerable<string> SearchRoots(string labsFolder, string lab)
    {
        var suite = new LabsEntry(labsFolder, lab);
        var needed = suite.NeededNames().Select(suite.Sibling).ToList();
        var replaced = suite.ReplacedByModels();
        var notReplaced = needed.Where(entry => !replaced.Contains(entry.Name));
        return needed.SelectMany(entry => replaced.Contains(entry.Name) ? entry.SourceRootsIfReplaced(notReplaced) : entry.SourceRoots());
    }

    /// <summary>Lists a single file, or the sources below a folder; nothing if the path doesn't exist.</summary>
    public static IEnumerable<string> SourcesAt(string path)
    {
        if (File.Exists(path)) return [path];
        return Directory.Exists(path) ? SourcesBelow(new DirectoryInfo(path)) : [];
    }

    /// <summary>Whether a path, relative to its lab's folder, is in the folder of the hidden scenarios.</summary>
    public static bool IsHidden(string pathInLab) =>
        pathInLab.Replace(Path.DirectorySeparatorChar, '/').StartsWith($"{Lab.HiddenFolder}/", StringComparison.Ordinal);

    /// <summary>Whether a file is of a kind from which suites are built.</summary>
    public static bool IsSource(string path) => Extensions.Contains(Path.GetExtension(path));

    private static IEnumerable<string> SourcesBelow(DirectoryInfo folder)
    {
        foreach (var entry in folder.EnumerateFileSystemInfos())
        {
            if (entry.Name.StartsWith('.') || Folders.BuildOutput.Contains(entry.Name)) continue;
            if (entry is DirectoryInfo inner)
            {
                foreach (string path in SourcesBelow(inner)) yield return path;
            }
            else if (IsSource(entry.Name))
            {
                yield return entry.FullName;
            }
        }
    }
}
