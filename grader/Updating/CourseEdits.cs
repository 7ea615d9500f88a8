using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Updating;

/// <summary>Finds what may make a student's grade differ from the instructor's: edited files of the course, and half an update.</summary>
/// <remarks>It finds nothing without a manifest that can be read, because that must not prevent a grade.</remarks>
internal sealed class CourseEdits(LabCatalog catalog)
{
    private const int FilesMax = 5;

    private readonly RepositoryState? _state = ReadState(catalog.Root);

    /// <summary>A sentence that says that an update was interrupted; null if none was.</summary>
    public string? Interruption => _state is { Pending: [var next, ..] }
        ? $"The update to release {PlainText.Line(next.Name)} was interrupted, so this repository may have files of two releases. "
            + $"Run {ShellWord.Launcher} update again."
        : null;

    /// <summary>Returns the lines for a grade; none if the lab is as it was handed out.</summary>
    public IEnumerable<string> Lines(string lab) =>
        Interruption is { } interruption ? [interruption, .. FileLines([lab])] : FileLines([lab]);

    /// <summary>Names the course's files that differ from the handout, in some labs and in those that they need.</summary>
    public IEnumerable<string> FileLines(IEnumerable<string> labs)
    {
        if (_state is null || catalog.IsInstructors || Find(_state, labs) is not [_, ..] edits) yield break;
        yield return "These files of the course differ from the handout. Your instructor uses the originals, and may get a different result:";
        foreach (var (path, how) in edits.Take(FilesMax)) yield return $"  {how,-7}  {PlainText.Line(SourcePaths.FromHere(catalog, path))}";
        if (edits.Count > FilesMax) yield return $"  and {edits.Count - FilesMax:N0} more";
    }

    private static RepositoryState? ReadState(string root)
    {
        try
        {
            bool isKnown = File.Exists(Path.Combine(root, CourseRelease.ManifestName))
                || Directory.Exists(Path.Combine(root, RepositoryState.PendingFolder));
            return isKnown ? RepositoryState.Read(root, force: false) : null;
        }
        catch (InputException)
        {
            return null;
        }
    }

    private static bool IsIn(HashSet<string> folders, string path) =>
        path.Split('/') is ["labs", var folder, ..] && folders.Contains(folder);

    // Pages change no result. A new file does if the suite is built from it, or if it says which parts are due.
    private List<(string Path, string How)> Find(RepositoryState state, IEnumerable<string> labs)
    {
        var known = state.Pending.Prepend(state.Current).SelectMany(manifest => manifest.Files)
            .ToLookup(file => file.Path, HandoutPath.Comparer);
        var tree = new WorkTree(catalog.Root);
        try
        {
            string[] own = [.. labs.Intersect(state.Current.Labs)];
            var folders = own.SelectMany(lab => new LabsEntry(catalog.LabsFolder, lab).NeededNames()).ToHashSet();
            var edited =
                from file in state.Current.Files
                where file.Owner == Owner.Course && (file.Path == CourseSettings.FilePath || IsIn(folders, file.Path))
                where Path.GetExtension(file.Path) is not (".md" or ".png" or ".svg" or ".slnf")
                let hash = tree.Find(file.Path)?.Hash
                where hash is null ? state.Pending.Count == 0 : known[file.Path].All(version => version.Hash != hash)
                select (file.Path, hash is null ? "removed" : "edited");
            var added = own.SelectMany(lab => SuiteInputs.FilesOf(catalog.LabsFolder, lab)).Distinct()
                .Where(path => Path.GetExtension(path) == ".cs")
                .Select(path => Path.GetRelativePath(catalog.Root, path).Replace(Path.DirectorySeparatorChar, '/'))
                .Append(CourseSettings.FilePath)
                .Where(path => !known.Contains(path) && tree.Find(path) is not null)
                .Select(path => (path, "added"));
            return [.. edited.Concat(added).OrderBy(edit => edit.Item1, StringComparer.Ordinal)];
        }
        catch (Exception error) when (error is InputException or LabException or IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
