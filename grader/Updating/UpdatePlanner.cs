using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Updating;

/// <summary>Decides what <c>labs update</c> does with each file of a student's repository.</summary>
/// <remarks>
/// <para>A <i>handout</i> is the repository that students get, and its <i>manifest</i> lists each file's hash and owner: the course or the
/// student. An update can't be a Git merge, because a repository that was made from a template shares no history with the course. Instead,
/// it compares three hashes of each file: as it was handed out, as it is on the disk, and as it is in the new handout.</para>
/// <para>Planning changes nothing. <see cref="UpdateWriter"/> carries the plan out, and saves the new manifest first, as a <i>pending</i>
/// one. So if an update is killed and run again, it recognizes the files of both handouts. <c>handout-1.1.0.json</c> is the manifest of the
/// handouts that have none; never edit it.</para>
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
    private readonly ILookup<string, ManifestEntry> _handedOut;
    private readonly string[] _begun;

    private UpdatePlanner(RepositoryState from, Manifest to, bool force)
    {
        (_from, _to, _force, _tree) = (from, to, force, new WorkTree(from.Root));
        _old = from.Current.Files.ToDictionary(file => file.Path, HandoutPath.Comparer);
        _new = to.Files.ToDictionary(file => file.Path, HandoutPath.Comparer);
        _handedOut = from.Pending.Prepend(from.Current).SelectMany(manifest => manifest.Files)
            .ToLookup(file => file.Path, HandoutPath.Comparer);
        _begun = [.. KnownLabs.Where(IsBegun)];
    }

    private IEnumerable<string> KnownLabs => _from.Pending.Prepend(_from.Current).SelectMany(manifest => manifest.Labs).Distinct();

    /// <summary>Makes the plan.</summary>
    /// <param name="from">The repository.</param>
    /// <param name="to">The new handout.</param>
    /// <param name="force">Whether a new file of the course replaces a student's file of the same name, of which a copy is kept.</param>
    public static UpdatePlan Plan(RepositoryState from, NewHandout to, bool force) => new UpdatePlanner(from, to.Manifest, force).Plan(to);

    private UpdatePlan Plan(NewHandout handout)
    {
        List<FileChange> gone =
            [.. _handedOut.Where(same => !_new.ContainsKey(same.Key)).Select(same => ForGone(same.Key)).OfType<FileChange>()];
        var removed = gone.Where(change => change.Outcome == Outcome.Removed).Select(change => change.Path)
            .ToHashSet(StringComparer.Ordinal);
        List<FileChange> changes = [.. _to.Files.Select(file => ForNew(file, removed)).OfType<FileChange>()];
        var renamed = changes.Where(change => change.Outcome == Outcome.KeptOldName).Select(change => change.Old).ToHashSet();
        changes.AddRange(gone.Where(change => !renamed.Contains(change.Old)));
        return new UpdatePlan(
            _from,
            handout,
            [.. changes.OrderBy(change => change.Path, StringComparer.Ordinal)],
            [.. _to.Labs.Where(lab => !IsPresent(lab))],
            [.. KnownLabs.Where(IsPresent).Except(_to.Labs, HandoutPath.Comparer)],
            _begun,
            [.. Disclosures.In(handout.Contents.Keys, path => handout.Contents[path]).Except(Disclosures.In(_old.Keys, OldContent))]);

        // A page that the student has edited or deleted doesn't tell what was handed out.
        byte[] OldContent(string path)
        {
            if (_new.GetValueOrDefault(path) is { } file && file.Hash == _old[path].Hash) return handout.Contents[file.Path];
            var local = _tree.Find(path);
            return local is not null && local.Hash == _old[path].Hash ? InputFile.Read(Path.Combine(_from.Root, local.Path)) : [];
        }
    }

    // A file that the new handout lacks.
    private FileChange? ForGone(string path)
    {
        if (_tree.Find(path) is not { Hash: not null } local) return null;
        var change = new FileChange(Outcome.Removed, local.Path, OwnerOf(path), _old.GetValueOrDefault(path), null, local);
        bool isEdited = !IsAsHandedOut(local);
        if (change.Owner == Owner.Course) return change with { KeepsCopy = isEdited };
        // The student's files of a lab belong together, whether edited or not.
        if (IsInBegunLab(path) && !_to.Labs.Contains(HandoutPath.LabOf(path), HandoutPath.Comparer)) return null;
        return isEdited ? change with { Outcome = Outcome.KeptEdited } : change with { KeepsCopy = IsInBegunLab(path) };
    }

    private FileChange? ForNew(ManifestEntry file, HashSet<string> removed)
    {
        var local = _tree.Find(file.Path);
        if (local is { Hash: null, IsLink: false } && MakesWay(local, removed)) local = null;
        var change = new FileChange(Outcome.Added, file.Path, OwnerOf(file.Path), _old.GetValueOrDefault(file.Path), file, local);
        if (local is null) return file.Owner == Owner.Student ? ForMissingSkeleton(change, file) : change;
        if (local.Hash == file.Hash || IsAsHandedOut(local)) return ForUnedited(change, file, local);
        bool isUnchanged = change.Old?.Hash == file.Hash;
        if (change.Owner == Owner.Student)
            return isUnchanged ? null : change with { Outcome = change.Old is null ? Outcome.KeptOwn : Outcome.KeptEdited };
        if (local.Hash is null) return isUnchanged && local.IsLink ? null : change with { Outcome = Outcome.Blocked };
        if (_from.IsExact && !_force && isUnchanged) return change with { Outcome = Outcome.KeptEdited };
        if (_from.IsExact && !_force && change.Old is null) return change with { Outcome = Outcome.Blocked };
        return change with { Outcome = Outcome.Replaced, KeepsCopy = true };
    }

    private FileChange? ForUnedited(FileChange change, ManifestEntry file, LocalFile local)
    {
        // The case of a name changes only if the student didn't choose it.
        string path = _handedOut[file.Path].Any(earlier => earlier.Path == local.Path) ? file.Path : local.Path;
        bool isSame = local.Hash == file.Hash;
        return isSame && path == local.Path
            ? null
            : change with
            {
                Outcome = Outcome.Replaced,
                Path = path,
                KeepsCopy = !isSame && change.Owner == Owner.Student && IsInBegunLab(path),
            };
    }

    private FileChange? ForMissingSkeleton(FileChange change, ManifestEntry file)
    {
        if (change.Old is { } old)
            return !IsDeletedByStudent(old) ? change : old.Hash == file.Hash ? null : change with { Outcome = Outcome.KeptDeleted };
        var former = _old.Values.FirstOrDefault(other => IsFormerName(other, file)
            && (_tree.Find(other.Path) is { } local ? !IsAsHandedOut(local) : IsDeletedByStudent(other)));
        return former is null ? change : change with { Outcome = Outcome.KeptOldName, Old = former };
    }

    private bool IsFormerName(ManifestEntry old, ManifestEntry file) =>
        old.Owner == Owner.Student
        && !_new.ContainsKey(old.Path)
        && old.Path.Split('/').Take(3).SequenceEqual(file.Path.Split('/').Take(3))
        && (old.Hash == file.Hash || HandoutPath.Comparer.Equals(Path.GetFileName(old.Path), Path.GetFileName(file.Path)));

    // A missing file may also belong to a lab that the repository never had, or an interrupted update may have removed it.
    private bool IsDeletedByStudent(ManifestEntry file) =>
        file.Owner == Owner.Student
        && HandoutPath.LabOf(file.Path) is { } lab && IsPresent(lab)
        && _from.Pending.Where(other => other.Id != _to.Id)
            .All(other => other.Files.Any(entry => HandoutPath.Comparer.Equals(entry.Path, file.Path)));

    // A file has become a folder, or a folder a file.
    private bool MakesWay(LocalFile obstacle, HashSet<string> removed) =>
        removed.Contains(obstacle.Path)
        || (Directory.Exists(Path.Combine(_from.Root, obstacle.Path)) && _tree.FilesIn(obstacle.Path, _ => false).All(removed.Contains));

    private bool IsAsHandedOut(LocalFile local) => _handedOut[local.Path].Any(file => file.Hash == local.Hash);

    private Owner OwnerOf(string path) =>
        _handedOut[path].Append(_new.GetValueOrDefault(path)).Any(file => file?.Owner == Owner.Student) ? Owner.Student : Owner.Course;

    // An update adds this file after all others of the lab.
    private bool IsPresent(string lab) => _tree.Find($"labs/{lab}/{Lab.FileName}") is not null;

    private bool IsInBegunLab(string path) => _begun.Contains(HandoutPath.LabOf(path), HandoutPath.Comparer);

    private bool IsBegun(string lab) => _tree.FilesIn($"labs/{lab}", name => name.StartsWith('.') || SourceList.BuildOutput.Contains(name))
        .Any(path => !_handedOut.Contains(path)
            || (OwnerOf(path) == Owner.Student && _tree.Find(path) is { } local && !IsAsHandedOut(local)));
}
