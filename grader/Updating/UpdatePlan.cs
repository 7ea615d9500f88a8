namespace Labs.Grader.Updating;

/// <summary>The changes that bring a student's repository up to a new release of the course (a <i>handout</i>).</summary>
/// <remarks>The plan is pure data, so it can be checked and shown as a dry run before <see cref="UpdateWriter"/> applies it. A handout's
/// <i>manifest</i> lists each file's hash and owner: the course or the student. The student's files begin as starter code
/// (<i>skeletons</i>).</remarks>
/// <param name="From">The repository before the update.</param>
/// <param name="To">The new handout.</param>
/// <param name="Changes">The changes, sorted by path. Files that need neither a change nor a mention in the report are left out.</param>
/// <param name="AddedLabs">The labs of the new handout that the repository doesn't have yet.</param>
/// <param name="RemovedLabs">The labs of the repository that the new handout lacks.</param>
/// <param name="BegunLabs">The labs in which the student has edited a skeleton or added a file.</param>
/// <param name="Disclosed">The hints and hidden scenarios that this handout is the first to reveal, as phrases for the report.</param>
internal sealed record UpdatePlan(
    RepositoryState From,
    NewHandout To,
    IReadOnlyList<FileChange> Changes,
    IReadOnlyList<string> AddedLabs,
    IReadOnlyList<string> RemovedLabs,
    IReadOnlyList<string> BegunLabs,
    IReadOnlyList<string> Disclosed)
{
    /// <summary>The folder for this update's report, backups and new skeletons, relative to the repository's root.</summary>
    public string Folder => $"{RepositoryState.StateFolder}/{To.Manifest.Number}-{To.Manifest.Id}";

    /// <summary>The folder for backups of files that the update replaces or removes.</summary>
    public string CopiesFolder => Folder + "/before";

    /// <summary>The folder for new skeletons that can't be written to their real paths; see
    /// <see cref="FileChange.OffersSkeleton"/>.</summary>
    public string SkeletonsFolder => Folder + "/skeleton";

    /// <summary>Whether there is nothing to write: the repository already has this release, no interrupted update is pending, and the only
    /// differences are edits that stay.</summary>
    public bool IsUpToDate => From.Current.Name == To.Manifest.Name
        && From.Pending.Count == 0
        && Changes.All(change => change.Outcome == Outcome.KeptEdited);

    public IEnumerable<FileChange> ChangesWith(Outcome outcome) => Changes.Where(change => change.Outcome == outcome);
}

/// <summary>A file that an update changes, or has to tell the student about.</summary>
/// <param name="Path">The path of the file after the update or, for a removed file, before it.</param>
/// <param name="Owner">The student, if the file is the student's in the installed handout, the new one, or that of an interrupted update.
/// Otherwise the course.</param>
/// <param name="Old">The file's entry in the repository's current manifest; null if it has none. For <see cref="Outcome.KeptOldName"/>,
/// this is the entry of the former name.</param>
/// <param name="New">The file's entry in the new manifest; null if the new handout lacks the file.</param>
/// <param name="Local">The file on disk, or whatever is in its way; null if the path is free.</param>
internal sealed record FileChange(Outcome Outcome, string Path, Owner Owner, ManifestEntry? Old, ManifestEntry? New, LocalFile? Local)
{
    /// <summary>Whether the file is backed up to <see cref="UpdatePlan.CopiesFolder"/> before it is replaced or removed.</summary>
    public bool KeepsCopy { get; init; }

    /// <summary>Whether the student's version stays, and the new skeleton goes to <see cref="UpdatePlan.SkeletonsFolder"/> for the student
    /// to merge by hand.</summary>
    public bool OffersSkeleton => Owner == Owner.Student && New is not null && Outcome is not (Outcome.Added or Outcome.Replaced);
}

/// <summary>The effect of an update on a file.</summary>
internal enum Outcome
{
    /// <summary>The file is written at a free path.</summary>
    Added,

    /// <summary>The file gets the new handout's content. The case of its name may change, too.</summary>
    Replaced,

    /// <summary>The file is deleted.</summary>
    Removed,

    /// <summary>The student has edited the file, so it stays.</summary>
    KeptEdited,

    /// <summary>The skeleton has changed, but the student has deleted or renamed the file, so it is not restored.</summary>
    KeptDeleted,

    /// <summary>The handout adds a skeleton at a path that the student already uses. The student's file, folder or link stays.</summary>
    KeptOwn,

    /// <summary>The course has renamed a skeleton that the student has edited or deleted. It is not added under its new name, because a
    /// second copy of the code would not compile.</summary>
    KeptOldName,

    /// <summary>The file is the course's, and something of the student's is in its way. This prevents the update.</summary>
    Blocked,
}
