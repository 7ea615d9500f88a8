namespace Labs.Grader.Updating;

/// <summary>The changes that bring a repository to a new handout. Making the plan changes nothing.</summary>
/// <param name="From">The repository.</param>
/// <param name="To">The new handout.</param>
/// <param name="Changes">The changes, sorted by path.</param>
/// <param name="AddedLabs">The labs that the repository gets.</param>
/// <param name="RemovedLabs">The labs that the new handout lacks.</param>
/// <param name="BegunLabs">The labs in which the student has edited a skeleton or added a file.</param>
/// <param name="Disclosed">The <see cref="Disclosures"/> of the new handout that the repository lacks.</param>
internal sealed record UpdatePlan(
    RepositoryState From,
    NewHandout To,
    IReadOnlyList<FileChange> Changes,
    IReadOnlyList<string> AddedLabs,
    IReadOnlyList<string> RemovedLabs,
    IReadOnlyList<string> BegunLabs,
    IReadOnlyList<string> Disclosed)
{
    /// <summary>The folder for the report, for copies of replaced files, and for new skeletons.</summary>
    public string Folder => $"{RepositoryState.StateFolder}/{To.Manifest.Number}-{To.Manifest.Id}";

    /// <summary>The folder for copies of files as they were before the update.</summary>
    public string CopiesFolder => Folder + "/before";

    /// <summary>The folder for the new skeletons of files that stay.</summary>
    public string SkeletonsFolder => Folder + "/skeleton";

    /// <summary>Whether the repository has the new handout already, with all its files.</summary>
    public bool IsUpToDate => From.Current.Name == To.Manifest.Name
        && From.Pending.Count == 0
        && Changes.All(change => change.Outcome == Outcome.KeptEdited);

    public IEnumerable<FileChange> With(Outcome outcome) => Changes.Where(change => change.Outcome == outcome);
}

/// <summary>A file that an update changes, or has to tell the student about.</summary>
/// <param name="Path">The path that the file has afterwards, or that it had.</param>
/// <param name="Owner">The owner; the student, if any of the handouts says so.</param>
/// <param name="Old">The file in the repository's handout; null if it is new.</param>
/// <param name="New">The file in the new handout; null if it is gone.</param>
/// <param name="Local">The file on the disk; null if there is none.</param>
internal sealed record FileChange(Outcome Outcome, string Path, Owner Owner, ManifestEntry? Old, ManifestEntry? New, LocalFile? Local)
{
    /// <summary>Whether the student gets a copy of the file as it was.</summary>
    public bool KeepsCopy { get; init; }

    /// <summary>Whether the student's file stays, and the student gets its new skeleton in another folder.</summary>
    public bool OffersSkeleton => Owner == Owner.Student && New is not null && Outcome is not (Outcome.Added or Outcome.Replaced);
}

/// <summary>The effect of an update on a file.</summary>
internal enum Outcome
{
    /// <summary>The file is written at a free path.</summary>
    Added,

    /// <summary>The file gets the new handout's content and spelling.</summary>
    Replaced,

    /// <summary>The file is deleted.</summary>
    Removed,

    /// <summary>The student has edited the file, so it stays.</summary>
    KeptEdited,

    /// <summary>The student has deleted or renamed the skeleton's file, so it doesn't come back.</summary>
    KeptDeleted,

    /// <summary>The skeleton has a new file, but something of the student's has its name.</summary>
    KeptOwn,

    /// <summary>The skeleton has renamed a file that the student has edited or deleted. A second copy would not compile.</summary>
    KeptOldName,

    /// <summary>The file is the course's, and something of the student's is in its way. This prevents the update.</summary>
    Blocked,
}
