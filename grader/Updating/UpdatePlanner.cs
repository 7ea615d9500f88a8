using Labs.Testing;

namespace Labs.Grader.Updating;

/// <summary>Decides what <c>labs update</c> does with each file of a student's repository.</summary>
/// <remarks>
/// <para>A <i>handout</i> is a release of the repository that students get, and its <i>manifest</i> lists each file's hash and owner: the
/// course or the student. The starter code in a student's file is its <i>skeleton</i>. An update can't be a Git merge, because a repository
/// that was made from a template shares no history with the course. Instead, it compares three hashes of each file: as it was handed out,
/// as it is on the disk, and as it is in the new handout.</para>
/// <para>Planning changes nothing; <see cref="UpdateWriter"/> carries the plan out. An update that is killed leaves files of two releases,
/// and also leaves its manifest behind as a <i>pending</i> one. A file that matches a pending manifest counts as unedited.</para>
/// <para>An update must never destroy a student's work. An edited file either stays (the <c>Kept...</c> outcomes), or is backed up before
/// it is replaced or removed (<c>KeepsCopy</c>).</para>
/// </remarks>
internal sealed class UpdatePlanner
{
    private readonly RepositoryState _from;
    private readonly Manifest _to;
    private readonly bool _force;

    // The files on disk. Find ignores case, and returns a file or an obstacle, or null if the path is free.
    private readonly WorkTree _tree;

    // The entries of the current manifest and of the new one, by path.
    private readonly Dictionary<string, ManifestEntry> _oldFiles;
    private readonly Dictionary<string, ManifestEntry> _newFiles;

    // The labs in which the student has added a file or edited a skeleton.
    private readonly string[] _begunLabs;

    // Every version of each path that the course may have written: the entries of the current manifest and of all pending ones.
    private readonly ILookup<string, ManifestEntry> _handedOut;

    private UpdatePlanner(RepositoryState from, Manifest to, bool force)
    {
        (_from, _to, _force, _tree) = (from, to, force, new WorkTree(from.Root));
        _oldFiles = from.Current.Files.ToDictionary(file => file.Path, HandoutPath.Comparer);
        _newFiles = to.Files.ToDictionary(file => file.Path, HandoutPath.Comparer);
        _handedOut = from.Pending.Prepend(from.Current).SelectMany(manifest => manifest.Files)
            .ToLookup(file => file.Path, HandoutPath.Comparer);
        _begunLabs = [.. KnownLabs.Where(IsBegun)];
    }

    // What the disk has at the path of a file of the new handout.
    private enum LocalState
    {
        Missing,

        // The file's content matches the current handout, a pending one, or the new one.
        Unedited,

        // A file that the student has edited or created.
        Edited,

        // A link, a folder, or a file in the place of a folder.
        Obstacle,
    }

    private IEnumerable<string> KnownLabs => _from.Pending.Prepend(_from.Current).SelectMany(manifest => manifest.Labs).Distinct();

    /// <summary>Plans the update of a repository to a new handout.</summary>
    /// <param name="force">Whether to overwrite two kinds of file that are otherwise protected: an edited course file that this release
    /// doesn't change, and a file that the student created where the course adds one. Both are backed up first.</param>
    public static UpdatePlan Plan(RepositoryState from, NewHandout to, bool force) => new UpdatePlanner(from, to.Manifest, force).Plan(to);

    private UpdatePlan Plan(NewHandout handout)
    {
        // Plan the removals first, because they can free paths that new files need.
        List<FileChange> goneFileChanges =
            [.. _handedOut.Where(file => !_newFiles.ContainsKey(file.Key)).Select(file => PlanGoneFile(file.Key)).OfType<FileChange>()];
        var removedPaths = goneFileChanges.Where(change => change.Outcome == Outcome.Removed).Select(change => change.Path)
            .ToHashSet(StringComparer.Ordinal);
        List<FileChange> changes = [.. _to.Files.Select(file => PlanHandoutFile(file, removedPaths)).OfType<FileChange>()];
        // A renamed skeleton looks like one gone file and one new file. A KeptOldName change covers both, so drop the gone file's change.
        var renamed = changes.Where(change => change.Outcome == Outcome.KeptOldName).Select(change => change.Old).ToHashSet();
        changes.AddRange(goneFileChanges.Where(change => !renamed.Contains(change.Old)));
        return new UpdatePlan(
            _from,
            handout,
            Changes: [.. changes.OrderBy(change => change.Path, StringComparer.Ordinal)],
            AddedLabs: [.. _to.Labs.Where(lab => !IsPresent(lab))],
            RemovedLabs: [.. KnownLabs.Where(IsPresent).Except(_to.Labs, HandoutPath.Comparer)],
            BegunLabs: _begunLabs,
            // FindIn names the hints and hidden scenarios among some files. Keep those that the current handout didn't have.
            Disclosed: [.. Disclosures.FindIn(handout.Contents.Keys, path => handout.Contents[path])
                .Except(Disclosures.FindIn(_oldFiles.Keys, OldContent))]);

        // Recovers a page as it was handed out, to see whether it already had hints. The manifest has only the page's hash, so take the
        // content from the new handout or from the disk, whichever matches. If neither does, treat the page as empty.
        byte[] OldContent(string path)
        {
            if (_newFiles.GetValueOrDefault(path) is { } file && file.Hash == _oldFiles[path].Hash) return handout.Contents[file.Path];
            var local = _tree.Find(path);
            return local is not null && local.Hash == _oldFiles[path].Hash ? InputFile.Read(Path.Combine(_from.Root, local.Path)) : [];
        }
    }

