using Labs.Testing;
using Microsoft.Extensions.FileSystemGlobbing;

namespace Labs.Grader.Submissions;

/// <summary>Finds a lab's sources in a folder or an archive by their paths.</summary>
/// <remarks>Each file is classified by its <see cref="SourceForm"/>, and gets its path in the lab's layout: <c>hw/src/Raft.cs</c> becomes
/// <c>raft/src/Raft.cs</c>. Files of the same form and folder are one <see cref="SourcePlace"/>. The most reliable form wins, but a lab's
/// folder doesn't win over a shallower <c>src</c>. Within each of these two forms, the least depth wins, so <c>labs/raft/src</c> wins over
/// <c>old/labs/raft/src</c>. Keep <c>grader/SUBMISSIONS.md</c> in line with these rules.</remarks>
internal sealed class SourceLayout
{
    /// <summary>The folders of each lab in the course's repository.</summary>
    public static readonly IReadOnlyList<string> LabFolders = ["api", "src", "tests", MyTests.Folder];

    private readonly string _lab;
    private readonly string _sourceFolder;
    private readonly IReadOnlyList<string> _labs;

    // Null if the student owns all C# files of the source folder.
    private readonly Matcher? _ownedGlobs;

    /// <summary>Creates the layout of a lab.</summary>
    /// <param name="owned">The student's files in the lab's folder, as globs such as <c>src/**/*.cs</c>.</param>
    /// <param name="labs">The names of all labs.</param>
    public SourceLayout(string lab, IReadOnlyList<string> owned, IReadOnlyList<string> labs)
    {
        _lab = lab;
        _labs = labs;
        _sourceFolder = owned[0].Split('/')[0];
        // Matching is slow, and most labs own all C# files of the folder.
        if (owned.Contains($"{_sourceFolder}/**/*.cs")) return;
        _ownedGlobs = new Matcher(StringComparison.OrdinalIgnoreCase);
        _ownedGlobs.AddIncludePatterns(owned);
    }

    /// <summary>Finds the folder with the lab's sources.</summary>
    /// <param name="impliedPrefix">Folder names to put before each path, such as <c>raft</c> if <c>labs/raft</c> was submitted.</param>
    /// <returns>The folder; none if there are no sources; several if the choice is ambiguous.</returns>
    public IReadOnlyList<SourcePlace> Find(IEnumerable<SourceEntry> files, IReadOnlyList<string> impliedPrefix, bool needsLabFolder)
    {
        (SourceEntry File, string[] Names)[] sources =
            [.. files.Select(file => (file, (string[])[.. impliedPrefix, .. file.Path.Split('/')]))];
        // In a complete repository, sources outside the lab's folder belong to the course.
        bool isCompleteRepository = sources.Any(source => IsInFolderOfAnyLab(source.Names, ["api", "tests"]));
        var classified = sources.Select(source => Classify(source.File, source.Names)).OfType<ClassifiedFile>();
        if (needsLabFolder || isCompleteRepository) classified = classified.Where(file => file.Form == SourceForm.LabFolder);
        return Best(GroupIntoPlaces(classified).ToLookup(place => place.Form));
    }

    // Returns null for a file that isn't a source of this lab.
    private ClassifiedFile? Classify(SourceEntry file, string[] path)
    {
        for (int i = 0; i < path.Length; i++)
        {
            if (IsSame(path[i], _lab) && IsOwned(path[(i + 1)..]))
                return new ClassifiedFile(SourceForm.LabFolder, path[..i], InSourceFolder(file, path[(i + 2)..]));
        }

        if (IsInFolderOfAnyLab(path, LabFolders)) return null;
        for (int i = 0; i < path.Length; i++)
        {
            if (IsOwned(path[i..])) return new ClassifiedFile(SourceForm.SourceFolder, path[..i], InSourceFolder(file, path[(i + 1)..]));
        }

        // Even without 'src', the name of a folder shows which lab its files belong to.
        bool isOfOtherLab = path[..^1].Any(name => !IsSame(name, _lab) && _labs.Contains(name, StringComparer.OrdinalIgnoreCase));
        if (isOfOtherLab || path.Any(name => IsBuildFolder(name) || IsSame(name, MyTests.Folder))) return null;
        return new ClassifiedFile(SourceForm.Files, path[..^1], InSourceFolder(file, [path[^1]]));
    }

    private static IEnumerable<SourcePlace> GroupIntoPlaces(IEnumerable<ClassifiedFile> files) => files
        .GroupBy(file => (file.Form, Folder: string.Join('/', file.Folder).ToUpperInvariant()))
        .Select(group => new SourcePlace(group.Key.Form, group.First().Folder, [.. group.Select(file => file.Entry)]));

