using Labs.Testing;
using Microsoft.Extensions.FileSystemGlobbing;

namespace Labs.Grader.Submissions;

/// <summary>Decides from their paths alone which files in a folder or an archive are a lab's sources, however much of the course's folder
/// structure the student has kept.</summary>
/// <remarks>
/// <para>A file of the lab <c>raft</c> can come in three <i>forms</i>. From the most to the least reliable, they are: in the lab's folder
/// (<c>hw/raft/src/Raft.cs</c>), in a bare source folder (<c>hw/src/Raft.cs</c>), and loose (<c>hw/Raft.cs</c>).</para>
/// <list type="number">
/// <item>Each file gets its form, and its <i>standard path</i>, which is <c>raft/src/Raft.cs</c> in all three examples.</item>
/// <item>Files with the same form and the same folder above it (here <c>hw</c>) are grouped into a <i>place</i>.</item>
/// <item>The most reliable form wins. Within each of the first two forms, the shallowest place wins, so <c>labs/raft/src</c> beats
/// <c>old/labs/raft/src</c>. As an exception, a lab's folder ties with a shallower <c>src</c>. Places that tie are all returned.</item>
/// </list>
/// <para>Keep <c>grader/SUBMISSIONS.md</c> in line with these rules.</para>
/// </remarks>
internal sealed class SourceLayout
{
    /// <summary>The standard subfolders of a lab in the course's repository.</summary>
    public static readonly IReadOnlyList<string> LabFolders = ["api", "src", "tests", MyTests.Folder];

    private readonly string _lab;
    private readonly string _sourceFolder;
    private readonly IReadOnlyList<string> _labs;

    // Matches the files that the student writes; null if those are all C# files in the source folder.
    private readonly Matcher? _ownedGlobs;

    /// <summary>Creates the layout of a lab.</summary>
    /// <param name="owned">The student's files in the lab's folder, as globs such as <c>src/**/*.cs</c>. The first glob must begin with the
    /// name of the source folder.</param>
    /// <param name="labs">The names of all labs, by which the files of other labs are recognized.</param>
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

    /// <summary>Finds the place with the lab's sources among a submission's C# files.</summary>
    /// <param name="impliedPrefix">Folder names to put before each path, such as <c>raft</c> if <c>labs/raft</c> was submitted.</param>
    /// <param name="needsLabFolder">Whether to accept only the form <see cref="SourceForm.LabFolder"/>.</param>
    /// <returns>Usually one place; none if there are no sources; several if the choice is ambiguous.</returns>
    public IReadOnlyList<SourcePlace> Find(IEnumerable<SourceEntry> files, IReadOnlyList<string> impliedPrefix, bool needsLabFolder)
    {
        (SourceEntry File, string[] Names)[] sources =
            [.. files.Select(file => (file, (string[])[.. impliedPrefix, .. file.Path.Split('/')]))];
        // A folder such as 'raft/api' or 'raft/tests' shows that the submission is a copy of the course's repository. Then a bare 'src' or
        // a loose file is the course's own code, and not the student's.
        bool isCompleteRepository = sources.Any(source => IsInFolderOfAnyLab(source.Names, ["api", "tests"]));
        var classified = sources.Select(source => Classify(source.File, source.Names)).OfType<ClassifiedFile>();
        if (needsLabFolder || isCompleteRepository) classified = classified.Where(file => file.Form == SourceForm.LabFolder);
        return ChooseBestPlaces(GroupIntoPlaces(classified).ToLookup(place => place.Form));
    }

    // Tries the forms in order of reliability: 'raft/src/...', 'src/...', and then a loose file. "path" is the file's path, split at the
    // slashes. Returns null for a file that isn't a source of this lab.
    private ClassifiedFile? Classify(SourceEntry file, string[] path)
    {
        for (int i = 0; i < path.Length; i++)
        {
            if (IsSameName(path[i], _lab) && IsOwned(path[(i + 1)..]))
                return new ClassifiedFile(SourceForm.LabFolder, path[..i], WithStandardPath(file, path[(i + 2)..]));
        }

        // A file in 'raft/tests' or 'kv-raft/src' must not be mistaken for one of the less reliable forms.
        if (IsInFolderOfAnyLab(path, LabFolders)) return null;
        for (int i = 0; i < path.Length; i++)
        {
            if (IsOwned(path[i..]))
                return new ClassifiedFile(SourceForm.SourceFolder, path[..i], WithStandardPath(file, path[(i + 1)..]));
        }

        // Even without 'src', the name of a folder shows which lab its files belong to.
        bool isOfOtherLab = path[..^1].Any(name => !IsSameName(name, _lab) && _labs.Contains(name, StringComparer.OrdinalIgnoreCase));
        if (isOfOtherLab || path.Any(name => IsBuildFolder(name) || IsSameName(name, MyTests.Folder))) return null;
        return new ClassifiedFile(SourceForm.Files, path[..^1], WithStandardPath(file, [path[^1]]));
    }

    private static IEnumerable<SourcePlace> GroupIntoPlaces(IEnumerable<ClassifiedFile> files) => files
        .GroupBy(file => (file.Form, Folder: string.Join('/', file.Folder).ToUpperInvariant()))
        .Select(group => new SourcePlace(group.Key.Form, group.First().Folder, [.. group.Select(file => file.Entry)]));

