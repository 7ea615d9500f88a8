using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>Answers later questions about sources that were read from a student's own folder or archive.</summary>
/// <param name="entry">The folder or archive.</param>
/// <param name="version">The sources that it had.</param>
/// <param name="settings">The decisions, and the inspector.</param>
/// <param name="copies">The beginning of the paths for copies of earlier commits.</param>
internal sealed class VersionOnDisk(ClassEntry entry, SourceVersion version, ImportSettings settings, UserPath copies)
{
    // The clone's path within the entry; null if there is none. Some tools put each clone into a folder with the student's name.
    private readonly string? _root = entry is { IsFolder: true, IsLink: false }
        ? version.Paths.CommonFolders().FirstOrDefault(folder => Path.Exists(Path.Join(entry.Path.Full, folder, ".git")))
        : null;

    /// <summary>Whether the sources are in a clone.</summary>
    public bool IsClone => _root is not null;

    private string Folder => Path.Join(entry.Path.Full, _root);

    private GradedPaths Paths => version.Paths.Within(_root ?? "");

    /// <inheritdoc cref="SubmittedVersion.CheckIfChanged"/>
    public bool HasChanged() => settings.Inspector is { } inspector && version.Hash.Length > 0
        && !inspector.Inspect(entry.Name, entry.OpenOnDisk).Any(now => now.Hash == version.Hash);

    /// <summary>Reads the commit and the time of the sources, and the clone's history.</summary>
    public CloneState ReadClone()
    {
        var state = Clone.HeadOf(Folder, Paths, version.Files);
        if (HasChanged()) return CloneState.Changed;
        if (state.History is null || settings.Inspector is not { } inspector) return state;

        // A commit has the same name in decisions as its copy has on the disk.
        var decisions = new CommitDecisions(cloneName: Path.GetFileName(copies), state.History, settings.Decisions);
        var commits = new CloneCommits(state.History, decisions, copies, commit => Read(commit, inspector));
        return decisions.AddTo(state) with { Commits = commits };
    }

    private Inspection Read(GitCommit commit, SourceInspector inspector)
    {
        settings.Cancel.ThrowIfCancellationRequested();
        return Clone.Read(Folder, unread: new Inspection { Refusal = "Git can't read it" }, git =>
        {
            SourceEntry[] files = [.. new CommitFiles(git, Paths, inspector.Skeleton).In(commit).Select(InEntry)];
            var all = inspector.Inspect(entry.Name, () => HandedInFiles.Of(entry.Name, files));
            return all.FirstOrDefault(one => one.Place == version.Place) ?? all[0];
        });
    }

    private SourceEntry InEntry(SourceEntry file) => new($"{_root}/{file.Path}".TrimStart('/'), file.Length, file.IsLink, file.Open);
}
