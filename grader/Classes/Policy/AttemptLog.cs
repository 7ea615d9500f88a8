using Labs.Grader.Files;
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
    public static AttemptLog Read(UserPath folder)
    {
        bool hasLog = File.Exists(folder.Combine(ResultsLayout.Attempts));
        var path = folder.Combine(hasLog ? ResultsLayout.Attempts : ResultsLayout.GradebookName);
        var columns = ColumnsOf(path);
        if (columns is null && hasLog) throw new InputException($"{path}, line 1: the file is damaged; restore it, or delete it");
        if (columns is null) return new([]);

        var rows =
            from row in columns.Rows
            where hasLog || (columns.Cell(row, "final_score").Length > 0 && columns.Cell(row, "set_score").Length == 0)
            let cells = Array.ConvertAll(Header, name => columns.Text(row, name))
            let isLate = cells[5].Length == 0 ? (bool?)null : cells[5] != "no"
            select new LoggedAttempt(cells[0], cells[1], cells[2], cells[3], Moment.TryParse(cells[4]), isLate);
        return new([.. rows.Where(one => one.Hash.Length > 0)]);
    }

    /// <summary>Returns the file with the current attempts. A time that is in question is not recorded.</summary>
    public string With(IEnumerable<GradedSubmission> rows, int maxScore)
    {
        List<LoggedAttempt> current = [];
        HashSet<LoggedAttempt> renewed = [];
        foreach (var (row, work) in rows.SelectMany(row => row.HandedIn, (row, work) => (row, work)))
        {
            if (work.Open() is not { Former: null, Hash.Length: > 0 } version) continue;
            var old = BySubmission[row.Submission.Name].Where(one => one.Hash == version.Hash && one.MayBe(version)).ToList();
            renewed.UnionWith(old);
            bool isClear = work.Lateness.Question(maxScore, othersHaveTimes: false) is null;
            var at = isClear ? work.Lateness.Time : old.FirstOrDefault()?.At;
            foreach (string login in row.Authors.Select(author => author.Login).DefaultIfEmpty(""))
                current.Add(new LoggedAttempt(row.Submission.Name, login, work.Name, version.Hash, at, version.IsLate));
        }

        var lines =
            from one in attempts.Except(renewed).Union(current)
            let late = one.IsLate switch { true => "yes", false => "no", null => "" }
            select new[] { one.Submission, one.Login, one.Label, one.Hash, $"{one.At}", late };
        return "\uFEFF" + CsvFile.Write(lines.Prepend(Header).Select(line => line.Select(CsvFile.Plain)));
    }

    // A damaged gradebook is not an error, because the batch replaces it.
    private static NamedColumns? ColumnsOf(UserPath path)
    {
        try
        {
            return File.Exists(path) ? NamedColumns.Find(Table.Read(path), head => head.IndexOf("handed_in") is not null) : null;
        }
        catch (InputException) when (Path.GetFileName(path) == ResultsLayout.GradebookName)
        {
            return null;
        }
    }
}

/// <summary>An attempt that a download had, with one of its authors. Its label is empty if it is unknown.</summary>
internal sealed record LoggedAttempt(string Submission, string Login, string Label, string Hash, Moment? At, bool? IsLate)
{
    /// <summary>Whether a version with the same sources may be this attempt. In Canvas, only the name shows a late repetition.</summary>
    public bool MayBe(SubmittedVersion version) =>
        version.IsLate != true || Label == version.Label.Trim() || (Label.Length == 0 && At is not null);
}
