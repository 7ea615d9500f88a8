namespace Labs.Grader.Classes;

/// <summary>Remembers the name and the time of each attempt in <c>attempts.csv</c>, because the next download may no longer have
/// it.</summary>
/// <remarks>An attempt has one row for each of its authors. <see cref="AttemptLogWriter"/> writes the file.</remarks>
internal sealed class AttemptLog(IReadOnlyList<LoggedAttempt> entries)
{
    /// <summary>The file's rows, the oldest first.</summary>
    public IReadOnlyList<LoggedAttempt> Entries => entries;

    /// <summary>The attempts, by the submission's name.</summary>
    public ILookup<string, LoggedAttempt> BySubmission { get; } = entries.ToLookup(entry => entry.Submission);

    /// <summary>The names of the submissions that have counted for each login.</summary>
    public ILookup<string, string> ByLogin { get; } = entries.ToLookup(entry => entry.Login, entry => entry.Submission);

    /// <summary>Lists the names of some submissions about which nothing more is known, and then those of the log.</summary>
    public EarlierName[] NamesAfter(IEnumerable<string> others) =>
    [
        .. others.Select(name => new EarlierName(name)),
        .. entries.Select(entry => new EarlierName(entry.Submission, entry.Login, entry.Label)),
    ];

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

    // In an old gradebook, only such a row shows that its time was settled, and was used.
    private static bool WasScoredFromWork(TimedRow row) => row.Text("final_score") != "" && row.Text("set_score") == "";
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
