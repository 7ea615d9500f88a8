namespace Labs.Grader.Classes;

/// <summary>The versions of a submission that may count: its attempts, their folders, and their commits.</summary>
/// <remarks>The choice is made among <see cref="HandedIn"/> and <see cref="CompetingCommits"/>, and among the parents of those that don't
/// compile. The other lists are searched only for rivals, and for work to tell the instructor about. Without clones, there are no
/// commits.</remarks>
/// <param name="HandedIn">The attempts and folders, the latest first.</param>
/// <param name="CompetingCommits">The last commit of each penalty period, the earliest first.</param>
internal sealed record VersionList(IReadOnlyList<WorkVersion> HandedIn, IReadOnlyList<WorkVersion> CompetingCommits)
{
    /// <summary>The version that counts if nothing speaks against it.</summary>
    public WorkVersion Latest => HandedIn[0];

    /// <summary>The clones that have the commits; none if the instructor has chosen a commit or a replaced upload.</summary>
    public IReadOnlyList<CommitVersions> Clones { get; init; } = [];

    /// <summary>All commits of these clones, the latest first. The list is built only when it is needed.</summary>
    public IEnumerable<WorkVersion> AllCommits { get; init; } = [];

    /// <summary>The commits of unmerged branches that are later than the checked-out one, the latest first.</summary>
    public IEnumerable<WorkVersion> LaterOnBranches { get; init; } = [];

    /// <summary>All work of the students that earlier runs have recorded.</summary>
    public IReadOnlyList<WorkVersion> Recorded { get; init; } = [];

    /// <summary>Whether the search falls back on a commit's parents if the commit has no work, or doesn't compile.</summary>
    public bool TriesParents { get; init; } = true;

    /// <summary>Whether the instructor has chosen a commit or a replaced upload, so that the list has no other version.</summary>
    public bool IsChosenByInstructor { get; init; }

    /// <summary>The instructor's answers that have taken other versions off the list.</summary>
    public IReadOnlyList<Answer> Answers { get; init; } = [];

    /// <summary>Leaves out the earlier attempts and commits. Other branches stay, because they may have the real latest work.</summary>
    public VersionList OnlyLatest() => this with
    {
        HandedIn = [.. HandedIn.Where(version => version.Open().AttemptsAgo == Latest.Open().AttemptsAgo)],
        CompetingCommits = [],
        AllCommits = [],
        TriesParents = false,
    };
}

/// <summary>The instructor's choice of a version, which is usually the word 'counts' in a row of <c>decisions.csv</c>.</summary>
/// <param name="RowName">The name in that row.</param>
/// <param name="LeftOut">The versions that the answer leaves out.</param>
/// <param name="IsNewer">Whether a version arrived after the answer, so that the answer is not about it.</param>
internal sealed record Answer(string RowName, VersionList LeftOut, Func<WorkVersion, bool> IsNewer)
{
    /// <summary>The other submission that has these versions; null if they are the submission's own.</summary>
    public string? Submission { get; init; }
}