    // Plans a file that an earlier handout had, but the new one lacks. This method and the following ones return null if there is nothing
    // to do or to report.
    private FileChange? PlanGoneFile(string path)
    {
        if (_tree.Find(path) is not { IsFile: true } local) return null;
        var removal = new FileChange(Outcome.Removed, local.Path, OwnerOf(path), _oldFiles.GetValueOrDefault(path), New: null, local);
        bool isEdited = !IsAsHandedOut(local);
        if (removal.Owner == Owner.Course) return removal with { KeepsCopy = isEdited };
        // If the course drops a lab that the student has begun, keep all of the student's files in it, even the unedited ones.
        if (IsInBegunLab(path) && !_to.Labs.Contains(HandoutPath.LabOf(path), HandoutPath.Comparer)) return null;
        // An edited skeleton stays, and an unedited one is removed. In a begun lab it is backed up, because the student's other files may
        // depend on it.
        return isEdited ? removal with { Outcome = Outcome.KeptEdited } : removal with { KeepsCopy = IsInBegunLab(path) };
    }

    // Plans a file of the new handout. The order of the cases matters.
    private FileChange? PlanHandoutFile(ManifestEntry file, HashSet<string> removedPaths)
    {
        var found = _tree.Find(file.Path);
        var local = found is not null && IsClearedByRemovals(found, removedPaths) ? null : found;
        return StateOf(local, file) switch
        {
            LocalState.Missing when file.Owner == Owner.Student => PlanMissingSkeleton(file),
            LocalState.Missing => Change(Outcome.Added, file, local: null),
            LocalState.Unedited => PlanUneditedFile(file, local!),
            // From here on, the state is Edited or Obstacle.
            _ when OwnerOf(file.Path) == Owner.Student => PlanStudentsWork(file, local!),
            // A link is tolerated as long as the update has nothing to write through it.
            LocalState.Obstacle when local!.IsLink && IsSameInBothReleases(file) => null,
            // Blocked makes the whole update fail before anything is written.
            LocalState.Obstacle => Change(Outcome.Blocked, file, local),
            _ => PlanEditedCourseFile(file, local!),
        };
    }

    private LocalState StateOf(LocalFile? local, ManifestEntry file)
    {
        if (local is null) return LocalState.Missing;
        if (!local.IsFile) return LocalState.Obstacle;
        return local.Hash == file.Hash || IsAsHandedOut(local) ? LocalState.Unedited : LocalState.Edited;
    }

    // Plans a skeleton that is missing on disk. Usually it is added, but the student's deletion of it is respected.
    private FileChange? PlanMissingSkeleton(ManifestEntry file)
    {
        if (_oldFiles.GetValueOrDefault(file.Path) is { } old)
        {
            if (!IsDeletedByStudent(old)) return Change(Outcome.Added, file, local: null);
            return IsSameInBothReleases(file) ? null : Change(Outcome.KeptDeleted, file, local: null);
        }

        // The path is new, but the course may just have renamed a skeleton. If the student has edited or deleted that one, don't add it
        // again under the new name: a second copy of the code would not compile.
        var former = _oldFiles.Values.FirstOrDefault(other => IsFormerName(other, file) && IsEditedOrDeleted(other));
        if (former is null) return Change(Outcome.Added, file, local: null);
        return Change(Outcome.KeptOldName, file, local: null) with { Old = former };
    }

    private FileChange? PlanUneditedFile(ManifestEntry file, LocalFile local)
    {
        // The name on disk may differ in case from the new handout's. Adopt the new spelling only if the spelling on disk came from a
        // handout, and not from the student.
        string path = _handedOut[file.Path].Any(earlier => earlier.Path == local.Path) ? file.Path : local.Path;
        bool alreadyHasNewContent = local.Hash == file.Hash;
        if (alreadyHasNewContent && path == local.Path) return null;
        // In a begun lab, the student's other files may depend on the old skeleton.
        bool keepsCopy = !alreadyHasNewContent && OwnerOf(file.Path) == Owner.Student && IsInBegunLab(path);
        return Change(Outcome.Replaced, file, local) with { Path = path, KeepsCopy = keepsCopy };
    }

