using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Writes the <see cref="AttemptLog"/> after a run.</summary>
/// <remarks>The order of the entries is the order of the attempts. So the entries of attempts that are gone stay at the top, and the
/// downloaded attempts get new entries below them.</remarks>
/// <param name="log">The log as it was before the run.</param>
internal sealed class AttemptLogWriter(AttemptLog log)
{
    private static readonly string[] Header = ["student", "login", "version", "submission_hash", "handed_in", "late"];

    /// <summary>Returns the file's text.</summary>
    public string ToCsv(IEnumerable<GradedSubmission> rows, int maxScore)
    {
        List<CurrentAttempt> attempts =
        [
            .. from row in rows
               from work in row.HandedIn.Union(row.SetAside)
               select new CurrentAttempt(row, work, IsTimeSettled(work, row, maxScore)),
        ];
        var lines = UpdatedEntries(attempts).Select(CellsOf).Prepend(Header);
        return "\uFEFF" + CsvFile.Write(lines.Select(line => line.Select(CsvFile.Plain)));
    }

    private static string[] CellsOf(LoggedAttempt entry)
    {
        string late = entry.IsLate switch { true => "yes", false => "no", null => "" };
        return [entry.Submission, entry.Login, entry.Label, entry.Hash, $"{entry.At}", late];
    }

    // A time that is in question is not logged, because a later run would take it for certain.
    private static bool IsTimeSettled(WorkVersion work, GradedSubmission row, int maxScore)
    {
        bool overrideMayBeForOtherAttempt = CandidateAttempts.Find(work, row.HandedIn).Count > 0;
        bool wasReadWithOtherSources = work.Lateness.Times.BoundToOtherSources is not null;
        if (overrideMayBeForOtherAttempt || wasReadWithOtherSources)
            return false;

        return work.Lateness.Question(maxScore, othersHaveTimes: false) is null;
    }

    // The instructor may reuse the submission's row in decisions.csv for the next attempt. So the log takes over that row's time.
    private static Dictionary<string, Moment?> OverridesOfGoneAttempts(List<CurrentAttempt> attempts)
    {
        Dictionary<string, Moment?> byLastingName = [];
        foreach (var attempt in attempts.Where(attempt => attempt.IsTimeSettled && attempt.IsGone))
        {
            var lateness = attempt.Work.Lateness;
            if (lateness.Times.Overrides.IsAttemptWithSubmissionOverride) byLastingName[attempt.Version.LastingName] = lateness.Time;
        }

        return byLastingName;
    }

    private IEnumerable<LoggedAttempt> UpdatedEntries(List<CurrentAttempt> attempts)
    {
        var downloaded = attempts.FindAll(attempt => !attempt.IsGone && attempt.Version.Hash.Length > 0);
        var ofGoneAttempts = log.Entries.Except(downloaded.SelectMany(OldEntriesOf));
        var all = ofGoneAttempts.Union(downloaded.SelectMany(NewEntriesOf));

        var overrides = OverridesOfGoneAttempts(attempts);
        return all.Select(entry => entry with { At = overrides.GetValueOrDefault(entry.LastingName, entry.At) });
    }

    private IEnumerable<LoggedAttempt> OldEntriesOf(CurrentAttempt attempt) => log.BySubmission[attempt.Row.Submission.Name]
        .Where(entry => entry.Hash == attempt.Version.Hash && entry.MayBeSameAttemptAs(attempt.Version));

    private IEnumerable<LoggedAttempt> NewEntriesOf(CurrentAttempt attempt)
    {
        var (row, work, isTimeSettled) = attempt;
        var at = isTimeSettled ? work.Lateness.Time : OldEntriesOf(attempt).FirstOrDefault()?.At;
        return
            from login in row.Authors.Select(author => author.Login).DefaultIfEmpty("")
            select new LoggedAttempt(row.Submission.Name, login, work.Name, attempt.Version.Hash, at, attempt.Version.IsLate);
    }

    // An attempt that this run has considered, whether it is in the download or was recorded earlier.
    private sealed record CurrentAttempt(GradedSubmission Row, WorkVersion Work, bool IsTimeSettled)
    {
        public SubmittedVersion Version => Work.Open();

        // Among the versions that were handed in, only those that the download lacks come from the records.
        public bool IsGone => Version.Recorded is not null;
    }
}
