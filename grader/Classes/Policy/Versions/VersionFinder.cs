namespace Labs.Grader.Classes;

/// <summary>Builds the list of a submission's versions that may count, taking the instructor's choices into account.</summary>
/// <remarks>
/// <para>The <i>download</i> has the whole class's submissions, usually from a learning platform. Its import has found each submission's
/// attempts and folders. If the instructor has chosen among those (<see cref="ClassSubmission.Choice"/>), the import has put the chosen
/// versions into <c>Candidates</c>, and the rest into <c>SetAside</c>. This class adds the commits of Git clones, and the <i>replaced
/// uploads</i> that only earlier downloads had. The instructor can choose those, too (<see cref="InstructorChoices"/>).</para>
/// <para>A choice, or <see cref="InstructorAnswer"/>, keeps the versions that it excludes, so that better work that arrives later can raise
/// the question again. Answers and versions are dated by <i>rounds</i>: each run that finds new versions begins a round
/// (<see cref="VersionRounds"/>). For example, round 1 sees two uploads, and the instructor chooses the first. That answer has round 1. A
/// third upload gets round 2, so it is newer than the answer.</para>
/// </remarks>
/// <param name="teamCopies">The submission itself, and the identical copies that teammates have handed in.</param>
/// <param name="seen">The round in which each version was first seen.</param>
internal sealed class VersionFinder(
    ClassSubmission submission,
    ClassSubmission[] teamCopies,
    Func<SubmittedVersion, Lateness> latenessOf,
    VersionResults results,
    VersionRounds seen)
{
    /// <summary>Lists the versions that may count.</summary>
    /// <param name="replaced">The uploads that the download no longer has.</param>
    public VersionList Find(IReadOnlyList<WorkVersion> replaced, AttemptPolicy policy)
    {
        var eligible = submission.Candidates.Select(WithClones).ToList();
        var setAside = submission.SetAside.Select(WithClones).ToList();
        var choices = new InstructorChoices(submission, seen);
        // If the instructor has chosen the downloaded version over the uploads that it replaced, those uploads are excluded, too.
        if (choices.PreferDownloadToReplaced)
            setAside.AddRange(replaced.Select(WithoutClones));
        else
            eligible.AddRange(replaced.Where(upload => Competes(upload, policy)).Select(WithoutClones));

        // A chosen commit or replaced upload is the only version that may count, even if it doesn't compile.
        if (choices.FindCommitOrReplacedUpload(eligible, setAside, replaced) is { } chosen)
        {
            return new VersionList([chosen.Version], CompetingCommits: [])
            {
                IsChosenByInstructor = true,
                TriesParents = false,
                Answers = [AnswerOf(chosen.Decision, leftOut: [.. eligible, .. setAside])],
            };
        }

        if (submission.Choice is { } choice && setAside.Count > 0)
            return ListOf(eligible) with { Answers = [AnswerOf(choice, leftOut: setAside)] };

        return ListOf(eligible);
    }

    /// <summary>Turns the instructor's decision in favor of another submission into an answer that excludes all versions of this
    /// submission.</summary>
    public InstructorAnswer LeftOutBy(Decision decision) =>
        AnswerOf(decision, [.. submission.Versions.Select(WithClones)]) with { Submission = submission.Name };

    // Whether a replaced upload competes with the downloaded versions. It normally does, but two kinds compete only with --attempts best:
    // - an upload that needs the instructor's approval, for example because its time is unknown;
    // - an upload whose sources are lost, so that only its old result (StandInResult) is left.
    // Under the other policies, the instructor can still choose such an upload.
    private static bool Competes(WorkVersion replaced, AttemptPolicy policy)
    {
        bool hasLostSources = replaced.LoadSources().StandInResult is not null;
        return policy == AttemptPolicy.Best || (!replaced.CountsOnlyIfChosen && !hasLostSources);
    }

    private static VersionList ListOf(List<HandedInVersion> handedIn)
    {
        var clones = handedIn.SelectMany(item => item.Clones).ToList();
        var latestFirst = handedIn.Select(item => item.Version).OrderBy(version => version.LoadSources().AttemptsAgo);
        var competing = clones.SelectMany(clone => clone.Competing()).OrderBy(commit => commit.Lateness.At);
        return new VersionList([.. latestFirst], [.. competing])
        {
            Clones = clones,
            LaterOnBranches = clones.SelectMany(clone => clone.LaterOnBranches),
            AllCommits = clones.SelectMany(clone => clone.All).OrderByDescending(commit => commit.Lateness.At),
        };
    }

    private static HandedInVersion WithoutClones(WorkVersion upload) => new(upload, Clones: []);

    private InstructorAnswer AnswerOf(Decision decision, List<HandedInVersion> leftOut) =>
        new(decision.Submission, ListOf(leftOut), version => IsNewer(version, decision));

    // Whether a version was first seen in a later round than the answer. If it is in several teammates' copies, the earliest round counts.
    private bool IsNewer(WorkVersion version, Decision answer)
    {
        // RoundOf treats a version that has no round as new. That would be wrong for a replaced upload (one with a PastRecord), which an
        // earlier run has recorded. If such an upload has no round, it dates from before the results folder began to count rounds.
        if (version.PastRecord is not null && !teamCopies.Any(copy => seen.WasSeen(copy.Name, version.LoadSources())))
            return false;

        return teamCopies.Min(copy => seen.RoundOf(copy.Name, version.Fingerprint())) > answer.Round;
    }

    // Wraps a downloaded version, and attaches the commits of each teammate's clone, because each clone may have its own history.
    private HandedInVersion WithClones(SubmittedVersion submitted)
    {
        // The version and its clones refer to each other, so Parents captures this list before it is filled.
        List<CommitVersions> clones = [];
        var version = new WorkVersion(latenessOf(submitted), open: () => submitted, results)
        {
            Git = submitted.Git?.Value,
            Parents = () => clones.SelectMany(clone => clone.ParentsOfHead()),
        };
        foreach (var copy in teamCopies.Select(copy => copy.Name == submission.Name ? submitted : copy.DefaultVersion))
        {
            // Git is null unless the copy is a clone. The first use of its Value runs Git.
            if (copy.Git?.Value is { Commits: { } commits } head)
                clones.Add(new CommitVersions(head, commits, version, latenessOf, results));
        }

        return new HandedInVersion(version, clones);
    }
}

/// <summary>An attempt or a folder, and the commits of the clones that have it checked out.</summary>
internal sealed record HandedInVersion(WorkVersion Version, IReadOnlyList<CommitVersions> Clones);
