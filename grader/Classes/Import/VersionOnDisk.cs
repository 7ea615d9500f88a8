using System.Collections.Concurrent;
using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>Answers later questions about sources that were read from a student's own folder or archive.</summary>
/// <param name="entry">The folder or archive.</param>
/// <param name="version">The sources that it had.</param>
/// <param name="inspector">Reads sources; null if the class is known only by its names.</param>
/// <param name="copies">The beginning of the paths for copies of earlier commits.</param>
internal sealed class VersionOnDisk(ClassEntry entry, SourceVersion version, SourceInspector? inspector, UserPath copies)
{
    private readonly ConcurrentDictionary<string, Candidate?> _commits = new();

    /// <summary>Whether the entry is a clone.</summary>
    public bool IsClone => entry is { IsFolder: true, IsLink: false } && Path.Exists(Path.Combine(entry.Path, ".git"));

    /// <inheritdoc cref="Candidate.HasChanged"/>
    public bool HasChanged() => inspector is not null && version.Hash.Length > 0
        && !inspector.Inspect(entry.Name, entry.OpenOnDisk).Any(now => now.Hash == version.Hash);

    /// <summary>Reads the commit and the time of the sources.</summary>
    public CloneState ReadClone()
    {
        var state = Clone.HeadOf(entry.Path, version.Paths, version.Files);
        return HasChanged() ? CloneState.Changed : state;
    }

    /// <inheritdoc cref="Candidate.InCommit"/>
    public Candidate? InCommit(GitCommit commit) => _commits.GetOrAdd(commit.Id, (_, wanted) => Read(wanted), commit);

    private Candidate? Read(GitCommit commit)
    {
        if (inspector is null) return null;
        var unread = CandidateOf(commit, new Inspection { Refusal = "Git can't read it" }, new CloneState(commit.Id, commit.At));
        return Clone.Read(entry.Path, unread, git =>
        {
            var files = git.SourcesIn(commit);
            var all = inspector.Inspect(entry.Name, () => HandedInFiles.Of(entry.Name, files));
            var same = all.FirstOrDefault(one => one.Place == version.Place) ?? all[0];
            if (same.IsEmpty || same.IsUnchanged) return null;
            var history = new CloneHistory(git, commit.Id, branches: [], same.Paths.Pathspecs());
            return CandidateOf(commit, same, CloneState.Of(commit.Id, history));
        });
    }

    private Candidate CandidateOf(GitCommit commit, Inspection found, CloneState state) =>
        new($"commit {commit.ShortId}", copies.Change(path => $"{path}~{commit.ShortId}"), found)
        {
            EarlierCommit = commit,
            Git = new(state),
        };
}
