namespace Labs.Grader.Classes;

/// <summary>Decides what the instructor must be asked before the selected version of a submission can give a final score.</summary>
/// <remarks>
/// <para>A <see cref="VersionSelection"/> has the version (an upload, a folder or a commit) that counts so far, and its <i>rivals</i>:
/// versions that should perhaps count instead. The instructor answers most questions by filling in a row of <c>decisions.csv</c>.</para>
/// <para>A submission gets one question at a time, so the order of the checks is their priority. Each method returns the first question
/// that applies, or null. It may grade further versions to find out, which can take minutes. <see cref="VersionText"/> supplies the
/// wording.</para>
/// </remarks>
/// <param name="submission">The submission's name.</param>
/// <param name="othersHaveTimes">Whether most of the class's submissions have a time, which makes a missing time suspicious.</param>
internal sealed class VersionQuestions(
    string submission, VersionList versions, VersionResults results, AttemptPolicy policy, bool othersHaveTimes)
{
    /// <summary>Asks which commit or attempt the instructor meant by a time that was entered for the whole submission
    /// (<see cref="SubmissionOverride"/>), if that affects the score.</summary>
    /// <remarks>Only the results can show whether it does, so nothing is asked while a result is missing, as in a dry run.</remarks>
    public OpenQuestion? GradeAndAskAboutOverride(VersionSelection selection)
    {
        foreach (var clone in versions.Clones)
        {
            // Each of the two Grade calls returns the versions to offer, or none if the instructor's answer could not change the score.
            var commits = CandidateCommits.Grade(clone, policy);
            if (commits.Count > 0 && !results.AwaitsResult) return VersionText.WhichCommitHasTime(submission, commits, policy);
        }

        foreach (var attempt in versions.HandedIn)
        {
            var attempts = CandidateAttempts.Grade(attempt, versions.HandedIn, selection.Counted);
            if (attempts.Count > 0 && !results.AwaitsResult) return VersionText.WhichAttemptHasTime(submission, attempts, policy);
        }

        return null;
    }

    /// <summary>Asks about a clone that needs a pull, an unclear time, the rivals, or sources that can't be opened, in this
    /// order.</summary>
    /// <param name="lateDays">The shared late days with which the selection was made.</param>
    public OpenQuestion? GradeAndAsk(VersionSelection selection, int lateDays)
    {
        var aboutPull = GradeAndAskAboutPull(selection, lateDays);
        if (aboutPull is not null)
            return aboutPull;

        bool asksAboutRivals = selection.Rivals.Count > 0 && !ResultsMaySettle(selection);

        // Clearing up a rival's time may settle the choice, so ask about times first.
        // OvertakenAnswer is set if the rivals arrived after the instructor had chosen a version. The times of such rivals are not checked,
        // so that the instructor can confirm the old choice with a single new row in decisions.csv.
        var rivalsToCheck = asksAboutRivals && selection.OvertakenAnswer is null ? selection.Rivals : [];
        var aboutTime = GradeAndAskAboutTime(rivalsToCheck.Prepend(selection.Counted), lateDays);
        if (aboutTime is not null)
            return aboutTime;

        if (asksAboutRivals)
        {
            return selection.OvertakenAnswer is { } answer
                ? VersionText.WhichCountsNow(submission, selection, answer, lateDays)
                : VersionText.WhichCounts(submission, selection, policy, lateDays);
        }

        // Refusal says why the sources can't be opened. But a clone that merely lacks this lab is not damaged, and simply gets no points.
        var counted = selection.Counted.LoadSources();
        return counted.Refusal is null || counted.IsCloneWithoutLab ? null : VersionText.AskAboutUnreadable(submission, counted);
    }

    // Whether the question about rivals should wait for missing results, as in a dry run. With --attempts best, or after the instructor has
    // chosen a version, a rival is just a version that could get more points, so its result may rule it out.
    private bool ResultsMaySettle(VersionSelection selection) =>
        results.AwaitsResult && (policy == AttemptPolicy.Best || selection.OvertakenAnswer is not null);

    // Labs never changes a clone. So the instructor is asked to pull if commits that were only fetched could change the score.
    private OpenQuestion? GradeAndAskAboutPull(VersionSelection selection, int lateDays)
    {
        foreach (var clone in versions.Clones)
        {
            var unpulled = new UnpulledCommits(clone, selection.Counted, lateDays).Grade(policy);
            if (unpulled.Count > 0) return VersionText.AskToPull(submission, clone.Head, selection, unpulled, lateDays);
        }

        return null;
    }

    private OpenQuestion? GradeAndAskAboutTime(IEnumerable<WorkVersion> contenders, int lateDays)
    {
        foreach (var version in contenders)
        {
            // The time doesn't matter for a version that gets no points or can't be opened.
            var grade = version.Grade();
            if (grade.Stage == VersionStage.Unreadable || grade.Score == 0) continue;

            var question = version.Lateness.FindQuestion(grade.Score, othersHaveTimes, lateDays);
            if (question is not null) return question;
        }

        return null;
    }
}
