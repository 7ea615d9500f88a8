using System.Text;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Records the files that a gradebook was computed from, so that no total is older than they are.</summary>
internal static class BatchInputs
{
    /// <summary>The record while a batch runs: it has no files.</summary>
    public const string Unfinished = "file,hash\r\n";

    /// <summary>Makes the record of a results folder's decisions and adjustments, and of other files.</summary>
    public static string Of(UserPath folder, IEnumerable<UserPath> files) => Unfinished + CsvFile.Write(
        files.Select(file => Path.GetRelativePath(folder, file).Replace('\\', '/')).Prepend(ResultsLayout.Adjustments).Prepend(Decisions.FileName)
            .Select(name => (string[])[CsvFile.Plain(name), HashOf(folder, name) ?? ""]));

    /// <summary>Says why a folder's gradebook is out of date; null if it isn't, or if a release before 1.4.0 wrote it.</summary>
    public static string? ChangeIn(UserPath folder)
    {
        var path = folder.Combine(ResultsLayout.Inputs);
        if (!File.Exists(path)) return null;
        var columns = NamedColumns.Find(Table.Read(path), head => head.IndexOf("hash") is not null);
        if (columns?.Rows.Any() != true) return "its last batch has not finished";
        return columns.Rows.Where(row => HashOf(folder, columns.Text(row, "file")) is { } now && now != columns.Cell(row, "hash"))
            .Select(row => $"{PlainText.Line(columns.Text(row, "file"))} has changed since ({path}, line {row.Line})").FirstOrDefault();
    }

    // Of the two tables, only what the instructor has filled in counts. A file that is gone can't be compared.
    private static string? HashOf(UserPath folder, string name)
    {
        var file = new FileInfo(Path.Combine(folder, name));
        byte[]? content = name switch
        {
            Decisions.FileName => Bytes(Decisions.Read(folder).All.Select(one => $"{one.Submission}|{one.Students}|{one.At}")),
            ResultsLayout.Adjustments => Bytes(AdjustmentFile.In(folder).Rows.Select(one => $"{one.Student}|{one.Scenario}|{one.IsOverride}|{one.Excuses}|{one.Points}")),
            _ => file is { Exists: true, Length: > 0 } ? File.ReadAllBytes(file.FullName) : null,
        };
        return content is null ? null : SourceHash.Of([new SourceFile("", content)]);

        static byte[] Bytes(IEnumerable<string> rows) => Encoding.UTF8.GetBytes(string.Join('\n', rows));
    }
}
