using Labs.Testing;
using Microsoft.Extensions.FileSystemGlobbing;

namespace Labs.Grader.Submissions;

/// <summary>Finds a lab's sources in a folder or an archive by their paths.</summary>
/// <remarks><c>grader/SUBMISSIONS.md</c> lists the rules.</remarks>
internal sealed class SourceLayout
{
    /// <summary>The folders of each lab in the course's repository.</summary>
    public static readonly IReadOnlyList<string> LabFolders = ["api", "src", "tests", MyTests.Folder];

    private readonly string _lab;
    private readonly string _sourceFolder;
    private readonly IReadOnlyList<string> _labs;
    private readonly Matcher? _owned;

    /// <summary>Creates the layout of a lab.</summary>
    /// <param name="lab">The lab's name.</param>
    /// <param name="owned">The student's files in the lab's folder, as globs such as <c>src/**/*.cs</c>.</param>
    /// <param name="labs">The names of all labs.</param>
    public SourceLayout(string lab, IReadOnlyList<string> owned, IReadOnlyList<string> labs)
    {
        _lab = lab;
        _labs = labs;
        _sourceFolder = owned[0].Split('/')[0];
        // Matching is slow, and most labs own all C# files of the folder.
        if (owned.Contains($"{_sourceFolder}/**/*.cs")) return;
        _owned = new Matcher(StringComparison.OrdinalIgnoreCase);
        _owned.AddIncludePatterns(owned);
    }

    /// <summary>Finds the folder with the lab's sources.</summary>
    /// <param name="files">The submitted files.</param>
    /// <param name="above">The names of parent folders that belong to a lab's layout, such as <c>raft</c> for <c>labs/raft</c>.</param>
    /// <param name="needsLabFolder">Whether to accept only the lab's own folder.</param>
    /// <returns>The folder; none if there are no sources; several if the choice is ambiguous.</returns>
    public IReadOnlyList<SourcePlace> Find(IEnumerable<SourceEntry> files, IReadOnlyList<string> above, bool needsLabFolder)
    {
        (SourceEntry File, string[] Path)[] sources =
            [.. files.Select(file => (file, (string[])[.. above, .. file.Path.Split('/')]))];
        // In a complete repository, sources outside the lab's folder belong to the course.
        needsLabFolder |= sources.Any(source => IsOfLab(source.Path, ["api", "tests"]));
        var places = sources
            .Select(source => Locate(source.File, source.Path))
            .OfType<(SourceForm Form, string[] Folder, SourceEntry File)>()
            .Where(found => !needsLabFolder || found.Form == SourceForm.LabFolder)
            .GroupBy(found => (found.Form, Folder: string.Join('/', found.Folder).ToUpperInvariant()))
            .Select(same => new SourcePlace(same.Key.Form, same.First().Folder, [.. same.Select(found => found.File)]))
            .ToLookup(place => place.Form);

        SourcePlace[] inLab = Nearest(places[SourceForm.LabFolder]);
        SourcePlace[] outside = Nearest(places[SourceForm.SourceFolder]);
        if (inLab.Length == 0) return outside.Length > 0 ? outside : Topmost([.. places[SourceForm.Files]]);
        // If there are also sources above the lab's folder, either could be outdated.
        return [.. inLab, .. outside.Where(place => place.Depth < inLab[0].Depth)];
    }

    private static SourcePlace[] Nearest(IEnumerable<SourcePlace> places)
    {
        SourcePlace[] nearest = [.. places.GroupBy(place => place.Depth).MinBy(same => same.Key) ?? Enumerable.Empty<SourcePlace>()];
        return nearest.Where(place => place.IsInRepository).ToArray() is [var labs] ? [labs] : nearest;
    }

    // Files without the lab's structure may still have subfolders.
    private SourcePlace[] Topmost(SourcePlace[] places)
    {
        var folders = places.Select(place => string.Join('/', place.Folder)).ToHashSet();
        var groups = places.GroupBy(place => Enumerable.Range(0, place.Folder.Count + 1)
            .Select(depth => string.Join('/', place.Folder.Take(depth)))
            .First(folders.Contains));
        return
        [
            .. groups.Select(below => (Top: below.MinBy(place => place.Folder.Count)!, Below: below)).Select(tree => tree.Top with
            {
                Files =
                [
                    .. tree.Below.SelectMany(place => place.Files.Select(file => file with
                    {
                        Path = InLab([_sourceFolder, .. place.Folder.Skip(tree.Top.Folder.Count), file.Path]),
                    })),
                ],
            }),
        ];
    }

    private (SourceForm Form, string[] Folder, SourceEntry File)? Locate(SourceEntry file, string[] path)
    {
        for (int i = 0; i < path.Length; i++)
        {
            string[] rest = path[(i + 1)..];
            if (IsSame(path[i], _lab) && IsOwned(rest)) return (SourceForm.LabFolder, path[..i], file with { Path = InLab(rest) });
        }

        if (IsOfLab(path, LabFolders)) return null;
        for (int i = 0; i < path.Length; i++)
            if (IsOwned(path[i..])) return (SourceForm.SourceFolder, path[..i], file with { Path = InLab(path[i..]) });
        // Even without 'src', the name of a folder shows which lab its files belong to.
        bool isOfOther = path[..^1].Any(name => !IsSame(name, _lab) && _labs.Contains(name, StringComparer.OrdinalIgnoreCase));
        return isOfOther || path.Any(name => IsBuildFolder(name) || IsSame(name, MyTests.Folder)) ? null
            : (SourceForm.Files, path[..^1], file with { Path = path[^1] });
    }

    // As in the student's build, 'bin' and 'obj' are ignored only in the project's folder.
    private bool IsOwned(string[] path) =>
        path.Length > 1 && IsSame(path[0], _sourceFolder) && !IsBuildFolder(path[1])
        && _owned?.Match(string.Join('/', path)).HasMatches != false;

    private bool IsOfLab(string[] path, IReadOnlyList<string> folders) =>
        path.Zip(path.Skip(1)).Any(pair =>
            _labs.Contains(pair.First, StringComparer.OrdinalIgnoreCase)
            && folders.Contains(pair.Second, StringComparer.OrdinalIgnoreCase));

    private string InLab(IEnumerable<string> path) => string.Join('/', [_lab, _sourceFolder, .. path.Skip(1)]);

    private static bool IsBuildFolder(string name) => name is "bin" or "obj";

    private static bool IsSame(string a, string b) => string.Equals(a, b, StringComparison.OrdinalIgnoreCase);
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
/// <param name="Folder">The names of the folders above that structure.</param>
/// <param name="Files">The files, with their paths in the lab's layout, such as <c>raft/src/Raft.cs</c>.</param>
internal sealed record SourcePlace(SourceForm Form, IReadOnlyList<string> Folder, IReadOnlyList<SourceEntry> Files)
{
    /// <summary>Whether the lab is in a folder <c>labs</c>, as in the course's repository.</summary>
    public bool IsInRepository =>
        Form == SourceForm.LabFolder && Folder is [.., var last] && last.Equals("labs", StringComparison.OrdinalIgnoreCase);

    /// <summary>The number of parent folders, without the repository's folder <c>labs</c>.</summary>
    public int Depth => Folder.Count - (IsInRepository ? 1 : 0);
}
