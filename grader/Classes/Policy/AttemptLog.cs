using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Remembers the name and the time of each attempt in <c>attempts.csv</c>, because the next download may no longer have
/// it.</summary>
/// <param name="entries">The file's rows, the oldest first. An attempt has one for each of its authors.</param>
internal sealed class AttemptLog(IReadOnlyList<LoggedAttempt> entries)
{
    private static readonly string[] Header = ["student", "login", "version", "submission_hash", "handed_in", "late"];

    /// <summary>The attempts, by the submission's name.</summary>
    public ILookup<string, LoggedAttempt> BySubmission { get; } = entries.ToLookup(entry => entry.Submission);

    /// <summary>The names of the submissions that have counted for each login.</summary>
    public ILookup<string, string> ByLogin { get; } = entries.ToLookup(entry => entry.Login, entry => entry.Submission);

    /// <summary>Reads the log of a results folder. Before release 1.13.0, the gradebook had the attempts that counted.</summary>
    /// <param name="deadline">The deadline, which settles the order of day and month; null if there is none.</param>
    /// <exception cref="InputException">The file is damaged.</exception>
    public static AttemptLog Read(UserPath folder, Moment? deadline = null)
    {
        var path = ResultsLayout.Find(folder, ResultsLayout.Attempts);
        var rows = File.Exists(path)
            ? TimeRecord.Read(path, deadline, needsTimes: false)
            : TimeRecord.ReadGradebook(folder, deadline).FindAll(WasScoredFromWork);
        var read =
            from row in rows
            where row.Hash.Length > 0
            let isLate = row.Text("late").Length == 0 ? (bool?)null : row.Text("late") != "no"
            select new LoggedAttempt(row.Text("student"), row.Text("login"), row.Text("version"), row.Hash, row.At, isLate);
        return new([.. read]);
    }

    /// <summary>Returns the file's text: the entries of attempts that are gone, and then new ones for the downloaded attempts.</summary>
    public string ToCsv(IEnumerable<GradedSubmission> rows, int maxScore)
    {
        List<CurrentAttempt> attempts =
        [
            .. from row in rows
               from work in row.HandedIn.Union(row.SetAside)
               select new CurrentAttempt(row, work, IsTimeSettled(work, row, maxScore)),
        ];
        var lines =
            from entry in UpdatedEntries(attempts)
            let late = entry.IsLate switch { true => "yes", false => "no", null => "" }
            select new[] { entry.Submission, entry.Login, entry.Label, entry.Hash, $"{entry.At}", late };
        return "\uFEFF" + CsvFile.Write(lines.Prepend(Header).Select(line => line.Select(CsvFile.Plain)));
    }

    // In an old gradebook, only such a row shows that its time was settled, and was used.
    private static bool WasScoredFromWork(TimedRow row) => row.Text("final_score") != "" && row.Text("set_score") == "";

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
        // The downloaded attempts move to the end, because the order of the entries is the order of the attempts.
        var downloaded = attempts.FindAll(attempt => !attempt.IsGone && attempt.Version.Hash.Length > 0);
        var ofGoneAttempts = entries.Except(downloaded.SelectMany(OldEntriesOf));
        var all = ofGoneAttempts.Union(downloaded.SelectMany(NewEntriesOf));

        var overrides = OverridesOfGoneAttempts(attempts);
        return all.Select(entry => entry with { At = overrides.GetValueOrDefault(entry.LastingName, entry.At) });
    }

    private IEnumerable<LoggedAttempt> OldEntriesOf(CurrentAttempt attempt) => BySubmission[attempt.Row.Submission.Name]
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

/// <summary>An attempt that a download had, with one of its authors.</summary>
/// <param name="Label">Its file or folder, such as <c>lab.zip</c>; empty if an earlier release has not recorded it.</param>
/// <param name="IsLate">Whether Canvas marked it as late; null for other platforms.</param>
internal sealed record LoggedAttempt(string Submission, string Login, string Label, string Hash, Moment? At, bool? IsLate)
{
    /// <summary>The label, or the submission's name if the label is unknown.</summary>
    public string LabelOrSubmission => Label.Length > 0 ? Label : Submission;

    /// <inheritdoc cref="SubmittedVersion.LastingName"/>
    public string LastingName => SubmittedVersion.NameWithHash(LabelOrSubmission, Hash);

    /// <summary>Whether a version may be this attempt, and not a late upload of the same sources.</summary>
    /// <param name="version">A version that the caller has found to have this attempt's sources.</param>
    public bool MayBeSameAttemptAs(SubmittedVersion version)
    {
        if (version.IsLate != true)
            return true;

        // Canvas has no times, so only another file name shows that the same sources were uploaded again, late. An old entry has no file
        // name. If it has a time, the instructor has entered that for a late upload.
        bool wasLateWithoutLabel = Label.Length == 0 && At is not null;
        return Label == version.Label.Trim() || wasLateWithoutLabel;
    }
}
