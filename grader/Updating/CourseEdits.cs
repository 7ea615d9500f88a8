using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Updating;

/// <summary>Warns a student whose local grade may differ from the instructor's, because the student has changed files that belong to the
/// course, such as tests, or because <c>labs update</c> was interrupted.</summary>
/// <remarks>A <i>handout</i> is a release of the repository that students get. Its <see cref="Manifest"/> lists each file's hash, and edits
/// are found by comparing the files on disk with these hashes. The warning must never prevent grading, so if a manifest or file is
/// unreadable, no edits are listed.</remarks>
internal sealed class CourseEdits(LabCatalog catalog)
{
    private const int FilesShownMax = 5;

    // The manifest of the installed release (Current), and those of interrupted updates (Pending, in no particular order). Null if the
    // repository has no readable manifest.
    private readonly RepositoryState? _state = ReadState(catalog.Root);

    /// <summary>The warning about an interrupted update; null if no update was interrupted.</summary>
    public string? Interruption => _state is { Pending: [var next, ..] }
        ? $"The update to release {PlainText.Line(next.Name)} was interrupted, so this repository may have files of two releases. "
            + $"Run {ShellWord.Launcher} update again."
        : null;

    /// <summary>Returns all warning lines to print with the grade of a lab; none if there is nothing to warn about.</summary>
    public IEnumerable<string> Warnings(string lab) =>
        Interruption is { } interruption ? [interruption, .. EditWarnings([lab])] : EditWarnings([lab]);

    /// <summary>Returns the warning lines about course files that were edited, removed or added, in the given labs or in the folders that
    /// these labs depend on. There are none in an instructor's repository, where such edits are normal.</summary>
    public IEnumerable<string> EditWarnings(IEnumerable<string> labs)
    {
        if (_state is null || catalog.HasSolutions || FindEdits(_state, labs) is not [_, ..] edits) yield break;
        yield return "These files of the course differ from the handout. Your instructor uses the originals, and may get a different result:";
        foreach (var (path, how) in edits.Take(FilesShownMax))
            yield return $"  {how,-7}  {PlainText.Line(SourcePaths.FromHere(catalog, path))}";
        if (edits.Count > FilesShownMax) yield return $"  and {edits.Count - FilesShownMax:N0} more";
    }

    private static RepositoryState? ReadState(string root)
    {
        try
        {
            bool hasManifest = File.Exists(Path.Combine(root, CourseRelease.ManifestName))
                || Directory.Exists(Path.Combine(root, RepositoryState.PendingFolder));
            // Without force, a missing, damaged or unreadable manifest results in an InputException.
            return hasManifest ? RepositoryState.Read(root, force: false) : null;
        }
        catch (InputException)
        {
            return null;
        }
    }

    private static bool IsInLabFolders(HashSet<string> folders, string path) =>
        path.Split('/') is ["labs", var folder, ..] && folders.Contains(folder);

    // Lists the differences from the handout that can affect a grade, each labelled "edited", "removed" or "added".
    private List<(string Path, string How)> FindEdits(RepositoryState state, IEnumerable<string> labs)
    {
        // After an interrupted update, a file may be from the current release or from a pending one. None of these versions is an edit.
        var knownVersions = state.Pending.Prepend(state.Current).SelectMany(manifest => manifest.Files)
            .ToLookup(file => file.Path, HandoutPath.Comparer);
        var tree = new WorkTree(catalog.Root);
        try
        {
            // A lab that the manifest lacks has no original to compare with.
            string[] handedOutLabs = [.. labs.Intersect(state.Current.Labs)];
            // NeededNames lists folders in labs/: the lab's own, and those of its transitive dependencies.
            var folders = handedOutLabs.SelectMany(lab => new LabsEntry(catalog.LabsFolder, lab).NeededNames()).ToHashSet();
            var edited =
                from file in state.Current.Files
                where file.Owner == Owner.Course && (file.Path == CourseSettings.FilePath || IsInLabFolders(folders, file.Path))
                // Documentation, images and solution filters don't affect a grade.
                where Path.GetExtension(file.Path) is not (".md" or ".png" or ".svg" or ".slnf")
                // Null if there is no regular file at the path.
                let hash = tree.Find(file.Path)?.Hash
                // Report a missing file, unless an interrupted update may have removed it. Report an existing file if it matches none of
                // the known versions.
                where hash is null ? state.Pending.Count == 0 : knownVersions[file.Path].All(version => version.Hash != hash)
                select (file.Path, hash is null ? "removed" : "edited");
            // A file that no manifest lists matters in two cases: it is compiled into a lab's test suite (FilesOf lists those sources), or
            // it is the course's settings file, which says which parts of the labs are due.
            var added = handedOutLabs.SelectMany(lab => SuiteInputs.FilesOf(catalog.LabsFolder, lab)).Distinct()
                .Where(path => Path.GetExtension(path) == ".cs")
                .Select(path => Path.GetRelativePath(catalog.Root, path).Replace(Path.DirectorySeparatorChar, '/'))
                .Append(CourseSettings.FilePath)
                .Where(path => !knownVersions.Contains(path) && tree.Find(path) is not null)
                .Select(path => (path, "added"));
            return [.. edited.Concat(added).OrderBy(edit => edit.Item1, StringComparer.Ordinal)];
        }
        catch (Exception error) when (error is InputException or LabException or IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
