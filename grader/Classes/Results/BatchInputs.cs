using System.Text;
using Labs.Grader.Files;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Records the files that a gradebook was computed from, so that no total is older than they are.</summary>
/// <remarks>Most files have one row. The grade file has a row for the column that got the scores, then one for each column that the
/// batch has read or passed over, and last one for all other columns (see <see cref="GradeFileCells"/>).</remarks>
internal static class BatchInputs
{
    /// <summary>The record while a batch runs: it has no files.</summary>
    public const string Unfinished = "file,hash,column\r\n";

    /// <summary>Makes the record of a results folder's decisions and adjustments, of other files, and of a grade file, if any.</summary>
    public static string Of(UserPath folder, IEnumerable<UserPath> files, GradeFileUse? gradeFile)
    {
        var names = files.Select(file => file.RelativeTo(folder)).Prepend(ResultsLayout.Adjustments).Prepend(Decisions.FileName);
        var ofGrades = gradeFile is null ? [] : InputsOf(folder, gradeFile);
        // A grade file may also be the roster. It counts as a whole only if the roster is another sheet of it.
        if (gradeFile?.Columns is not null) names = names.Except([gradeFile.Path.RelativeTo(folder)]);
        var inputs = names.Distinct().Select(name => new Input(name, HashOfFile(folder, name) ?? "", Column: "")).Concat(ofGrades);
        return Unfinished + CsvFile.Write(inputs.Select(input => input.Cells));
    }

    /// <summary>Says why a folder's gradebook is out of date; null if it isn't, or if a release before 1.4.0 wrote it.</summary>
    public static string? ChangeIn(UserPath folder)
    {
        var path = ResultsLayout.Find(folder, ResultsLayout.Inputs);
        if (!File.Exists(path)) return null;
        var inputs = Read(path);
        if (inputs.Count == 0) return "its last batch has not finished";

        var changedFiles = inputs.Where(input => input.Column.Length == 0)
            .Where(input => HashOfFile(folder, input.Name) is { } now && now != input.Hash);
        var changedColumns = inputs.Where(input => input.Column.Length > 0).GroupBy(input => input.Name)
            .SelectMany(same => Changed(folder.Combine(same.Key), [.. same]));
        return changedFiles.Concat(changedColumns)
            .Select(input => $"{PlainText.Line(input.Name)} has changed since ({path}, line {input.Line})").FirstOrDefault();
    }

    /// <summary>Returns the heading of the grade file's column that a folder's last batch has filled; null if it filled none.</summary>
    public static string? ColumnIn(UserPath folder)
    {
        var path = ResultsLayout.Find(folder, ResultsLayout.Inputs);
        return File.Exists(path) ? Read(path).Select(input => input.Column).FirstOrDefault(heading => heading.Length > 0) : null;
    }

    private static List<Input> Read(UserPath path)
    {
        if (NamedColumns.Find(Table.Read(path), head => head.IndexOf("hash") is not null) is not { } columns) return [];
        return [.. columns.Rows.Select(InputIn)];

        Input InputIn(TableRow row) => new(columns.Text(row, "file"), columns.Cell(row, "hash"), columns.Text(row, "column"), row.Line);
    }

    private static List<Input> InputsOf(UserPath folder, GradeFileUse use)
    {
        var cells = new GradeFileCells(use.Sheet);
        string[] read = use.Columns is null ? [] : [.. cells.HeadingsReadBy(use.Columns)];
        string[] ignored = use.Columns is null ? [] : [.. cells.HeadingsIgnoredBy(use.Columns)];
        string[] headings = [use.Filled.Trim(), .. read, .. ignored, GradeFileCells.OtherColumns];
        string name = use.Path.RelativeTo(folder);
        return [.. headings.Select(InputOf)];

        Input InputOf(string heading, int row) => new(name, ignored.Contains(heading) ? "" : HashOfRow(cells, headings, row), heading);
    }

    // A file that is gone can't be compared, and a column without a hash doesn't count.
    private static IEnumerable<Input> Changed(UserPath gradeFile, Input[] inputs)
    {
        if (IsGone(gradeFile)) return [];
        if (GradeSheet.Of(Table.Read(gradeFile)) is not { } sheet) return inputs;

        string[] headings = [.. inputs.Select(input => input.Column)];
        if (!headings.Contains(GradeFileCells.OtherColumns))
            return inputs.Where(input => input.Hash != HashOf(FormerGradeFileCells.In(sheet, input.Column)));

        var cells = new GradeFileCells(sheet);
        return inputs.Where((input, row) => input.Hash.Length > 0 && input.Hash != HashOfRow(cells, headings, row));
    }

    private static string HashOfRow(GradeFileCells cells, string[] headings, int row) => headings[row] switch
    {
        GradeFileCells.OtherColumns => HashOf(cells.Outside(headings)),
        var filled when row == 0 => HashOf(cells.Excuses(filled)),
        var read => HashOf(cells.In(read)),
    };

    // Of the two tables, only what the instructor has filled in counts. A file that is gone can't be compared.
    private static string? HashOfFile(UserPath folder, string name)
    {
        var file = folder.Combine(name);
        return name switch
        {
            Decisions.FileName => HashOf(Decisions.ReadToCompare(folder).All.SelectMany(RowsOf)),
            ResultsLayout.Adjustments => HashOf(AdjustmentFile.In(folder).Rows
                .Select(one => $"{one.Student}|{one.Scenario}|{one.IsOverride}|{one.Excuses}|{one.Points}")),
            _ when IsGone(file) => null,
            _ when Path.GetFileName(name) == Lab.FileName => HashOf(PointsIn(Lab.Load(file))),
            _ => HashOf(File.ReadAllBytes(file)),
        };
    }

    private static bool IsGone(UserPath file) => new FileInfo(file) is not { Exists: true, Length: > 0 };

    private static string HashOf(IEnumerable<string> rows) => HashOf(Encoding.UTF8.GetBytes(string.Join('\n', rows)));

    private static string HashOf(byte[] content) => SourceHash.Of([new SourceFile("", content)]);

    private static IEnumerable<string> RowsOf(Decision decision) =>
        Enumerable.Repeat($"{decision.Submission}|{decision.Students}|{decision.At}", decision.Choices);

    private static IEnumerable<string> PointsIn(Lab lab) => lab.Scenarios.Select(scenario => $"{scenario.Name}|{scenario.Points}")
        .Concat(lab.Parts.Select(part => part.Name)).Order(StringComparer.Ordinal);

    private sealed record Input(string Name, string Hash, string Column, int Line = 0)
    {
        public string[] Cells => [CsvFile.Plain(Name), Hash, CsvFile.Plain(Column)];
    }
}

/// <summary>How a batch has used a grade file.</summary>
/// <param name="Path">The file.</param>
/// <param name="Sheet">Its content.</param>
/// <param name="Filled">The heading of the column that gets the scores.</param>
/// <param name="Columns">The columns as the batch has read them; null if it read the students from another sheet of the file.</param>
internal sealed record GradeFileUse(UserPath Path, GradeSheet Sheet, string Filled, RosterColumns? Columns);
