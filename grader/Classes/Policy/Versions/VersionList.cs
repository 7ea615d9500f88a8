namespace Labs.Grader.Classes;

/// <summary>The versions of a submission that may count: its attempts, their folders, and their commits.</summary>
/// <param name="HandedIn">The attempts and folders, the latest first.</param>
/// <param name="Commits">The commits that compete with them, the earliest first.</param>
internal sealed record VersionList(IReadOnlyList<WorkVersion> HandedIn, IReadOnlyList<WorkVersion> Commits)
{
    /// <summary>The version that counts if nothing speaks against it.</summary>
    public WorkVersion Latest => HandedIn[0];

    /// <summary>The later work on other branches, the latest first.</summary>
    public IEnumerable<WorkVersion> Later { get; init; } = [];

    /// <summary>All commits, the latest first.</summary>
    public IEnumerable<WorkVersion> History { get; init; } = [];

    /// <summary>The clones that have these commits; none if the instructor has chosen one commit.</summary>
    public IReadOnlyList<CommitVersions> Clones { get; init; } = [];

    /// <summary>All work of the students that the results folder has graded or kept.</summary>
    public IReadOnlyList<WorkVersion> Stored { get; init; } = [];

    /// <summary>Whether an unfinished commit is replaced by those that it builds on.</summary>
    public bool HasParents { get; init; } = true;

    /// <summary>Whether the instructor has chosen a commit, so that the list has no other.</summary>
    public bool IsDecided { get; init; }

    /// <summary>The instructor's answers that have taken other versions off the list.</summary>
    public IReadOnlyList<Answer> Answers { get; init; } = [];

    /// <summary>Leaves out the earlier attempts and commits.</summary>
    public VersionList OnlyLatest() => this with
    {
        HandedIn = [.. HandedIn.Where(version => version.Open().Age == Latest.Open().Age)],
        Commits = [],
        History = [],
        HasParents = false,
    };
}

/// <summary>A 'counts' of the instructor, with the versions that it leaves out.</summary>
/// <param name="Row">The name beside which it stands.</param>
/// <param name="Others">The versions that it leaves out.</param>
/// <param name="IsNewer">Whether a version arrived after the answer, so that the answer is not about it.</param>
internal sealed record Answer(string Row, VersionList Others, Func<WorkVersion, bool> IsNewer)
{
    /// <summary>The other submission that has these versions; null if they are the submission's own.</summary>
    public string? Submission { get; init; }
}