    // The student's work always stays. It is reported only if its skeleton is new or has changed.
    private FileChange? PlanStudentsWork(ManifestEntry file, LocalFile local)
    {
        if (IsSameInBothReleases(file)) return null;
        return Change(_oldFiles.ContainsKey(file.Path) ? Outcome.KeptEdited : Outcome.KeptOwn, file, local);
    }

    private FileChange PlanEditedCourseFile(ManifestEntry file, LocalFile local)
    {
        // HasOwnManifest is false in a forced update of a repository whose manifest is missing or damaged. A file that looks edited may
        // then just be from an older release, so it is not protected.
        bool protectsEdits = _from.HasOwnManifest && !_force;
        if (protectsEdits && IsSameInBothReleases(file)) return Change(Outcome.KeptEdited, file, local);
        // The file was never handed out, so the student created it, and the course wants the same path.
        if (protectsEdits && !_oldFiles.ContainsKey(file.Path)) return Change(Outcome.Blocked, file, local);
        return Change(Outcome.Replaced, file, local) with { KeepsCopy = true };
    }

    private FileChange Change(Outcome outcome, ManifestEntry file, LocalFile? local) =>
        new(outcome, file.Path, OwnerOf(file.Path), _oldFiles.GetValueOrDefault(file.Path), file, local);

    private bool IsSameInBothReleases(ManifestEntry file) => _oldFiles.GetValueOrDefault(file.Path)?.Hash == file.Hash;

    private bool IsEditedOrDeleted(ManifestEntry old) =>
        _tree.Find(old.Path) is { } local ? !IsAsHandedOut(local) : IsDeletedByStudent(old);

    // Detects a renamed skeleton: the old path is gone from the handout, the new path begins with the same three folders, such as
    // 'labs/raft/src', and the file has kept its content or its name.
    private bool IsFormerName(ManifestEntry old, ManifestEntry file) =>
        old.Owner == Owner.Student
        && !_newFiles.ContainsKey(old.Path)
        && old.Path.Split('/').Take(3).SequenceEqual(file.Path.Split('/').Take(3))
        && (old.Hash == file.Hash || HandoutPath.Comparer.Equals(Path.GetFileName(old.Path), Path.GetFileName(file.Path)));

    // Call this only for a file that is missing on disk. The student has deleted it, unless there is another explanation:
    // - the whole lab is not installed;
    // - an interrupted update has removed the file, because that update's handout lacks it.
    private bool IsDeletedByStudent(ManifestEntry file) =>
        file.Owner == Owner.Student
        && HandoutPath.LabOf(file.Path) is { } lab && IsPresent(lab)
        && IsInAllOtherPendingHandouts(file);

    private bool IsInAllOtherPendingHandouts(ManifestEntry file) => _from.Pending.Where(other => other.Id != _to.Id)
        .All(other => other.Files.Any(entry => HandoutPath.Comparer.Equals(entry.Path, file.Path)));

    // Whether an obstacle disappears through the update's own removals, as when the course has turned a file into a folder, or a folder
    // into a file.
    private bool IsClearedByRemovals(LocalFile local, HashSet<string> removedPaths)
    {
        if (local.IsFile || local.IsLink) return false;
        if (removedPaths.Contains(local.Path)) return true;
        return Directory.Exists(Path.Combine(_from.Root, local.Path))
            && _tree.FilesIn(local.Path, isSkipped: _ => false).All(removedPaths.Contains);
    }

    private bool IsAsHandedOut(LocalFile local) => _handedOut[local.Path].Any(file => file.Hash == local.Hash);

    // A file is the student's if any of the handouts says so.
    private Owner OwnerOf(string path) =>
        _handedOut[path].Append(_newFiles.GetValueOrDefault(path)).Any(file => file?.Owner == Owner.Student) ? Owner.Student : Owner.Course;

    // A lab is present if it has its lab.json. An update adds that file after the lab's other files, so a half-installed lab is not
    // present.
    private bool IsPresent(string lab) => _tree.Find($"labs/{lab}/{Lab.FileName}") is not null;

    private bool IsInBegunLab(string path) => _begunLabs.Contains(HandoutPath.LabOf(path), HandoutPath.Comparer);

    private bool IsBegun(string lab) => _tree
        .FilesIn($"labs/{lab}", isSkipped: name => name.StartsWith('.') || Folders.BuildOutput.Contains(name))
        .Any(path => !_handedOut.Contains(path)
            || (OwnerOf(path) == Owner.Student && _tree.Find(path) is { } local && !IsAsHandedOut(local)));
}
