namespace Labs.Grader.Classes;

/// <summary>Decides which choice is in force when the instructor has chosen several versions of one submission over time.</summary>
/// <remarks>
/// <para>The instructor chooses a version by writing 'counts' in a row of <c>decisions.csv</c>, and old rows stay in that file. So each
/// choice is dated by its <i>round</i>, a number that grows whenever a run finds new versions (<see cref="VersionRounds"/>). As a rule, the
/// latest round wins. For example, the instructor chooses one of Ana's commits. A later run finds a new commit, and the instructor chooses
/// that commit, so the first row no longer has any effect.</para>
/// <para>A choice can name a commit, a <i>replaced upload</i> that only an earlier download had, or a version in the current download. The
/// import has already resolved the last kind into <see cref="ClassSubmission.Choice"/>. Choosing a downloaded version never cancels the
/// choice of a commit in that version's own clone.</para>
/// </remarks>
internal sealed class InstructorChoices(ClassSubmission submission, VersionRounds seen)
{
    /// <summary>Whether the instructor has chosen the version in the current download over the uploads that it has replaced.</summary>
    /// <remarks>
    /// <para>A single row that only names the students doesn't reject other work, because it may just say whose work this is.</para>
    /// <para>The rounds are compared because in Moodle, a new upload has the same name as the old one. A choice of that name refers to the
    /// new upload only if a run had already seen that upload (<c>RoundOf</c>) when the choice was made.</para>
    /// </remarks>
    public bool PreferDownloadToReplaced =>
        submission.Choice is { RejectsOtherWork: true } choice
            && choice.Round >= seen.RoundOf(submission.Name, submission.DefaultVersion.Fingerprint);

    /// <summary>Returns the commit or the replaced upload that the instructor has chosen; null if no such choice is in force.</summary>
    /// <param name="eligible">The attempts and folders that may count, each with its Git clones.</param>
    /// <param name="setAside">The versions that are excluded because the instructor has chosen another downloaded version.</param>
    /// <param name="replaced">The uploads that the download no longer has.</param>
    public ChosenVersion? FindCommitOrReplacedUpload(
        List<HandedInVersion> eligible, List<HandedInVersion> setAside, IReadOnlyList<WorkVersion> replaced)
    {
        var allChosen = ChosenCommitsIn(eligible).Concat(ChosenAfterSettingAside(setAside)).Concat(ChosenUploadsIn(replaced));

        // The tuple is compared from left to right: the latest round wins, then an upload or a checked-out commit beats any other commit,
        // and then the latest time wins.
        return allChosen.MaxBy(chosen => (
            chosen.Decision.Round,
            IsCheckedOut: !chosen.Version.LoadSources().IsCommitNotCheckedOut,
            HandedInAt: chosen.Version.Lateness.At));
    }

    private static IEnumerable<ChosenVersion> ChosenCommitsIn(List<HandedInVersion> handedIn) =>
        handedIn.SelectMany(version => version.Clones).SelectMany(clone => clone.Chosen());

    // A choice that sets a folder aside also rejects the folder's commits. Only a choice from a later round can bring such a commit back.
    private IEnumerable<ChosenVersion> ChosenAfterSettingAside(List<HandedInVersion> setAside) =>
        ChosenCommitsIn(setAside).Where(chosen => chosen.Decision.Round > submission.Choice?.Round);

    // A replaced upload's PastRecord has the row that chooses the upload, if any. That choice lapses if the instructor chooses a downloaded
    // version in a later round.
    private IEnumerable<ChosenVersion> ChosenUploadsIn(IReadOnlyList<WorkVersion> replaced) =>
        from upload in replaced
        let decision = upload.PastRecord?.Choice
        where decision is not null && decision.Round >= (submission.Choice?.Round ?? 0)
        select new ChosenVersion(upload, decision);
}
