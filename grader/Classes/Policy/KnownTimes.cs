using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Remembers which sources each time in the roster and the decisions was first read with.</summary>
internal sealed class KnownTimes(IEnumerable<(WrittenTime Time, string Hash)> stored)
{
    /// <summary>The record of a class that is read for the first time.</summary>
    public static readonly KnownTimes None = new([]);

    private static readonly string[] Header = ["student", "handed_in", "source", "submission_hash"];

    private readonly ILookup<WrittenTime, string> _hashes = stored.ToLookup(one => one.Time, one => one.Hash);

    /// <summary>Reads the record of a results folder. Before release 1.4.0, only the gradebook had the times with their sources.</summary>
    public static KnownTimes Read(UserPath folder) => new(RowsOf(folder.Combine(ResultsLayout.Times))
        .Concat(File.Exists(folder.Combine(ResultsLayout.Inputs)) ? [] : RowsOf(folder.Combine(ResultsLayout.GradebookName))));

    /// <summary>Ties each new time that answers a question to the late uploads that were known, not to a download since then.</summary>
    public KnownTimes WithAnswers(Decisions decisions, AttemptLog log)
    {
        var answers =
            from decision in decisions.All
            let time = decision.At is { } at ? new WrittenTime(decision.Submission, at, WrittenTime.OfDecision) : null
            let late = log.BySubmission[decision.Submission].Where(attempt => attempt.IsLate == true)
            where time is not null && HashesOf(time).Length == 0 && late.Any(attempt => attempt.At is null)
            from attempt in late
            select (time, attempt.Hash);
        return new(_hashes.SelectMany(same => same, (same, hash) => (same.Key, hash)).Union(answers));
    }

    /// <summary>Whether a time was first read with other sources.</summary>
    public bool IsOutdated(WrittenTime time, string hash) => HashesOf(time) is [_, ..] known && !known.Contains(hash);

    /// <summary>Whether a time beside a submission's name was first read with some sources.</summary>
    public bool IsDecidedFor(string name, Moment at, string hash) => HashesOf(new(name, at, WrittenTime.OfDecision)).Contains(hash);

    /// <summary>Lists the times that a roster had for some sources of a student.</summary>
    public IEnumerable<Moment> Of(string login, string hash) => _hashes
        .Where(same => same.Key.Student == login && same.Key.Source == "roster" && same.Contains(hash))
        .Select(same => Moment.Parse(same.Key.Clock));

    /// <summary>Returns the file with the times that are new; null if there are no times.</summary>
    public string? With(IEnumerable<GradedSubmission> rows)
    {
        var current =
            from row in rows
            from version in row.HandedIn
            from time in version.Lateness.Written.Union(row.Lateness.Written.Where(time => time.Source != WrittenTime.OfDecision))
            from hash in HashesOf(time).DefaultIfEmpty(version.Open().Hash)
            where hash.Length > 0
            select (Time: time, Hash: hash);
        var lines = _hashes.SelectMany(same => same, (same, hash) => (Time: same.Key, Hash: hash)).Where(one => one.Time.Source.Length > 0)
            .Union(current)
            .Select(one => (string[])[CsvFile.Plain(one.Time.Student), one.Time.Clock, one.Time.Source, one.Hash]).ToList();
        return lines.Count == 0 ? null : "\uFEFF" + CsvFile.Write(lines.Prepend(Header));
    }

    private string[] HashesOf(WrittenTime time) => [.. _hashes[_hashes.Contains(time) ? time : time with { Source = "" }]];

    private static IEnumerable<(WrittenTime, string)> RowsOf(UserPath path) =>
        File.Exists(path) && NamedColumns.Find(Table.Read(path), head => head.IndexOf("handed_in") is not null) is { } columns
            ? from row in columns.Rows
              let at = Moment.TryParse(columns.Cell(row, "handed_in"))
              where at is not null && columns.Cell(row, "submission_hash").Length > 0
              from name in new[] { columns.Text(row, "student"), columns.Text(row, "login") }.Except([""])
              select (new WrittenTime(name, at, columns.Cell(row, "source")), columns.Cell(row, "submission_hash"))
            : [];
}

/// <summary>A time that was written down for a submission.</summary>
/// <param name="Student">The login for a time in the roster, because the files may get another name; otherwise the submission.</param>
/// <param name="Clock">The date and the time of day, to the minute.</param>
/// <param name="Source">The word "roster" or "decision"; empty if the time is from a gradebook.</param>
internal sealed record WrittenTime(string Student, string Clock, string Source)
{
    /// <summary>The source of a time in the decisions.</summary>
    public const string OfDecision = "decision";

    /// <summary>Leaves out the zone, which a time may get only from the deadline.</summary>
    public WrittenTime(string student, Moment at, string source)
        : this(student, $"{at with { Zone = null }}", source)
    {
    }
}