    private SourcePlace[] Best(ILookup<SourceForm, SourcePlace> places)
    {
        var labFolders = Shallowest(places[SourceForm.LabFolder]);
        var sourceFolders = Shallowest(places[SourceForm.SourceFolder]);
        // With both 'src' and the deeper 'old/raft/src', either could be outdated.
        if (labFolders.Length > 0) return [.. labFolders, .. sourceFolders.Where(place => place.Depth < labFolders[0].Depth)];
        return sourceFolders.Length > 0 ? sourceFolders : MergeSubfolders([.. places[SourceForm.Files]]);
    }

    // 'labs/raft' and 'raft' have the same depth, but the first wins.
    private static SourcePlace[] Shallowest(IEnumerable<SourcePlace> places)
    {
        var byDepth = places.GroupBy(place => place.Depth);
        SourcePlace[] shallowest = [.. byDepth.MinBy(group => group.Key) ?? Enumerable.Empty<SourcePlace>()];
        return shallowest.Where(place => place.IsInRepository).ToArray() is [var inRepository] ? [inRepository] : shallowest;
    }

    // Loose files may still have subfolders: 'hw/Raft.cs' and 'hw/Log/Entry.cs' are one place, with 'raft/src/Log/Entry.cs'.
    private SourcePlace[] MergeSubfolders(SourcePlace[] places)
    {
        var foldersWithFiles = places.Select(place => string.Join('/', place.Folder)).ToHashSet();
        return [.. places.GroupBy(TopmostFolderWithFiles).Select(MergeIntoTop)];

        string TopmostFolderWithFiles(SourcePlace place) => Enumerable.Range(0, place.Folder.Count + 1)
            .Select(depth => string.Join('/', place.Folder.Take(depth)))
            .First(foldersWithFiles.Contains);
    }

    private SourcePlace MergeIntoTop(IEnumerable<SourcePlace> tree)
    {
        var top = tree.MinBy(place => place.Folder.Count)!;
        var files =
            from place in tree
            from file in place.Files
            let name = file.Path.Split('/')[^1]
            select InSourceFolder(file, [.. place.Folder.Skip(top.Folder.Count), name]);
        return top with { Files = [.. files] };
    }

    // Whether a path such as 'src/Raft.cs' is one of the student's files.
    // As in the student's build, 'bin' and 'obj' are ignored only in the project's folder.
    private bool IsOwned(string[] path) =>
        path.Length > 1 && IsSame(path[0], _sourceFolder) && !IsBuildFolder(path[1])
        && _ownedGlobs?.Match(string.Join('/', path)).HasMatches != false;

    // For example, 'labs/kv-raft/tests/A.cs' is in the folder 'tests' of a lab.
    private bool IsInFolderOfAnyLab(string[] path, IReadOnlyList<string> folders) =>
        path.Zip(path.Skip(1)).Any(pair =>
            _labs.Contains(pair.First, StringComparer.OrdinalIgnoreCase)
            && folders.Contains(pair.Second, StringComparer.OrdinalIgnoreCase));

    private SourceEntry InSourceFolder(SourceEntry file, string[] names) =>
        file with { Path = string.Join('/', [_lab, _sourceFolder, .. names]) };

    private static bool IsBuildFolder(string name) => name is "bin" or "obj";

    private static bool IsSame(string a, string b) => string.Equals(a, b, StringComparison.OrdinalIgnoreCase);

    private sealed record ClassifiedFile(SourceForm Form, string[] Folder, SourceEntry Entry);
}

/// <summary>The part of a lab's folder structure that was submitted, the most reliable first.</summary>
internal enum SourceForm
{
    /// <summary>The lab's folder, as in <c>raft/src/Raft.cs</c>.</summary>
    LabFolder,

    /// <summary>The folder with the sources, as in <c>src/Raft.cs</c>.</summary>
    SourceFolder,

    /// <summary>Only the files, as in <c>Raft.cs</c>.</summary>
    Files,
}

/// <summary>A folder in a submission that contains sources of a lab.</summary>
/// <param name="Form">The part of the lab's structure that the folder contains.</param>
/// <param name="Folder">The names of the folders above that structure, in a path that begins with the <see cref="ImpliedPrefix"/>.</param>
/// <param name="Files">The files, with their paths in the lab's layout, such as <c>raft/src/Raft.cs</c>.</param>
internal sealed record SourcePlace(SourceForm Form, IReadOnlyList<string> Folder, IReadOnlyList<SourceEntry> Files)
{
    /// <summary>Whether the lab is in a folder <c>labs</c>, as in the course's repository.</summary>
    public bool IsInRepository =>
        Form == SourceForm.LabFolder && Folder is [.., var last] && last.Equals("labs", StringComparison.OrdinalIgnoreCase);

    /// <summary>The number of parent folders, without the repository's folder <c>labs</c>.</summary>
    public int Depth => Folder.Count - (IsInRepository ? 1 : 0);
}
