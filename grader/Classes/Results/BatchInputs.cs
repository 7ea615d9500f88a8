using System.Text;
using Labs.Grader.Files;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Records the files that a gradebook was computed from, so that no total is older than they are.</summary>
internal static class BatchInputs
{
    /// <summary>The record while a batch runs: it has no files.</summary>
    public const string Unfinished = "file,hash,column\r\n";

    /// <summary>Makes the record of a results folder's decisions and adjustments, of other files, and of a grade file, if any.</summary>
    public static string Of(UserPath folder, IEnumerable<UserPath> files, (UserPath Path, string Column)? gradeFile)
    {
        string? grades = gradeFile is { } given ? NameOf(given.Path) : null;
        var names = files.Select(NameOf).Prepend(ResultsLayout.Adjustments).Prepend(Decisions.FileName).Append(grades).OfType<string>();
        string[] ofGrades = gradeFile is var (path, scores) ? [scores, .. TimeHeadingIn(path)] : [];
        return Unfinished + CsvFile.Write(
            from name in names.Distinct()
            from column in name == grades ? ofGrades : [""]
            select (string[])[CsvFile.Plain(name), HashOf(folder, name, column) ?? "", CsvFile.Plain(column)]);

        string NameOf(UserPath file) => file.RelativeTo(folder);
    }

    /// <summary>Says why a folder's gradebook is out of date; null if it isn't, or if a release before 1.4.0 wrote it.</summary>
    public static string? ChangeIn(UserPath folder)
    {
        var path = ResultsLayout.Find(folder, ResultsLayout.Inputs);
        if (!File.Exists(path)) return null;
        var columns = NamedColumns.Find(Table.Read(path), head => head.IndexOf("hash") is not null);
        if (columns?.Rows.Any() != true) return "its last batch has not finished";
        return (from row in columns.Rows
                let name = columns.Text(row, "file")
                where HashOf(folder, name, columns.Text(row, "column")) is { } now && now != columns.Cell(row, "hash")
                select $"{PlainText.Line(name)} has changed since ({path}, line {row.Line})").FirstOrDefault();
    }

    /// <summary>Returns the heading of the grade file's column that a folder's last batch has filled; null if it filled none.</summary>
    public static string? ColumnIn(UserPath folder)
    {
        var path = ResultsLayout.Find(folder, ResultsLayout.Inputs);
        var columns = File.Exists(path) ? NamedColumns.Find(Table.Read(path), head => head.IndexOf("hash") is not null) : null;
        return columns?.Rows.Select(row => columns.Text(row, "column")).FirstOrDefault(heading => heading.Length > 0);
    }

    // Of the two tables, only what the instructor has filled in counts. A file that is gone can't be compared.
    private static string? HashOf(UserPath folder, string name, string gradeColumn)
    {
        var file = folder.Combine(name);
        byte[]? content = name switch
        {
            Decisions.FileName => Bytes(Decisions.ReadToCompare(folder).All.SelectMany(RowsOf)),
            ResultsLayout.Adjustments => Bytes(AdjustmentFile.In(folder).Rows.Select(one => $"{one.Student}|{one.Scenario}|{one.IsOverride}|{one.Excuses}|{one.Points}")),
            _ when new FileInfo(file) is not { Exists: true, Length: > 0 } => null,
            _ when Path.GetFileName(name) == Lab.FileName => Bytes(PointsIn(Lab.Load(file))),
            _ => gradeColumn.Length > 0 ? Bytes(CellsIn(GradeSheet.Of(Table.Read(file)), gradeColumn)) : File.ReadAllBytes(file),
        };
        return content is null ? null : SourceHash.Of([new SourceFile("", content)]);

        static byte[] Bytes(IEnumerable<string> rows) => Encoding.UTF8.GetBytes(string.Join('\n', rows));
    }

    private static IEnumerable<string> RowsOf(Decision decision) =>
        Enumerable.Repeat($"{decision.Submission}|{decision.Students}|{decision.At}", decision.Choices);

    private static IEnumerable<string> PointsIn(Lab lab) => lab.Scenarios.Select(scenario => $"{scenario.Name}|{scenario.Points}")
        .Concat(lab.Parts.Select(part => part.Name)).Order(StringComparer.Ordinal);

    private static int? TimeColumnOf(GradeSheet? sheet) => sheet?.Fields.FirstOrDefault(one => one.Field == RosterField.Submitted).Column;

    private static string[] TimeHeadingIn(UserPath gradeFile)
    {
        var sheet = GradeSheet.Of(Table.Read(gradeFile));
        return TimeColumnOf(sheet) is { } column ? [PlainText.Line(sheet!.Columns.Head[column])] : [];
    }

    // A grade file is exported again before each upload, so only the cells that can change a score count.
    private static IEnumerable<string> CellsIn(GradeSheet? sheet, string heading) =>
        TimeColumnOf(sheet) is { } times && PlainText.Line(sheet!.Columns.Head[times]) == heading
            ? sheet.Columns.Rows.Select(row => $"{row[0]}|{row[times]}").Order(StringComparer.Ordinal)
            : GrantsIn(sheet, heading);

    // Lists the extensions, and who is excused in the lab's column.
    private static IEnumerable<string> GrantsIn(GradeSheet? sheet, string gradeColumn) =>
        from column in sheet?.Columns.Head.Cells.Index() ?? []
        let scores = sheet!.Assignments.FirstOrDefault(one => one.Index == column.Index)
        where scores is null ? RosterWords.SuggestsExtension(column.Item, cell: "") : PlainText.Line(scores.Heading) == gradeColumn
        from row in sheet!.Columns.Rows
        where scores is null ? row[column.Index].Trim().Length > 0 : GradeSheet.IsExcused(row[column.Index])
        select $"{row[0]}|{row[1]}|{column.Item}|{row[column.Index]}";
}