    private SourcePlace[] ChooseBestPlaces(ILookup<SourceForm, SourcePlace> places)
    {
        var labFolders = Shallowest(places[SourceForm.LabFolder]);
        var sourceFolders = Shallowest(places[SourceForm.SourceFolder]);
        // If there is both 'src' and the deeper 'old/raft/src', either could be outdated, so return both.
        if (labFolders.Length > 0) return [.. labFolders, .. sourceFolders.Where(place => place.Depth < labFolders[0].Depth)];
        return sourceFolders.Length > 0 ? sourceFolders : MergeSubfolders([.. places[SourceForm.Files]]);
    }

    // Keeps the places of the least depth. 'labs/raft' and 'raft' count as equally deep. If exactly one of the shallowest places is in a
    // folder 'labs', that place wins the tie.
    private static SourcePlace[] Shallowest(IEnumerable<SourcePlace> places)
    {
        var byDepth = places.GroupBy(place => place.Depth);
        SourcePlace[] shallowest = [.. byDepth.MinBy(group => group.Key) ?? Enumerable.Empty<SourcePlace>()];
        return shallowest.Where(place => place.IsInRepository).ToArray() is [var inRepository] ? [inRepository] : shallowest;
    }

    // Loose files start out as one place per folder. Merge each place into its topmost ancestor that has loose files, too. So 'hw/Raft.cs'
    // and 'hw/Log/Entry.cs' become one place, in which the latter is 'raft/src/Log/Entry.cs'.
    private SourcePlace[] MergeSubfolders(SourcePlace[] places)
    {
        var foldersWithFiles = places.Select(place => string.Join('/', place.Folder)).ToHashSet();
        return [.. places.GroupBy(TopmostFolderWithFiles).Select(MergeIntoTop)];

        string TopmostFolderWithFiles(SourcePlace place) => Enumerable.Range(0, place.Folder.Count + 1)
            .Select(depth => string.Join('/', place.Folder.Take(depth)))
            .First(foldersWithFiles.Contains);
    }

    private SourcePlace MergeIntoTop(IEnumerable<SourcePlace> nestedPlaces)
    {
        var top = nestedPlaces.MinBy(place => place.Folder.Count)!;
        var files =
            from place in nestedPlaces
            from file in place.Files
            let name = file.Path.Split('/')[^1]
            select WithStandardPath(file, [.. place.Folder.Skip(top.Folder.Count), name]);
        return top with { Files = [.. files] };
    }

    // Whether a path relative to the lab's folder, such as 'src/Raft.cs', is one of the student's files. As in the student's build, 'bin'
    // and 'obj' are ignored only directly inside the source folder.
    private bool IsOwned(string[] path) =>
        path.Length > 1 && IsSameName(path[0], _sourceFolder) && !IsBuildFolder(path[1])
        && _ownedGlobs?.Match(string.Join('/', path)).HasMatches != false;

    // Whether the path contains a lab's name directly followed by one of the folders, as 'labs/kv-raft/tests/A.cs' does for 'tests'.
    private bool IsInFolderOfAnyLab(string[] path, IReadOnlyList<string> folders) =>
        path.Zip(path.Skip(1)).Any(pair =>
            _labs.Contains(pair.First, StringComparer.OrdinalIgnoreCase)
            && folders.Contains(pair.Second, StringComparer.OrdinalIgnoreCase));

    private SourceEntry WithStandardPath(SourceEntry file, string[] pathInSourceFolder) =>
        file with { Path = string.Join('/', [_lab, _sourceFolder, .. pathInSourceFolder]) };

    private static bool IsBuildFolder(string name) => name is "bin" or "obj";

    private static bool IsSameName(string a, string b) => string.Equals(a, b, StringComparison.OrdinalIgnoreCase);

    // For 'hw/src/Raft.cs', Folder is ["hw"], and Entry has the standard path 'raft/src/Raft.cs'.
    private sealed record ClassifiedFile(SourceForm Form, string[] Folder, SourceEntry Entry);
}

/// <summary>How much of a lab's folder structure a file's path has kept. The more of it, the more surely the file belongs to the
/// lab.</summary>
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
/// <param name="Form">How much of the lab's structure the folder contains.</param>
/// <param name="Folder">The names of the folders above that structure: just <c>hw</c> for <c>hw/raft/src/Raft.cs</c>, <c>hw/src/Raft.cs</c>
/// and <c>hw/Raft.cs</c> alike. They are taken from the path with the <see cref="ImpliedPrefix"/> prepended.</param>
/// <param name="Files">The files, with their standard paths, such as <c>raft/src/Raft.cs</c>.</param>
internal sealed record SourcePlace(SourceForm Form, IReadOnlyList<string> Folder, IReadOnlyList<SourceEntry> Files)
{
    /// <summary>Whether the lab is in a folder <c>labs</c>, as in the course's repository.</summary>
    public bool IsInRepository =>
        Form == SourceForm.LabFolder && Folder is [.., var last] && last.Equals("labs", StringComparison.OrdinalIgnoreCase);

    /// <summary>The number of folders in <see cref="Folder"/>, not counting the repository's folder <c>labs</c>.</summary>
    public int Depth => Folder.Count - (IsInRepository ? 1 : 0);
}
