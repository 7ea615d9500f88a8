namespace Labs.Grader.Classes;

/// <summary>The versions of a submission that may count: its attempts, their folders, and their commits.</summary>
/// <param name="HandedIn">The attempts and folders, the latest first.</param>
/// <param name="Commits">The commits that compete with them, the earliest first.</param>
/// <param name="History">All commits, the latest first. They matter only if nothing else gets points.</param>
internal sealed record VersionList(
    IReadOnlyList<WorkVersion> HandedIn, IReadOnlyList<WorkVersion> Commits, IEnumerable<WorkVersion> History)
{
    /// <summary>The version that counts if nothing speaks against it.</summary>
    public WorkVersion Latest => HandedIn[0];

    /// <summary>Whether the instructor has chosen a commit, so that the list has no other.</summary>
    public bool IsDecided { get; init; }

    /// <summary>The later work on other branches.</summary>
    public IEnumerable<WorkVersion> Later { get; init; } = [];

    /// <summary>Lists the versions of a submission.</summary>
    /// <param name="submission">The submission.</param>
    /// <param name="team">It, and the copies that teammates have handed in.</param>
    /// <param name="latenessOf">Returns the time of a version.</param>
    /// <param name="results">The results of its versions.</param>
    public static VersionList Of(
        ClassSubmission submission, IEnumerable<ClassSubmission> team, Func<SubmittedVersion, Lateness> latenessOf, VersionResults results)
    {
        List<WorkVersion> handedIn = [];
        List<CommitVersions> clones = [];
        foreach (var submitted in submission.Candidates)
        {
            List<CommitVersions> own = [];
            var version = new WorkVersion(latenessOf(submitted), () => submitted, results)
            {
                Git = submitted.Git?.Value,
                Parents = () => own.SelectMany(clone => clone.BeforeHead()),
            };
            foreach (var copy in team.Select(one => one.Name == submission.Name ? submitted : one.First))
            {
                if (copy.Git?.Value is { Commits: { } commits } head)
                    own.Add(new CommitVersions(head, commits, version, latenessOf, results));
            }

            handedIn.Add(version);
            clones.AddRange(own);
        }

        if (clones.SelectMany(clone => clone.Chosen).MaxBy(version => version.Lateness.At) is { } chosen)
            return new VersionList([chosen.Alone()], Commits: [], History: []) { IsDecided = true };

        var ofDays = clones.SelectMany(clone => clone.LastOfEachDay()).OrderBy(version => version.Lateness.At);
        return new VersionList(handedIn, [.. ofDays], clones.SelectMany(clone => clone.All))
        {
            Later = clones.SelectMany(clone => clone.Later),
        };
    }

    /// <summary>Leaves out the earlier attempts and commits.</summary>
    public VersionList OnlyLatest()
    {
        var folders = HandedIn.Where(version => version.Open().Age == Latest.Open().Age).Select(version => version.Alone());
        return this with { HandedIn = [.. folders], Commits = [], History = Later };
    }
}
