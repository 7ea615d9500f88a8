namespace Labs.Grader.Classes;

/// <summary>Reads <c>attempts.csv</c>, in which a results folder remembers every attempt (upload) that earlier runs have seen.</summary>
/// <remarks>
/// <para>A platform such as Moodle keeps only a student's latest upload. If a late upload replaces one that was on time, the next download
/// no longer shows the earlier attempt or its time, although that attempt may deserve to count.</para>
/// <para>The file has one row per attempt and author, and <see cref="AttemptLogWriter"/> writes it. Files from earlier releases must stay
/// readable.</para>
/// </remarks>
internal sealed class AttemptLog(IReadOnlyList<LoggedAttempt> entries)
{
    /// <summary>The file's rows. Attempts that only earlier downloads contained come first, and a submission's older attempts precede
    /// its later ones.</summary>
    public IReadOnlyList<LoggedAttempt> Entries => entries;

    /// <summary>The attempts, by the submission's name.</summary>
    public ILookup<string, LoggedAttempt> BySubmission { get; } = entries.ToLookup(entry => entry.Submission);

    /// <summary>Lists the submission names that the results folder already uses, the oldest first, so that a student's submission can keep
    /// its name in a new download.</summary>
    /// <param name="others">Names from other records, which have no login or label. They are treated as older than the log's names.</param>
    public EarlierName[] NamesAfter(IEnumerable<string> others) =>
    [
        .. others.Select(name => new EarlierName(name)),
        .. entries.Select(entry => new EarlierName(entry.Submission, entry.Login, entry.Label)),
    ];

    /// <summary>Reads the log of a results folder.</summary>
    /// <remarks>Releases before 1.13.0 wrote no log. If the file is missing, the attempts that counted are recovered from the gradebook,
    /// whose columns have the same names.</remarks>
    /// <param name="deadline">Used to tell day from month in a date such as 10/11/2026, which a spreadsheet may have saved; null if there
    /// is no deadline.</param>
    /// <exception cref="InputException">The file is damaged.</exception>
    public static AttemptLog Read(UserPath folder, Moment? deadline = null)
    {
        var path = ResultsLayout.PathOf(folder, ResultsLayout.Attempts);
        var rows = File.Exists(path)
            ? TimeTableReader.Read(path, deadline, needsTimes: false)
            : TimeTableReader.ReadGradebook(folder, deadline).FindAll(WasScoredFromWork);

        // A row without a hash identifies no sources. Text returns a cell by its column's heading, or "" if there is no such column.
        var attempts =
            from row in rows
            where row.Hash.Length > 0
            let isLate = row.Text("late").Length == 0 ? (bool?)null : row.Text("late") != "no"
            select new LoggedAttempt(row.Text("student"), row.Text("login"), row.Text("version"), row.Hash, row.At, isLate);
        return new([.. attempts]);
    }

    // A time in an old gradebook can be trusted only if a final score was computed from it. Without a final score, or with one that the
    // instructor set by hand, the time may still have been in doubt.
    private static bool WasScoredFromWork(TimedRow row) => row.Text("final_score") != "" && row.Text("set_score") == "";
}

/// <summary>One row of <c>attempts.csv</c>: an attempt that a download contained, and one of its authors.</summary>
/// <param name="Submission">Column <c>student</c>: despite that heading, the name of the submission.</param>
/// <param name="Login">Column <c>login</c>: the author's login; empty if the attempt was not matched to a student on the roster.</param>
/// <param name="Label">Column <c>version</c>: the attempt's file or folder, such as <c>lab.zip</c>; empty if an earlier release didn't
/// record it.</param>
/// <param name="Hash">Column <c>submission_hash</c>: the hash of the attempt's source files.</param>
/// <param name="At">Column <c>handed_in</c>: when the attempt was submitted; null if that was unknown or in doubt.</param>
/// <param name="IsLate">Column <c>late</c>: whether Canvas marked the attempt as late; null for other platforms.</param>
internal sealed record LoggedAttempt(string Submission, string Login, string Label, string Hash, Moment? At, bool? IsLate)
{
    /// <summary>The label, or the submission's name if the label is unknown.</summary>
    public string LabelOrSubmission => Label.Length > 0 ? Label : Submission;

    /// <summary>A name that still identifies these sources after a new upload has reused the label: <c>lab.zip~3f2a91c</c>.</summary>
    public string LabelWithHash => SubmittedVersion.NameWithHash(LabelOrSubmission, Hash);

    /// <summary>Whether a downloaded version may be this very attempt, rather than a second, late upload of the same sources.</summary>
    /// <param name="version">A version whose sources are already known to equal this attempt's.</param>
    public bool MayBeSameAttemptAs(SubmittedVersion version)
    {
        // The two are told apart only if Canvas marks the version as late. IsLate is null on other platforms.
        if (version.IsLate != true)
            return true;

        // Canvas gives no times, so only a different file name (the label) can reveal a second upload. An entry from an earlier release has
        // no label. If such an entry has a time, the instructor must have entered it for a late upload, so assume that it is this upload.
        bool wasLateWithoutLabel = Label.Length == 0 && At is not null;
        return Label == version.Label.Trim() || wasLateWithoutLabel;
    }
}
