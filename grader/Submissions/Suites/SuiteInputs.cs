using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Lists and hashes the source files from which a lab's test suite is built, so that the grader can tell whether a build is
/// outdated, and which files a handout for students must contain.</summary>
/// <remarks>
/// <para>A suite's sources are the lab's folders <c>api</c> and <c>tests</c>, the same folders of the labs that it depends on, and any
/// shared code in <c>labs/</c> that their projects include.</para>
/// <para>A <i>handout</i>, the repository that students get, normally lacks the <i>hidden</i> scenarios, which only the instructor runs. It
/// stores the hash beside each prebuilt suite, so the hash must be the same on every machine. <see cref="SourceHash"/> therefore sorts the
/// files and normalizes their line endings.</para>
/// </remarks>
internal static class SuiteInputs
{
    // Keep this in step with the target HashForGrader in labs/Suites.targets, which hashes the same kinds of files during a build.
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
    /// <remarks>A suite may replace an earlier lab with a <i>model</i>, a fake of that lab's solution. A handout may then omit most of the
    /// earlier lab. So only its <c>api</c> is searched, and any paths in it that the other projects include.</remarks>
    public static IEnumerable<string> SearchRoots(string labsFolder, string lab)
    {
        // An entry is a lab or a piece of shared code, directly in labs/. "needed" is this lab and all its transitive dependencies.
        var thisLab = new LabsEntry(labsFolder, lab);
        var needed = thisLab.NeededNames().Select(thisLab.Sibling).ToList();
        var replaced = thisLab.ReplacedByModels();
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
