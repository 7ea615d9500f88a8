namespace Labs.Grader.Classes;

/// <summary>Decides what the instructor must be asked about a <see cref="Selection"/>. <see cref="VersionText"/> words the
/// questions.</summary>
/// <remarks>A submission gets one question at a time, so each method returns the first one that applies, or null.</remarks>
/// <param name="submission">The submission's name.</param>
/// <param name="othersHaveTimes">Whether most submissions have a time.</param>
internal sealed class VersionQuestions(
    string submission, VersionList versions, VersionResults results, AttemptPolicy policy, bool othersHaveTimes)
{
    /// <summary>Asks which version a <see cref="SubmissionOverride"/> is for, if that matters. A dry run can't know this yet.</summary>
    public OpenQuestion? GradeAndAskAboutOverride(Selection selection)
    {
        foreach (var clone in versions.Clones)
        {
            var commits = CandidateCommits.Grade(clone, policy);
            if (commits.Count > 0 && !results.IsWaiting) return VersionText.WhichCommitHasTime(submission, commits, policy);
        }

        foreach (var attempt in versions.HandedIn)
        {
            var attempts = CandidateAttempts.Grade(attempt, versions.HandedIn, selection.Counted);
            if (attempts.Count > 0 && !results.IsWaiting) return VersionText.WhichAttemptHasTime(submission, attempts, policy);
        }

        return null;
    }

    /// <summary>Asks about a clone that needs a pull, an unclear time, the rivals, or sources that can't be opened.</summary>
    /// <param name="lateDays">The shared late days with which the choice was made.</param>
    public OpenQuestion? GradeAndAsk(Selection selection, int lateDays)
    {
        var aboutPull = GradeAndAskAboutPull(selection, lateDays);
        if (aboutPull is not null)
            return aboutPull;

        bool asksAboutRivals = selection.Rivals.Count > 0 && !ResultsMaySettle(selection);

        // The answer about a rival's time may settle the choice, so it comes first. But if the rivals are only newer
        // than an answer, their times are not asked for, so that one new row can confirm the answer.
        var needTimes = asksAboutRivals && selection.OvertakenAnswer is null ? selection.Rivals : [];
        var aboutTime = GradeAndAskAboutTime(needTimes.Prepend(selection.Counted), lateDays);
        if (aboutTime is not null)
            return aboutTime;

        if (asksAboutRivals)
        {
            return selection.OvertakenAnswer is { } answer
                ? VersionText.WhichCountsNow(submission, selection, answer, lateDays)
                : VersionText.WhichCounts(submission, selection, policy, lateDays);
        }

        var counted = selection.Counted.Open();
        return counted.Refusal is null || counted.IsCloneWithoutLab ? null : VersionText.Unopened(submission, counted);
    }

    // With --attempts best, or after an answer, a rival is just a version that could get more points. A result that is still missing, as
    // in a dry run, may rule it out.
    private bool ResultsMaySettle(Selection selection) =>
        results.IsWaiting && (policy == AttemptPolicy.Best || selection.OvertakenAnswer is not null);

    private OpenQuestion? GradeAndAskAboutPull(Selection selection, int lateDays)
    {
        foreach (var clone in versions.Clones)
        {
            var unpulled = new UnpulledCommits(clone, selection.Counted, lateDays).Grade(policy);
            if (unpulled.Count > 0) return VersionText.OutOfDate(submission, clone.Head, selection, unpulled, lateDays);
        }

        return null;
    }

    private OpenQuestion? GradeAndAskAboutTime(IEnumerable<WorkVersion> contenders, int lateDays)
    {
        foreach (var version in contenders)
        {
            // The time of work without points doesn't matter.
            var grade = version.Grade();
            if (grade.Stage == VersionStage.Unreadable || grade.Score == 0) continue;

            var question = version.Lateness.Question(grade.Score, othersHaveTimes, lateDays);
            if (question is not null) return question;
        }

        return null;
    }
}
