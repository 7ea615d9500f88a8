using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Updates <c>attempts.csv</c>, the log of all uploads (attempts) seen so far, so that an upload and its time are not forgotten
/// when the platform replaces it with a newer one.</summary>
/// <remarks>
/// <para>An attempt is <i>gone</i> if the log has it but the current download of the class lacks it. An <i>override</i> is a submission
/// time that the instructor has entered in <c>decisions.csv</c>. For example, the instructor waives Ana's delay by entering 24 Oct 23:00 in
/// the row <c>ana</c>. Ana then replaces her upload. In shortened form, the log changes like this:</para>
/// <code>
/// before   ana, lab.zip, 3f2a91c, 25 Oct 10:00
/// after    ana, lab.zip, 3f2a91c, 24 Oct 23:00    gone: the entry stays, and takes over the override
///          ana, lab.zip, 9b04e7d, 26 Oct 09:00    downloaded: the entry is written afresh in every run
/// </code>
/// <para>An attempt is identified by its submission and the hash of its sources. Its label, such as <c>lab.zip</c>, only tells apart
/// attempts with the same hash.</para>
/// <para>Later runs trust a logged time without asking the instructor, so never write a time that is still in doubt. They also take an
/// earlier entry for an older attempt, so keep the order. <c>KeptAttemptTests</c> and <c>NewDownloadTests</c> exercise the log over several
/// runs.</para>
/// </remarks>
/// <param name="log">The log as it was before the run.</param>
internal sealed class AttemptLogWriter(AttemptLog log)
{
    // The file has one entry per attempt and author. Despite its heading, "student" is the submission's name. "version" is the attempt's
    // label, such as lab.zip. "late" is the mark that Canvas exports instead of a time, and is empty for other platforms.
    private static readonly string[] Header = ["student", "login", "version", "submission_hash", "handed_in", "late"];

    /// <summary>Returns the new content of <c>attempts.csv</c>, with a byte order mark so that Excel reads it as UTF-8.</summary>
    /// <param name="maxScore">The lab's maximum points, which are assumed when checking whether a time raises a question.</param>
    public string ToCsv(IEnumerable<GradedSubmission> rows, int maxScore)
    {
        List<CurrentAttempt> attempts =
        [
            // List the versions that may count, and those that the instructor has chosen against, the oldest first.
            .. from graded in rows
               from work in graded.HandedIn.Union(graded.SetAside).OrderByDescending(work => work.LoadSources().AttemptsAgo)
               select new CurrentAttempt(graded, work, IsTimeSettled(work, graded, maxScore)),
        ];
        var lines = UpdatedEntries(attempts).Select(CellsOf).Prepend(Header);
        return "\uFEFF" + CsvFile.Write(lines.Select(line => line.Select(CsvFile.EscapeFormula)));
    }

    private static string[] CellsOf(LoggedAttempt entry)
    {
        string late = entry.IsLate switch { true => "yes", false => "no", null => "" };
        return [entry.Submission, entry.Login, entry.Label, entry.Hash, $"{entry.At}", late];
    }

    // Whether the attempt's time is certain enough to be logged.
    private static bool IsTimeSettled(WorkVersion work, GradedSubmission graded, int maxScore)
    {
        // An override in the row for the whole submission names no attempt, so the instructor may have meant another one.
        bool overrideFitsOtherAttempts = CandidateAttempts.Find(work, graded.HandedIn).Count > 0;

        // An override or a roster time is probably stale if an earlier run saw it together with different sources.
        bool mayBeStale = work.Lateness.Times.BoundToOtherSources is not null;
        if (overrideFitsOtherAttempts || mayBeStale)
            return false;

        // Any other doubt shows as a question for the instructor. With othersHaveTimes: false, a time that is merely missing raises no
        // question, and is logged as empty.
        return work.Lateness.FindQuestion(maxScore, othersHaveTimes: false) is null;
    }

    // The instructor may reuse the row 'ana' for Ana's next attempt. A gone attempt whose time comes from that row would then lose it, so
    // the time must be copied into the log. This returns such times, by names such as lab.zip~3f2a91c.
    private static Dictionary<string, Moment?> OverridesOfGoneAttempts(List<CurrentAttempt> attempts)
    {
        Dictionary<string, Moment?> byLabelWithHash = [];
        foreach (var attempt in attempts.Where(attempt => attempt.IsTimeSettled && attempt.IsGone))
        {
            var lateness = attempt.Work.Lateness;
            // This tests only that the time comes from the row for the whole submission. IsTimeSettled has ruled out other attempts.
            if (lateness.Times.Override.MayBeForOtherAttempt) byLabelWithHash[attempt.Version.LabelWithHash] = lateness.Time;
        }

        return byLabelWithHash;
    }

    private IEnumerable<LoggedAttempt> UpdatedEntries(List<CurrentAttempt> attempts)
    {
        // The hash is empty if the sources couldn't be read. Such an attempt is not logged.
        var downloaded = attempts.FindAll(attempt => !attempt.IsGone && attempt.Version.Hash.Length > 0);
        // Remove the old entries of the downloaded attempts, and append their new entries. Except and Union keep the order.
        var ofGoneAttempts = log.Entries.Except(downloaded.SelectMany(OldEntriesOf));
        var all = ofGoneAttempts.Union(downloaded.SelectMany(NewEntriesOf));

        // A log entry and the version that was restored from it have the same LabelWithHash.
        var overrides = OverridesOfGoneAttempts(attempts);
        return all.Select(entry => entry with { At = overrides.GetValueOrDefault(entry.LabelWithHash, entry.At) });
    }

    // Finds the old entries of an attempt. The hash is not enough: on Canvas, a late upload of the same sources under another file name
    // is a separate attempt, which MayBeSameAttemptAs rules out.
    private IEnumerable<LoggedAttempt> OldEntriesOf(CurrentAttempt attempt) => log.BySubmission[attempt.Row.Submission.Name]
        .Where(entry => entry.Hash == attempt.Version.Hash && entry.MayBeSameAttemptAs(attempt.Version));

    private IEnumerable<LoggedAttempt> NewEntriesOf(CurrentAttempt attempt)
    {
        var (graded, work, isTimeSettled) = attempt;
        // While the time is in doubt, keep the time that was logged before, if any. MinBy prefers an old entry with this attempt's label,
        // because false sorts before true. work.Name is what gets written as the label, but reading the log trims it.
        var at = isTimeSettled ? work.Lateness.Time : OldEntriesOf(attempt).MinBy(entry => entry.Label != work.Name.Trim())?.At;
        return
            from login in graded.Authors.Select(author => author.Login).DefaultIfEmpty("")
            select new LoggedAttempt(graded.Submission.Name, login, work.Name, attempt.Version.Hash, at, attempt.Version.IsLate);
    }

    // One attempt, downloaded or gone. Row is the whole submission that it belongs to. Work wraps Version, which has the hash and the
    // label, and adds the time.
    private sealed record CurrentAttempt(GradedSubmission Row, WorkVersion Work, bool IsTimeSettled)
    {
        public SubmittedVersion Version => Work.LoadSources();

        // Here, only a version that was restored from the results folder has a PastRecord.
        public bool IsGone => Version.PastRecord is not null;
    }
}
