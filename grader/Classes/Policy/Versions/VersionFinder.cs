namespace Labs.Grader.Classes;

/// <summary>Lists the uploads, folders and Git commits from which one student's graded version will be picked, leaving out those that the
/// instructor has ruled out.</summary>
/// <remarks>
/// <para>Suppose that Ana has uploaded A, B and then C. The current download of the class has only B and C, but an earlier run saved A,
/// which is now a <i>replaced upload</i>. <see cref="Find"/> normally lists C, B and A. The instructor's choices in <c>decisions.csv</c>
/// narrow that list in three steps:</para>
/// <list type="number">
/// <item>If B was chosen, the import has already set C aside. That leaves B and A.</item>
/// <item>If that choice also rejects the replaced uploads, as the word 'counts' does, only B is left.</item>
/// <item>If a choice of A, or of a commit, is in force, it overrides both steps: the list has only that version.</item>
/// </list>
/// <para>The excluded versions must not be dropped. They are returned in an <see cref="InstructorAnswer"/>, so that the instructor is asked
/// again if a better version arrives after the choice.</para>
/// <para>Nothing is graded here. Each <see cref="SubmittedVersion"/> (the files and their metadata) is only wrapped in a
/// <see cref="WorkVersion"/>, which adds the late penalty and can grade on demand. Check changes with <c>AnswerTests</c>,
/// <c>KeptAttemptTests</c> and <c>EarlierCommitTests</c>.</para>
/// </remarks>
/// <param name="teamCopies">The submission itself, and the identical copies that teammates have handed in.</param>
/// <param name="latenessOf">Works out a version's time and late penalty, given the name of the copy that has the version.</param>
/// <param name="seen">The round in which each version was first seen. Each run that finds new versions begins a round.</param>
internal sealed class VersionFinder(
    ClassSubmission submission,
    ClassSubmission[] teamCopies,
    Func<string, SubmittedVersion, Lateness> latenessOf,
    VersionResults results,
    VersionRounds seen)
{
    /// <summary>Lists the versions that may count.</summary>
    /// <param name="replaced">The uploads that the download no longer has.</param>
    public VersionList Find(IReadOnlyList<WorkVersion> replaced, AttemptPolicy policy)
    {
        // Step 1.
        var eligible = submission.Candidates.Select(WithClones).ToList();
        var setAside = submission.SetAside.Select(WithClones).ToList();
        var choices = new InstructorChoices(submission, seen);
        // Step 2.
        if (choices.PreferDownloadToReplaced)
            setAside.AddRange(replaced.Select(WithoutClones));
        else
            eligible.AddRange(replaced.Where(upload => Competes(upload, policy)).Select(WithoutClones));

        // Step 3. The chosen version counts even if it doesn't compile, so there is no falling back on a commit's parents.
        if (choices.FindCommitOrReplacedUpload(eligible, setAside, replaced) is { } chosen)
        {
            return new VersionList([chosen.Version], CompetingCommits: [])
            {
                IsChosenByInstructor = true,
                TriesParents = false,
                // This may include the chosen version itself, which the search for better work skips.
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
    private static bool Competes(WorkVersion upload, AttemptPolicy policy)
    {
        // LoadSources returns the wrapped SubmittedVersion. It is expensive only for a commit.
        bool hasLostSources = upload.LoadSources().StandInResult is not null;
        return policy == AttemptPolicy.Best || (!upload.CountsOnlyIfChosen && !hasLostSources);
    }

    // Builds the lists that VersionSearch works through. It depends on their order:
    // - The uploads and folders have the latest first, because the first entry counts by default.
    // - The competing commits (chiefly the last commit before each rise in the penalty) have the earliest first.
    // - AllCommits has the latest first, because only its first few entries are graded.
    // AllCommits and LaterOnBranches (newer work on unmerged branches) serve to find work that the instructor should be asked about.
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

    // Whether a version arrived after the instructor's decision. For example, a decision about the uploads of round 1 has round 1, so an
    // upload of round 2 is newer. If several teammates have handed in the version, the earliest round counts.
    private bool IsNewer(WorkVersion version, Decision decision)
    {
        // An upload that an earlier run recorded without a round dates from before rounds were kept, so it is old. RoundOf would take it
        // for new.
        if (version.PastRecord is not null && !teamCopies.Any(copy => seen.WasSeen(copy.Name, version.LoadSources())))
            return false;

        return teamCopies.Min(copy => seen.RoundOf(copy.Name, version.Fingerprint())) > decision.Round;
    }

    // Wraps a downloaded version, and attaches the commits of each teammate's clone, because each clone may have its own history.
    private HandedInVersion WithClones(SubmittedVersion submitted)
    {
        // The version and its clones refer to each other, so Parents captures this list before it is filled.
        List<CommitVersions> clones = [];
        var version = new WorkVersion(latenessOf(submission.Name, submitted), open: () => submitted, results)
        {
            Git = submitted.Git?.Value,
            Parents = () => clones.SelectMany(clone => clone.ParentsOfHead()),
        };
        foreach (var copy in teamCopies)
        {
            var teamVersion = copy.Name == submission.Name ? submitted : copy.DefaultVersion;
            // Git is null unless the version is in a clone. The first use of its Value runs Git.
            if (teamVersion.Git?.Value is { Commits: { } commits } head)
                clones.Add(new CommitVersions(head, commits, version, commit => latenessOf(copy.Name, commit), results));
        }

        return new HandedInVersion(version, clones);
    }
}

/// <summary>An attempt or a folder, and the commits of the clones that have it checked out.</summary>
internal sealed record HandedInVersion(WorkVersion Version, IReadOnlyList<CommitVersions> Clones);
