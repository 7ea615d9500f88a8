namespace Labs.Grader.Classes;

/// <summary>Lists the versions of a submission, and sets those aside that the instructor's answers leave out.</summary>
/// <remarks>
/// <para>The import has already applied the answers that choose one of the downloaded attempts or folders
/// (<see cref="ClassSubmission.Choice"/>). This class adds the commits and the replaced uploads, which an answer can choose, too.</para>
/// <para>Answers and versions are dated by <i>rounds</i>: each run that finds new versions begins a round (<see cref="SeenWork"/>). For
/// example, round 1 sees two uploads, and the instructor chooses the first. That answer has round 1. A third upload gets round 2, so it is
/// newer than the answer. If two answers differ, the one of the later round holds.</para>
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
        if (IsDownloadedVersionChosen())
            setAside.AddRange(replaced.Select(WithoutClones));
        else
            eligible.AddRange(replaced.Where(upload => Competes(upload, policy)).Select(WithoutClones));

        if (ChosenCommitOrReplacedUpload(eligible, setAside, replaced) is { } chosen)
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

    private static IEnumerable<ChosenVersion> ChosenCommitsIn(List<HandedInVersion> handedIn) =>
        handedIn.SelectMany(one => one.Clones).SelectMany(clone => clone.Chosen());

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

    // Whether the instructor has preferred the downloaded version to the uploads that it has replaced.
    private bool IsDownloadedVersionChosen()
    {
        if (submission.Choice is not { IsAboutVersion: true } choice)
            return false;

        // In Moodle, a new upload has the name of the old one. So an answer for that name chooses the new upload only if a run had seen
        // that upload before the answer.
        return choice.Round >= seen.RoundOf(submission.Name, submission.First.Fingerprint);
    }

    private ChosenVersion? ChosenCommitOrReplacedUpload(
        List<HandedInVersion> eligible, List<HandedInVersion> setAside, IReadOnlyList<WorkVersion> replaced)
    {
        var allChosen = ChosenCommitsIn(eligible).Concat(ChosenAfterSettingAside(setAside)).Concat(ChosenUploadsIn(replaced));

        // The latest answer holds. Of several that were given together, the checked-out commit counts, or else the latest version.
        return allChosen.MaxBy(chosen =>
            (chosen.Decision.Round, IsCheckedOut: !chosen.Version.Open().IsOtherCommit, HandedInAt: chosen.Version.Lateness.At));
    }

    // The answer that has set a folder aside rejects its commits, too. So only an answer of a later round brings one back.
    private IEnumerable<ChosenVersion> ChosenAfterSettingAside(List<HandedInVersion> setAside) =>
        ChosenCommitsIn(setAside).Where(chosen => chosen.Decision.Round > submission.Choice?.Round);

    // An answer for a replaced upload lapses if the instructor chooses a downloaded version in a later round.
    private IEnumerable<ChosenVersion> ChosenUploadsIn(IReadOnlyList<WorkVersion> replaced) =>
        from upload in replaced
        let decision = upload.Recorded?.Choice
        where decision is not null && decision.Round >= (submission.Choice?.Round ?? 0)
        select new ChosenVersion(upload, decision);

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

    // An attempt or a folder, and the commits of the clones that have it checked out.
    private sealed record HandedInVersion(WorkVersion Version, IReadOnlyList<CommitVersions> Clones);
}
