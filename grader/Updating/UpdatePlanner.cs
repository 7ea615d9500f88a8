using Labs.Testing;

namespace Labs.Grader.Updating;

/// <summary>Decides what <c>labs update</c> does with each file of a student's repository.</summary>
/// <remarks>
/// <para>A <i>handout</i> is the repository that students get, and its <i>manifest</i> lists each file's hash and owner: the course or the
/// student. An update can't be a Git merge, because a repository that was made from a template shares no history with the course. Instead,
/// it compares three hashes of each file: as it was handed out, as it is on the disk, and as it is in the new handout.</para>
/// <para>Planning changes nothing. <see cref="UpdateWriter"/> carries the plan out, and saves the new manifest first, as a <i>pending</i>
/// one. So if an update is killed and run again, it recognizes the files of both handouts.</para>
/// <para>A change must preserve this: an update never destroys a student's work. An edited file either stays, or a copy of it is
/// kept.</para>
/// </remarks>
internal sealed class UpdatePlanner
{
    private readonly RepositoryState _from;
    private readonly Manifest _to;
    private readonly bool _force;
    private readonly WorkTree _tree;
    private readonly Dictionary<string, ManifestEntry> _old;
    private readonly Dictionary<string, ManifestEntry> _new;
    private readonly string[] _begunLabs;

    // The entries for each path, from the current manifest and all pending ones.
    private readonly ILookup<string, ManifestEntry> _handedOut;

    private UpdatePlanner(RepositoryState from, Manifest to, bool force)
    {
        (_from, _to, _force, _tree) = (from, to, force, new WorkTree(from.Root));
        _old = from.Current.Files.ToDictionary(file => file.Path, HandoutPath.Comparer);
        _new = to.Files.ToDictionary(file => file.Path, HandoutPath.Comparer);
        _handedOut = from.Pending.Prepend(from.Current).SelectMany(manifest => manifest.Files)
            .ToLookup(file => file.Path, HandoutPath.Comparer);
        _begunLabs = [.. KnownLabs.Where(IsBegun)];
    }

    // What the disk has at the path of a file of the new handout.
    private enum LocalState
    {
        Missing,

        // The file as some handout has it, which may be the new one.
        Unedited,

        // A file that the student has edited or created.
        Edited,

        // A link, a folder, or a file in the place of a folder.
        Obstacle,
    }

    private IEnumerable<string> KnownLabs => _from.Pending.Prepend(_from.Current).SelectMany(manifest => manifest.Labs).Distinct();

    /// <summary>Makes the plan.</summary>
    /// <param name="force">Whether the course's files also replace edits of files that this release doesn't change, and the student's files
    /// of the same names. Copies of those are kept.</param>
    public static UpdatePlan Plan(RepositoryState from, NewHandout to, bool force) => new UpdatePlanner(from, to.Manifest, force).Plan(to);

    private UpdatePlan Plan(NewHandout handout)
    {
        List<FileChange> ofGoneFiles =
            [.. _handedOut.Where(file => !_new.ContainsKey(file.Key)).Select(file => ForGone(file.Key)).OfType<FileChange>()];
        var removedPaths = ofGoneFiles.Where(change => change.Outcome == Outcome.Removed).Select(change => change.Path)
            .ToHashSet(StringComparer.Ordinal);
        List<FileChange> changes = [.. _to.Files.Select(file => ForNew(file, removedPaths)).OfType<FileChange>()];
        // A KeptOldName already reports the old name, so that file needs no separate change.
        var renamed = changes.Where(change => change.Outcome == Outcome.KeptOldName).Select(change => change.Old).ToHashSet();
        changes.AddRange(ofGoneFiles.Where(change => !renamed.Contains(change.Old)));
        return new UpdatePlan(
            _from,
            handout,
            [.. changes.OrderBy(change => change.Path, StringComparer.Ordinal)],
            [.. _to.Labs.Where(lab => !IsPresent(lab))],
            [.. KnownLabs.Where(IsPresent).Except(_to.Labs, HandoutPath.Comparer)],
            _begunLabs,
            [.. Disclosures.In(handout.Contents.Keys, path => handout.Contents[path]).Except(Disclosures.In(_old.Keys, OldContent))]);

        // A page that the student has edited or deleted doesn't tell what was handed out.
        byte[] OldContent(string path)
        {
            if (_new.GetValueOrDefault(path) is { } file && file.Hash == _old[path].Hash) return handout.Contents[file.Path];
            var local = _tree.Find(path);
            return local is not null && local.Hash == _old[path].Hash ? InputFile.Read(Path.Combine(_from.Root, local.Path)) : [];
        }
    }

