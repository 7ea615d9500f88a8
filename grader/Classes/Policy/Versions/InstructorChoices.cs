namespace Labs.Grader.Classes;

/// <summary>Finds out which of the instructor's choices for a submission holds, if there are several.</summary>
/// <remarks>As a rule, the choice of the latest round holds (<see cref="SeenWork"/>). For example, the instructor chooses one of Ana's
/// commits. A later run finds a new commit, and the instructor chooses that one. The first row is still in <c>decisions.csv</c>, but has no
/// effect. However, the choice of a downloaded version doesn't cancel the choice of a commit in that version's own clone.</remarks>
internal sealed class InstructorChoices(ClassSubmission submission, SeenWork seen)
{
    /// <summary>Whether the instructor has preferred the downloaded version to the uploads that it has replaced.</summary>
    /// <remarks>In Moodle, a new upload has the name of the old one. So a choice of that name is about the new upload only if a run had
    /// seen that upload before the choice.</remarks>
    public bool PreferDownloadToReplaced =>
        submission.Choice is { IsAboutVersion: true } choice && choice.Round >= seen.RoundOf(submission.Name, submission.First.Fingerprint);

    /// <summary>Returns the commit or the replaced upload that the instructor has chosen; null if no such choice holds.</summary>
    /// <param name="eligible">The versions that may count.</param>
    /// <param name="setAside">The versions that the choice of a downloaded version leaves out.</param>
    /// <param name="replaced">The uploads that the download no longer has.</param>
    public ChosenVersion? FindCommitOrReplacedUpload(
        List<HandedInVersion> eligible, List<HandedInVersion> setAside, IReadOnlyList<WorkVersion> replaced)
    {
        var allChosen = ChosenCommitsIn(eligible).Concat(ChosenAfterSettingAside(setAside)).Concat(ChosenUploadsIn(replaced));

        // Of several choices in one round, that of the checked-out commit holds, or else that of the latest version.
        return allChosen.MaxBy(chosen =>
            (chosen.Decision.Round, IsCheckedOut: !chosen.Version.Open().IsOtherCommit, HandedInAt: chosen.Version.Lateness.At));
    }

    private static IEnumerable<ChosenVersion> ChosenCommitsIn(List<HandedInVersion> handedIn) =>
        handedIn.SelectMany(version => version.Clones).SelectMany(clone => clone.Chosen());

    // The choice that has set a folder aside rejects its commits, too. So only a choice of a later round brings one back.
    private IEnumerable<ChosenVersion> ChosenAfterSettingAside(List<HandedInVersion> setAside) =>
        ChosenCommitsIn(setAside).Where(chosen => chosen.Decision.Round > submission.Choice?.Round);

    // The choice of a replaced upload lapses if the instructor chooses a downloaded version in a later round.
    private IEnumerable<ChosenVersion> ChosenUploadsIn(IReadOnlyList<WorkVersion> replaced) =>
        from upload in replaced
        let decision = upload.Recorded?.Choice
        where decision is not null && decision.Round >= (submission.Choice?.Round ?? 0)
        select new ChosenVersion(upload, decision);
}
