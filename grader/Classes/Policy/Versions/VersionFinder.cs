namespace Labs.Grader.Classes;

/// <summary>Lists the versions of a submission, and sets those aside that the instructor's answers leave out.</summary>
/// <param name="submission">The submission.</param>
/// <param name="team">It, and the copies that teammates have handed in.</param>
/// <param name="latenessOf">Returns the time of a version.</param>
/// <param name="results">The results of the versions.</param>
/// <param name="seen">The versions that the answers are about.</param>
internal sealed class VersionFinder(
    ClassSubmission submission, ClassSubmission[] team, Func<SubmittedVersion, Lateness> latenessOf, VersionResults results, SeenWork seen)
{
    // In Moodle, a new upload has the name of the old one. So an older answer beside that name doesn't choose it.
    private bool IsCurrentChosen => submission.Choice is ({ NamesStudents: false } or { Choices: > 1 }) and var choice
        && choice.Round >= seen.RoundOf(submission.Name, submission.First.ListSources().First());

    /// <summary>Lists the versions that may count.</summary>
    /// <param name="replaced">The uploads that the download no longer has.</param>
    /// <param name="policy">What the instructor says about attempts.</param>
    public VersionList Find(IReadOnlyList<WorkVersion> replaced, AttemptPolicy policy)
    {
        var kept = submission.Candidates.Select(VersionsIn).ToList();
        var setAside = submission.SetAside.Select(VersionsIn).ToList();

        // A commit of a folder that was set aside can be chosen only by a later answer.
        var chosen = ChosenIn(kept).Concat(ChosenIn(setAside).Where(one => one.Decision.Round > submission.Choice?.Round)).ToList();
        foreach (var upload in replaced)
        {
            if (upload.Former?.Choice is { } own && own.Round >= (submission.Choice?.Round ?? 0)) chosen.Add((upload, own));
            bool isOrdinary = !upload.NeedsAnswer && upload.Open().OnlyResult is null;
            if (IsCurrentChosen) setAside.Add(new HandedInVersion(upload, Clones: []));
            else if (isOrdinary || policy == AttemptPolicy.Best) kept.Add(new HandedInVersion(upload, Clones: []));
        }

        if (chosen.Count > 0)
        {
            // The latest answer holds. Of several that were given together, the checked-out commit counts, or else the latest.
            var (commit, decision) =
                chosen.MaxBy(one => (one.Decision.Round, !one.Version.Open().IsOtherCommit, one.Version.Lateness.At));
            var answer = AnswerOf(decision, [.. kept, .. setAside]);
            return new VersionList([commit], Commits: []) { IsDecided = true, HasParents = false, Answers = [answer] };
        }

        if (submission.Choice is { } choice && setAside.Count > 0)
            return ListOf(kept) with { Answers = [AnswerOf(choice, setAside)] };

        return ListOf(kept);
    }

    /// <summary>Lists all versions as left out by a decision for another submission.</summary>
    public Answer LeftOutBy(Decision decision) =>
        AnswerOf(decision, [.. submission.Versions.Select(VersionsIn)]) with { Submission = submission.Name };

    private static IEnumerable<(WorkVersion Version, Decision Decision)> ChosenIn(List<HandedInVersion> handedIn) =>
        handedIn.SelectMany(one => one.Clones).SelectMany(clone => clone.Chosen);

    private static VersionList ListOf(List<HandedInVersion> handedIn)
    {
        var clones = handedIn.SelectMany(one => one.Clones).ToList();
        var ofDays = clones.SelectMany(clone => clone.LastOfEachDay()).OrderBy(version => version.Lateness.At);
        return new VersionList([.. handedIn.Select(one => one.Own).OrderBy(version => version.Open().Age)], [.. ofDays])
        {
            Clones = clones,
            Later = clones.SelectMany(clone => clone.Later),
            History = clones.SelectMany(clone => clone.All).OrderByDescending(version => version.Lateness.At),
        };
    }

    private Answer AnswerOf(Decision decision, List<HandedInVersion> others) => new(
        decision.Submission,
        ListOf(others),
        version => HasRound(version) && team.Min(copy => seen.RoundOf(copy.Name, version.NameSources())) > decision.Round);

    // An attempt may have been replaced before the folder began to count rounds.
    private bool HasRound(WorkVersion version) => version.Former is null || team.Any(copy => seen.Has(copy.Name, version.Open()));

    private HandedInVersion VersionsIn(SubmittedVersion submitted)
    {
        List<CommitVersions> clones = [];
        var own = new WorkVersion(latenessOf(submitted), () => submitted, results)
        {
            Git = submitted.Git?.Value,
            Parents = () => clones.SelectMany(clone => clone.BeforeHead()),
        };
        foreach (var copy in team.Select(one => one.Name == submission.Name ? submitted : one.First))
        {
            if (copy.Git?.Value is { Commits: { } commits } head) clones.Add(new CommitVersions(head, commits, own, latenessOf, results));
        }

        return new HandedInVersion(own, clones);
    }

    // An attempt or a folder, and the commits of the clones that have it checked out.
    private sealed record HandedInVersion(WorkVersion Own, IReadOnlyList<CommitVersions> Clones);
}
