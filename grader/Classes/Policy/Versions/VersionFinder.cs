namespace Labs.Grader.Classes;

/// <summary>Lists the versions of a submission, and sets those aside that the instructor's answers leave out.</summary>
/// <remarks>
/// <para>The import has already applied the answers that choose one of the downloaded attempts or folders
/// (<see cref="ClassSubmission.Choice"/>). This class adds the commits and the replaced uploads, which an answer can choose, too
/// (<see cref="InstructorChoices"/>).</para>
/// <para>Answers and versions are dated by <i>rounds</i>: each run that finds new versions begins a round (<see cref="SeenWork"/>). For
/// example, round 1 sees two uploads, and the instructor chooses the first. That answer has round 1. A third upload gets round 2, so it is
/// newer than the answer.</para>
/// </remarks>
/// <param name="teamCopies">The submission itself, and the copies that teammates have handed in.</param>
internal sealed class VersionFinder(
    ClassSubmission submission,
    ClassSubmission[] teamCopies,
    Func<SubmittedVersion, Lateness> latenessOf,
    VersionResults results,
    SeenWork seen)
{
    /// <summary>Lists the versions that may count.</summary>
    /// <param name="replaced">The uploads that the download no longer has.</param>
    public VersionList Find(IReadOnlyList<WorkVersion> replaced, AttemptPolicy policy)
    {
        var eligible = submission.Candidates.Select(WithClones).ToList();
        var setAside = submission.SetAside.Select(WithClones).ToList();
        var choices = new InstructorChoices(submission, seen);
        if (choices.PreferDownloadToReplaced)
            setAside.AddRange(replaced.Select(WithoutClones));
        else
            eligible.AddRange(replaced.Where(upload => Competes(upload, policy)).Select(WithoutClones));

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

    /// <summary>Lists all versions as left out by a decision for another submission.</summary>
    public Answer LeftOutBy(Decision decision) =>
        AnswerOf(decision, [.. submission.Versions.Select(WithClones)]) with { Submission = submission.Name };

    // A replaced upload that needs an answer, or whose sources are lost, competes only with --attempts best. Otherwise it counts only if
    // the instructor chooses it, and BetterWork can still name it.
    private static bool Competes(WorkVersion replaced, AttemptPolicy policy)
    {
        bool hasLostSources = replaced.Open().StandInResult is not null;
        return policy == AttemptPolicy.Best || (!replaced.NeedsAnswer && !hasLostSources);
    }

    private static VersionList ListOf(List<HandedInVersion> handedIn)
    {
        var clones = handedIn.SelectMany(one => one.Clones).ToList();
        var latestFirst = handedIn.Select(one => one.Version).OrderBy(version => version.Open().AttemptsAgo);
        var competing = clones.SelectMany(clone => clone.Competing()).OrderBy(commit => commit.Lateness.At);
        return new VersionList([.. latestFirst], [.. competing])
        {
            Clones = clones,
            LaterOnBranches = clones.SelectMany(clone => clone.LaterOnBranches),
            AllCommits = clones.SelectMany(clone => clone.All).OrderByDescending(commit => commit.Lateness.At),
        };
    }

    private static HandedInVersion WithoutClones(WorkVersion upload) => new(upload, Clones: []);

    private Answer AnswerOf(Decision decision, List<HandedInVersion> leftOut) =>
        new(decision.Submission, ListOf(leftOut), version => IsNewer(version, decision));

    private bool IsNewer(WorkVersion version, Decision answer)
    {
        // A replaced upload without a round is from before the folder began to count rounds, so it is not new.
        if (version.Recorded is not null && !teamCopies.Any(copy => seen.Has(copy.Name, version.Open())))
            return false;

        return teamCopies.Min(copy => seen.RoundOf(copy.Name, version.Fingerprint())) > answer.Round;
    }

    // Each teammate's copy may be a clone with a history of its own.
    private HandedInVersion WithClones(SubmittedVersion submitted)
    {
        List<CommitVersions> clones = [];
        var version = new WorkVersion(latenessOf(submitted), () => submitted, results)
        {
            Git = submitted.Git?.Value,
            Parents = () => clones.SelectMany(clone => clone.ParentsOfHead()),
        };
        foreach (var copy in teamCopies.Select(copy => copy.Name == submission.Name ? submitted : copy.First))
        {
            if (copy.Git?.Value is { Commits: { } commits } head)
                clones.Add(new CommitVersions(head, commits, version, latenessOf, results));
        }

        return new HandedInVersion(version, clones);
    }
}

/// <summary>An attempt or a folder, and the commits of the clones that have it checked out.</summary>
internal sealed record HandedInVersion(WorkVersion Version, IReadOnlyList<CommitVersions> Clones);
