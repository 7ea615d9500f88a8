using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Merges the attempts (uploads) of this run into the <see cref="AttemptLog"/>, so that later runs still know them if a newer
/// download no longer contains them.</summary>
/// <remarks>
/// <para>An attempt is <i>gone</i> if an earlier run saw it but the current download lacks it. The entries of gone attempts are kept, and
/// those of downloaded attempts are written afresh below them, each submission's oldest attempt first. The order matters: later runs
/// take an earlier row for an older attempt.</para>
/// <para>Later runs trust a logged time without asking the instructor, so a time that is still in doubt must never be written. A time may
/// come from an <i>override</i>, which the instructor enters in <c>decisions.csv</c>. An override in the row for a whole submission, such
/// as <c>ana</c>, names no attempt, so the grader has to guess which attempt is meant.</para>
/// </remarks>
/// <param name="log">The log as it was before the run.</param>
internal sealed class AttemptLogWriter(AttemptLog log)
{
    // The file has one row per attempt and author. Despite its heading, "student" is the submission's name. "version" is the attempt's
    // label, such as lab.zip. "late" is the mark that Canvas exports instead of a time, and is empty for other platforms.
    private static readonly string[] Header = ["student", "login", "version", "submission_hash", "handed_in", "late"];

    /// <summary>Returns the new content of <c>attempts.csv</c>, with a byte order mark so that Excel reads it as UTF-8.</summary>
    /// <param name="maxScore">The lab's maximum points, which are assumed when checking whether a time raises a question.</param>
    public string ToCsv(IEnumerable<GradedSubmission> rows, int maxScore)
    {
        List<CurrentAttempt> attempts =
        [
            // HandedIn are the versions that may count. SetAside are those that the instructor has excluded by choosing another.
            .. from row in rows
               from work in row.HandedIn.Union(row.SetAside).OrderByDescending(work => work.LoadSources().AttemptsAgo)
               select new CurrentAttempt(row, work, IsTimeSettled(work, row, maxScore)),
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
    private static bool IsTimeSettled(WorkVersion work, GradedSubmission row, int maxScore)
    {
        // If the time is the override for the whole submission, Find lists the other attempts that the instructor may have meant.
        bool overrideMayBeForOtherAttempt = CandidateAttempts.Find(work, row.HandedIn).Count > 0;

        // An override or a roster time is probably stale if an earlier run saw it together with different sources.
        bool mayBeStale = work.Lateness.Times.BoundToOtherSources is not null;
        if (overrideMayBeForOtherAttempt || mayBeStale)
            return false;

        // Any other doubt about the penalty raises a question for the instructor.
        return work.Lateness.FindQuestion(maxScore, othersHaveTimes: false) is null;
    }

    // Collects the times that gone attempts get from the instructor's override for a whole submission, by names such as lab.zip~3f2a91c.
    // The instructor may reuse that row of decisions.csv for the next attempt, so the log must preserve the time.
    private static Dictionary<string, Moment?> OverridesOfGoneAttempts(List<CurrentAttempt> attempts)
    {
        Dictionary<string, Moment?> byLabelWithHash = [];
        foreach (var attempt in attempts.Where(attempt => attempt.IsTimeSettled && attempt.IsGone))
        {
            var lateness = attempt.Work.Lateness;
            // Despite its name, MayBeForOtherAttempt says only that the time comes from the row for the whole submission.
            if (lateness.Times.Override.MayBeForOtherAttempt) byLabelWithHash[attempt.Version.LabelWithHash] = lateness.Time;
        }

        return byLabelWithHash;
    }

    private IEnumerable<LoggedAttempt> UpdatedEntries(List<CurrentAttempt> attempts)
    {
        // The hash is empty if the sources couldn't be read. Such an attempt is not logged.
        var downloaded = attempts.FindAll(attempt => !attempt.IsGone && attempt.Version.Hash.Length > 0);
        var ofGoneAttempts = log.Entries.Except(downloaded.SelectMany(OldEntriesOf));
        var all = ofGoneAttempts.Union(downloaded.SelectMany(NewEntriesOf));

        var overrides = OverridesOfGoneAttempts(attempts);
        return all.Select(entry => entry with { At = overrides.GetValueOrDefault(entry.LabelWithHash, entry.At) });
    }

    // Finds the logged rows of this attempt. The hash is not enough: on Canvas, a late upload of the same sources under another file name
    // is a separate attempt, which MayBeSameAttemptAs rules out.
    private IEnumerable<LoggedAttempt> OldEntriesOf(CurrentAttempt attempt) => log.BySubmission[attempt.Row.Submission.Name]
        .Where(entry => entry.Hash == attempt.Version.Hash && entry.MayBeSameAttemptAs(attempt.Version));

    private IEnumerable<LoggedAttempt> NewEntriesOf(CurrentAttempt attempt)
    {
        var (row, work, isTimeSettled) = attempt;
        // While the time is in doubt, keep the time that was logged before, if any. Several attempts can have the same sources, so prefer
        // the entry with this attempt's name (false sorts first).
        var at = isTimeSettled ? work.Lateness.Time : OldEntriesOf(attempt).MinBy(entry => entry.Label != work.Name.Trim())?.At;
        return
            from login in row.Authors.Select(author => author.Login).DefaultIfEmpty("")
            select new LoggedAttempt(row.Submission.Name, login, work.Name, attempt.Version.Hash, at, attempt.Version.IsLate);
    }

    // An attempt that this run has considered, whether downloaded or gone. Work has its time and penalty, and Version its sources.
    private sealed record CurrentAttempt(GradedSubmission Row, WorkVersion Work, bool IsTimeSettled)
    {
        public SubmittedVersion Version => Work.LoadSources();

        // PastRecord marks a version restored from the results folder. HandedIn and SetAside include such a version only if it is gone.
        public bool IsGone => Version.PastRecord is not null;
    }
}
