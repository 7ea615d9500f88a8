using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Remembers the name and the time of each attempt, because the next download may no longer have it.</summary>
internal sealed class AttemptLog(IReadOnlyList<LoggedAttempt> attempts)
{
    private static readonly string[] Header = ["student", "login", "version", "submission_hash", "handed_in", "late"];

    /// <summary>The attempts, by the submission's name.</summary>
    public ILookup<string, LoggedAttempt> BySubmission { get; } = attempts.ToLookup(one => one.Submission);

    /// <summary>The names of the submissions that have counted for each login.</summary>
    public ILookup<string, string> ByLogin { get; } = attempts.ToLookup(one => one.Login, one => one.Submission);

    /// <summary>Reads the record of a results folder. Before release 1.13.0, the gradebook had the attempts that counted.</summary>
    /// <exception cref="InputException">The file is damaged.</exception>
    public static AttemptLog Read(UserPath folder, Moment? deadline = null)
    {
        var path = ResultsLayout.Find(folder, ResultsLayout.Attempts);
        var rows = File.Exists(path)
            ? TimeRecord.Read(path, deadline, needsTimes: false)
            : TimeRecord.ReadGradebook(folder, deadline).FindAll(row => row.Text("final_score") != "" && row.Text("set_score") == "");
        var read =
            from row in rows
            where row.Hash.Length > 0
            let isLate = row.Text("late").Length == 0 ? (bool?)null : row.Text("late") != "no"
            select new LoggedAttempt(row.Text("student"), row.Text("login"), row.Text("version"), row.Hash, row.At, isLate);
        return new([.. read]);
    }

    /// <summary>Returns the file with the current attempts, which come last. A time that is in question is not recorded.</summary>
    public string With(IEnumerable<GradedSubmission> rows, int maxScore)
    {
        List<LoggedAttempt> current = [];
        HashSet<LoggedAttempt> renewed = [];
        Dictionary<string, Moment?> corrected = [];
        foreach (var (row, work) in rows.SelectMany(row => row.HandedIn.Union(row.SetAside), (row, work) => (row, work)))
        {
            var version = work.Open();
            var time = work.Lateness;
            bool isAmbiguous = TimeMeanings.OtherAttempts(work, row.HandedIn).Count > 0;
            bool isClear = !isAmbiguous && !time.IsOutdated && time.Question(maxScore, othersHaveTimes: false) is null;
            // The row with the submission's name may get the time of the next attempt.
            if (version.Former is not null && time.IsBesideName && isClear) corrected[version.Label] = time.Time;
            if (version is not { Former: null, Hash.Length: > 0 }) continue;

            var old = BySubmission[row.Submission.Name].Where(one => one.Hash == version.Hash && one.MayBe(version)).ToList();
            renewed.UnionWith(old);
            var at = isClear ? time.Time : old.FirstOrDefault()?.At;
            foreach (string login in row.Authors.Select(author => author.Login).DefaultIfEmpty(""))
                current.Add(new LoggedAttempt(row.Submission.Name, login, work.Name, version.Hash, at, version.IsLate));
        }

        var lines =
            from one in attempts.Except(renewed).Union(current)
            let late = one.IsLate switch { true => "yes", false => "no", null => "" }
            select new[] { one.Submission, one.Login, one.Label, one.Hash, $"{corrected.GetValueOrDefault(one.Name, one.At)}", late };
        return "\uFEFF" + CsvFile.Write(lines.Prepend(Header).Select(line => line.Select(CsvFile.Plain)));
    }
}

/// <summary>An attempt that a download had, with one of its authors. Its label is empty if it is unknown.</summary>
internal sealed record LoggedAttempt(string Submission, string Login, string Label, string Hash, Moment? At, bool? IsLate)
{
    /// <summary>The file or folder that had it.</summary>
    public string Upload => Label.Length > 0 ? Label : Submission;

    /// <inheritdoc cref="SubmittedVersion.LastingName"/>
    public string Name => SubmittedVersion.NameWithHash(Upload, Hash);

    /// <summary>Whether a version with the same sources may be this attempt. In Canvas, only the name shows a late repetition.</summary>
    public bool MayBe(SubmittedVersion version) =>
        version.IsLate != true || Label == version.Label.Trim() || (Label.Length == 0 && At is not null);
}
