using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>Goes back to a student's folder or archive after its sources were read, to load its Git history or to check that it hasn't
/// changed.</summary>
/// <remarks>The sources were read into memory earlier, and the files may have changed since, for example through a <c>git pull</c>. The old
/// sources must then not be given the new commit and its time.</remarks>
/// <param name="entry">The student's folder or archive.</param>
/// <param name="version">The sources that were read from it. An entry with several folders of sources has several versions.</param>
/// <param name="commitCopyPrefix">The start of the paths to which other commits are copied for grading, such as <c>.../ana</c> for
/// <c>.../ana~3f2a91c</c>.</param>
internal sealed class VersionOnDisk(ClassEntry entry, SourceVersion version, ImportSettings settings, UserPath commitCopyPrefix)
{
    // The clone's path within the entry: empty if the entry itself is the clone, and null if there is no clone. Some tools put each clone
    // inside a folder with the student's name, so any folder that contains all graded files qualifies, the outermost first.
    private readonly string? _cloneRoot = entry is { IsFolder: true, IsLink: false }
        ? version.Paths.CommonFolders().FirstOrDefault(folder => Path.Exists(Path.Join(entry.Path.Full, folder, ".git")))
        : null;

    /// <summary>Whether the sources are in a clone.</summary>
    public bool IsClone => _cloneRoot is not null;

    private string Folder => Path.Join(entry.Path.Full, _cloneRoot);

    // The paths of the graded files, relative to the clone. Only commits that change these files affect the submission time.
    private GradedPaths Paths => version.Paths.RelativeTo(_cloneRoot ?? "");

    /// <summary>Reads the entry again, and returns true if none of its versions has these sources any more.</summary>
    /// <remarks>The hash is empty if the sources were never read. The inspector is null only in tests.</remarks>
    public bool HasChanged() => settings.Inspector is { } inspector && version.Hash.Length > 0
        && !inspector.Inspect(entry.Name, entry.OpenOnDisk).Any(now => now.Hash == version.Hash);

    /// <summary>Runs Git to find the commit and the time of the sources, and the clone's history. Requires <see cref="IsClone"/>.</summary>
    public CloneState ReadClone()
    {
        var state = Clone.ReadHeadState(Folder, Paths, version.Files);
        // Check after running Git, so that a change while Git was running is noticed, too.
        if (HasChanged()) return CloneState.Changed;

        // History is null if Git can't read the clone.
        if (state.History is null || settings.Inspector is not { } inspector) return state;

        // Attach the instructor's rows of decisions.csv to the commits, and let other commits be read on demand. A commit has the same name
        // in decisions.csv as its copy has on the disk, such as 'ana~3f2a91c'.
        var decisions = new CommitDecisions(cloneName: Path.GetFileName(commitCopyPrefix), state.History, settings.Decisions);
        var commits = new CloneCommits(state.History, decisions, commitCopyPrefix, commit => Read(commit, inspector));
        return decisions.AddTo(state) with { Commits = commits };
    }

    // Inspects a commit's files as if they were checked out. If the commit has several sets of sources, prefer the one in the same folder
    // as this version.
    private InspectedSources Read(GitCommit commit, SourceInspector inspector)
    {
        settings.Cancel.ThrowIfCancellationRequested();
        // Clone.Read sets up Git for the callback, and returns "unread" if Git is missing or fails.
        return Clone.Read(Folder, unread: new InspectedSources { Refusal = "Git can't read it" }, git =>
        {
            SourceEntry[] files = [.. new CommitFiles(git, Paths, inspector.Skeleton).ListFiles(commit).Select(WithPathInEntry)];
            var versions = inspector.Inspect(entry.Name, () => HandedInFiles.Of(entry.Name, files));
            // Place is a version's folder within the entry. Inspect always returns at least one version, the likeliest first.
            return versions.FirstOrDefault(one => one.Place == version.Place) ?? versions[0];
        });
    }

    private SourceEntry WithPathInEntry(SourceEntry file) =>
        new($"{_cloneRoot}/{file.Path}".TrimStart('/'), file.Length, file.IsLink, file.Open);
}
