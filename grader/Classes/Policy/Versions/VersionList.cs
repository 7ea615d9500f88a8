namespace Labs.Grader.Classes;

/// <summary>The versions of a submission (its attempts, their folders, and commits) from which <see cref="VersionChoice"/> picks the one
/// that counts.</summary>
/// <remarks>The choice is made among <see cref="HandedIn"/> and <see cref="CompetingCommits"/>, and among the parents of commits that don't
/// compile. The other lists are searched only for work that the instructor should be asked or told about. The lists of commits are empty
/// unless the submission is a Git clone.</remarks>
/// <param name="HandedIn">The attempts and folders, the latest first. For a clone, this includes the checked-out sources.</param>
/// <param name="CompetingCommits">The commits that compete with the checked-out one, the earliest first: the last commit of each penalty
/// period, such as the last before the deadline, and a few commits of unmerged branches.</param>
internal sealed record VersionList(IReadOnlyList<WorkVersion> HandedIn, IReadOnlyList<WorkVersion> CompetingCommits)
{
    /// <summary>The version that counts by default.</summary>
    public WorkVersion Latest => HandedIn[0];

    /// <summary>The clones that the commits come from; empty if the instructor has chosen a commit or a replaced upload.</summary>
    public IReadOnlyList<CommitVersions> Clones { get; init; } = [];

    /// <summary>All commits of these clones, the latest first. The sequence is lazy.</summary>
    public IEnumerable<WorkVersion> AllCommits { get; init; } = [];

    /// <summary>The commits of unmerged branches that are later than the checked-out one, the latest first.</summary>
    public IEnumerable<WorkVersion> LaterOnBranches { get; init; } = [];

    /// <summary>All work of the submission's students that earlier runs have recorded, whether or not the download still has it.</summary>
    public IReadOnlyList<WorkVersion> Recorded { get; init; } = [];

    /// <summary>Whether the search falls back on a commit's parents if the commit has no work, or doesn't compile.</summary>
    public bool TriesParents { get; init; } = true;

    /// <summary>Whether the instructor has chosen a commit, or an upload that a later download has replaced. That version is then the only
    /// entry of <see cref="HandedIn"/>.</summary>
    public bool IsChosenByInstructor { get; init; }

    /// <summary>The instructor's choices that have excluded other versions from this list.</summary>
    public IReadOnlyList<InstructorAnswer> Answers { get; init; } = [];

    /// <summary>The versions whose score or question an extension or a late day could change. The sequence is lazy.</summary>
    /// <remarks>Besides the versions that can count, it has two kinds of work that can only raise a question: work that a choice of the
    /// instructor excludes, but that arrived after that choice; and commits that were fetched into a clone, but not pulled.</remarks>
    public IEnumerable<WorkVersion> WhoseTimeMatters
    {
        get
        {
            var newerThanAnswer = Answers
                .SelectMany(answer => answer.ExcludedVersions.HandedIn.Concat(answer.ExcludedVersions.AllCommits).Where(answer.Predates));
            return HandedIn.Concat(CompetingCommits).Concat(newerThanAnswer).Concat(Clones.SelectMany(clone => clone.Unpulled));
        }
    }

    /// <summary>Returns a copy without the earlier attempts and commits, for <c>--attempts latest</c>.</summary>
    /// <remarks>All folders of the latest attempt stay. So does <see cref="LaterOnBranches"/>, because an unmerged branch may hold the
    /// student's real latest work.</remarks>
    public VersionList OnlyLatest() => this with
    {
        HandedIn = [.. HandedIn.Where(version => version.LoadSources().AttemptsAgo == Latest.LoadSources().AttemptsAgo)],
        CompetingCommits = [],
        AllCommits = [],
        TriesParents = false,
    };
}

/// <summary>The instructor's choice of a version, which is usually the word 'counts' in a row of <c>decisions.csv</c>.</summary>
/// <remarks>An answer covers only the versions that Labs had seen when it was given. It keeps the excluded versions, so that the instructor
/// can be asked again if newer work among them is better.</remarks>
/// <param name="RowName">The name of the version or submission in that row.</param>
/// <param name="ExcludedVersions">The versions that the answer excludes.</param>
/// <param name="Predates">Whether the answer is older than a version, that is, whether the version arrived after it.</param>
internal sealed record InstructorAnswer(string RowName, VersionList ExcludedVersions, Func<WorkVersion, bool> Predates)
{
    /// <summary>The name of the submission that <see cref="ExcludedVersions"/> belongs to, if the instructor chose between two submissions;
    /// null if the excluded versions belong to the same submission as the chosen one.</summary>
    public string? Submission { get; init; }
}