    // Decides on a file that the new handout lacks. This and the other For methods return null if there is nothing to do or to tell.
    private FileChange? ForGone(string path)
    {
        if (_tree.Find(path) is not { IsFile: true } local) return null;
        var removal = new FileChange(Outcome.Removed, local.Path, OwnerOf(path), _old.GetValueOrDefault(path), New: null, local);
        bool isEdited = !IsAsHandedOut(local);
        if (removal.Owner == Owner.Course) return removal with { KeepsCopy = isEdited };
        // If a begun lab is dropped, the student's files stay together, whether edited or not.
        if (IsInBegunLab(path) && !_to.Labs.Contains(HandoutPath.LabOf(path), HandoutPath.Comparer)) return null;
        return isEdited ? removal with { Outcome = Outcome.KeptEdited } : removal with { KeepsCopy = IsInBegunLab(path) };
    }

    // Decides on a file of the new handout. The first row that applies counts.
    private FileChange? ForNew(ManifestEntry file, HashSet<string> removedPaths)
    {
        var found = _tree.Find(file.Path);
        var local = found is not null && IsClearedByRemovals(found, removedPaths) ? null : found;
        return StateOf(local, file) switch
        {
            LocalState.Missing when file.Owner == Owner.Student => ForMissingSkeleton(file),
            LocalState.Missing => Change(Outcome.Added, file, local: null),
            LocalState.Unedited => ForUnedited(file, local!),
            _ when OwnerOf(file.Path) == Owner.Student => ForStudentsWork(file, local!),
            LocalState.Obstacle when local!.IsLink && IsSameInBothReleases(file) => null,
            LocalState.Obstacle => Change(Outcome.Blocked, file, local),
            _ => ForEditedCourseFile(file, local!),
        };
    }

    private LocalState StateOf(LocalFile? local, ManifestEntry file)
    {
        if (local is null) return LocalState.Missing;
        if (!local.IsFile) return LocalState.Obstacle;
        return local.Hash == file.Hash || IsAsHandedOut(local) ? LocalState.Unedited : LocalState.Edited;
    }

    private FileChange? ForMissingSkeleton(ManifestEntry file)
    {
        if (_old.GetValueOrDefault(file.Path) is { } old)
        {
            if (!IsDeletedByStudent(old)) return Change(Outcome.Added, file, local: null);
            return IsSameInBothReleases(file) ? null : Change(Outcome.KeptDeleted, file, local: null);
        }

        var former = _old.Values.FirstOrDefault(other => IsFormerName(other, file) && IsEditedOrDeleted(other));
        if (former is null) return Change(Outcome.Added, file, local: null);
        return Change(Outcome.KeptOldName, file, local: null) with { Old = former };
    }

    private FileChange? ForUnedited(ManifestEntry file, LocalFile local)
    {
        // The case of a name changes only if the student didn't choose it.
        string path = _handedOut[file.Path].Any(earlier => earlier.Path == local.Path) ? file.Path : local.Path;
        bool hasNewContent = local.Hash == file.Hash;
        if (hasNewContent && path == local.Path) return null;
        // In a begun lab, the student's other files may depend on the old skeleton.
        bool keepsCopy = !hasNewContent && OwnerOf(file.Path) == Owner.Student && IsInBegunLab(path);
        return Change(Outcome.Replaced, file, local) with { Path = path, KeepsCopy = keepsCopy };
    }

    private FileChange? ForStudentsWork(ManifestEntry file, LocalFile local)
    {
        if (IsSameInBothReleases(file)) return null;
        return Change(_old.ContainsKey(file.Path) ? Outcome.KeptEdited : Outcome.KeptOwn, file, local);
    }

    private FileChange ForEditedCourseFile(ManifestEntry file, LocalFile local)
    {
        // Without the repository's own manifest, what looks like an edit may be the course's work.
        bool protectsEdits = _from.HasOwnManifest && !_force;
        if (protectsEdits && IsSameInBothReleases(file)) return Change(Outcome.KeptEdited, file, local);
        if (protectsEdits && !_old.ContainsKey(file.Path)) return Change(Outcome.Blocked, file, local);
        return Change(Outcome.Replaced, file, local) with { KeepsCopy = true };
    }

    private FileChange Change(Outcome outcome, ManifestEntry file, LocalFile? local) =>
        new(outcome, file.Path, OwnerOf(file.Path), _old.GetValueOrDefault(file.Path), file, local);

    private bool IsSameInBothReleases(ManifestEntry file) => _old.GetValueOrDefault(file.Path)?.Hash == file.Hash;

    private bool IsEditedOrDeleted(ManifestEntry old) =>
        _tree.Find(old.Path) is { } local ? !IsAsHandedOut(local) : IsDeletedByStudent(old);

    // A skeleton's file counts as renamed if it stays below the same folder, such as 'labs/raft/src', and keeps its content or its name.
    private bool IsFormerName(ManifestEntry old, ManifestEntry file) =>
        old.Owner == Owner.Student
        && !_new.ContainsKey(old.Path)
        && old.Path.Split('/').Take(3).SequenceEqual(file.Path.Split('/').Take(3))
        && (old.Hash == file.Hash || HandoutPath.Comparer.Equals(Path.GetFileName(old.Path), Path.GetFileName(file.Path)));

    // A missing file may also belong to a lab that the repository never had, or an interrupted update may have removed it.
    private bool IsDeletedByStudent(ManifestEntry file) =>
        file.Owner == Owner.Student
        && HandoutPath.LabOf(file.Path) is { } lab && IsPresent(lab)
        && IsInAllOtherPendingHandouts(file);

    private bool IsInAllOtherPendingHandouts(ManifestEntry file) => _from.Pending.Where(other => other.Id != _to.Id)
        .All(other => other.Files.Any(entry => HandoutPath.Comparer.Equals(entry.Path, file.Path)));

    // If a file has become a folder, or a folder a file, the update itself removes what is in the way.
    private bool IsClearedByRemovals(LocalFile local, HashSet<string> removedPaths)
    {
        if (local.IsFile || local.IsLink) return false;
        if (removedPaths.Contains(local.Path)) return true;
        return Directory.Exists(Path.Combine(_from.Root, local.Path)) && _tree.FilesIn(local.Path, _ => false).All(removedPaths.Contains);
    }

    private bool IsAsHandedOut(LocalFile local) => _handedOut[local.Path].Any(file => file.Hash == local.Hash);

    // A file is the student's if any of the handouts says so.
    private Owner OwnerOf(string path) =>
        _handedOut[path].Append(_new.GetValueOrDefault(path)).Any(file => file?.Owner == Owner.Student) ? Owner.Student : Owner.Course;

    // An update adds this file after all others of the lab.
    private bool IsPresent(string lab) => _tree.Find($"labs/{lab}/{Lab.FileName}") is not null;

    private bool IsInBegunLab(string path) => _begunLabs.Contains(HandoutPath.LabOf(path), HandoutPath.Comparer);

    // A lab is begun if the student has added a file to it, or has edited its skeleton.
    private bool IsBegun(string lab) => _tree.FilesIn($"labs/{lab}", name => name.StartsWith('.') || Folders.BuildOutput.Contains(name))
        .Any(path => !_handedOut.Contains(path)
            || (OwnerOf(path) == Owner.Student && _tree.Find(path) is { } local && !IsAsHandedOut(local)));
}
