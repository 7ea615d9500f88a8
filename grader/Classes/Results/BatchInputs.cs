using System.Text;
using Labs.Grader.Files;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Records the files that a gradebook was computed from, so that no total is older than they are.</summary>
/// <remarks>
/// <para>The record is a table. Most files have one row. A grade file is exported again before each upload, so its columns are compared
/// one by one (see <see cref="GradeFileCells"/>). For example:</para>
/// <code>
/// file        hash   column
/// roster.csv  3f...              a file that counts as a whole
/// export.csv  9a...  Raft (7)    always first: the column that got the scores, of which only the excuses are hashed
/// export.csv  c4...  Extension   a column that the batch has read, or doesn't know
/// export.csv         Team        a column that the batch has passed over, which may change
/// export.csv  e3...  **          always last: what a batch would read in all other columns
/// </code>
/// <para>If a record has columns of a grade file, but neither a row '**' nor '*', it is from a release before 1.18.0 (see
/// <see cref="FormerGradeFileCells"/>).</para>
/// </remarks>
internal static class BatchInputs
{
    /// <summary>The record while a batch runs: it has no files.</summary>
    public const string Unfinished = Header;

    private const string Header = "file,hash,column\r\n";

    /// <summary>Makes the record of a results folder's decisions and adjustments, of other files, and of a grade file, if any.</summary>
    public static string Of(UserPath folder, IEnumerable<UserPath> files, GradeFileUse? gradeFile)
    {
        string[] names = [Decisions.FileName, ResultsLayout.Adjustments, .. files.Select(file => file.RelativeTo(folder))];
        var ofColumns = gradeFile is null ? [] : InputsOfColumns(folder, gradeFile);
        // A grade file may also be the roster. It counts as a whole only if the roster is another sheet of it.
        string[] onlyByColumns = gradeFile?.Columns is null ? [] : [gradeFile.Path.RelativeTo(folder)];
        var ofFiles = names.Except(onlyByColumns).Select(name => new Input(name, HashOfFile(folder, name) ?? "", Column: ""));
        return Header + CsvFile.Write(ofFiles.Concat(ofColumns).Select(input => input.Cells));
    }

    /// <summary>Says why a folder's gradebook is out of date; null if it isn't, or if a release before 1.4.0 wrote it.</summary>
    public static string? ChangeIn(UserPath folder)
    {
        var path = ResultsLayout.Find(folder, ResultsLayout.Inputs);
        if (!File.Exists(path)) return null;
        var inputs = Read(path);
        if (inputs.Count == 0) return "its last batch has not finished";

        var changedFiles = inputs.Where(input => input.IsWholeFile)
            .Where(input => HashOfFile(folder, input.Name) is { } now && now != input.Hash);
        var changedColumns = inputs.Where(input => !input.IsWholeFile).GroupBy(input => input.Name)
            .SelectMany(file => ChangedColumns(folder.Combine(file.Key), [.. file]));
        return changedFiles.Concat(changedColumns)
            .Select(input => $"{PlainText.Line(input.Name)} has changed since ({path}, line {input.Line})").FirstOrDefault();
    }

    /// <summary>Returns the heading of the grade file's column that a folder's last batch has filled; null if it filled none.</summary>
    public static string? FilledColumnIn(UserPath folder)
    {
        var path = ResultsLayout.Find(folder, ResultsLayout.Inputs);
        return File.Exists(path) ? Read(path).Find(input => !input.IsWholeFile)?.Column : null;
    }

    /// <summary>Lists the files that a folder's last batch has read.</summary>
    public static IEnumerable<UserPath> FilesOf(UserPath folder) =>
        ResultsLayout.Find(folder, ResultsLayout.Inputs) is var path && File.Exists(path)
            ? Read(path).Select(input => folder.Resolve(input.Name))
            : [];

    private static List<Input> Read(UserPath path)
    {
        if (NamedColumns.Find(Table.Read(path), head => head.IndexOf("hash") is not null) is not { } columns) return [];
        return [.. columns.Rows.Select(InputIn)];

        Input InputIn(TableRow row) => new(columns.Text(row, "file"), columns.Cell(row, "hash"), columns.Text(row, "column"), row.Line);
    }

    private static List<Input> InputsOfColumns(UserPath folder, GradeFileUse use)
    {
        var cells = new GradeFileCells(use.Sheet);
        string[] read = use.Columns is null ? [] : [.. cells.HeadingsReadBy(use.Columns)];
        string[] ignored = use.Columns is null ? [] : [.. cells.HeadingsIgnoredBy(use.Columns)];
        string[] headings = [use.Filled.Trim(), .. read, .. ignored, GradeFileCells.OtherColumns];
        string name = use.Path.RelativeTo(folder);
        return [.. headings.Select(InputOf)];

        Input InputOf(string heading, int row) => new(name, ignored.Contains(heading) ? "" : HashOfRow(cells, headings, row), heading);
    }

    // A file that is gone can't be compared. If the file is no grade file any more, all of its columns have changed.
    private static IEnumerable<Input> ChangedColumns(UserPath gradeFile, Input[] inputs)
    {
        if (IsGone(gradeFile)) return [];
        if (GradeSheet.Of(Table.Read(gradeFile)) is not { } sheet) return inputs;

        string[] headings = [.. inputs.Select(input => input.Column)];
        bool isOfOlderRelease = !headings.Any(heading => heading is GradeFileCells.OtherColumns or GradeFileCells.FormerOtherColumns);
        if (isOfOlderRelease)
            return inputs.Where(input => input.Hash != HashOf(FormerGradeFileCells.In(sheet, input.Column)));

        var cells = new GradeFileCells(sheet);
        return inputs.Where((input, row) => !input.IsPassedOver && input.Hash != HashOfRow(cells, headings, row));
    }

    private static string HashOfRow(GradeFileCells cells, string[] headings, int row) => headings[row] switch
    {
        GradeFileCells.OtherColumns or GradeFileCells.FormerOtherColumns => HashOf(cells.Outside(headings)),
        var filled when row == 0 => HashOf(cells.Excuses(filled, isFormer: headings.Contains(GradeFileCells.FormerOtherColumns))),
        var read => HashOf(cells.In(read)),
    };

    // Of the decisions and adjustments, only what the instructor has filled in counts, and of a lab's file, only the points and parts.
    // Any other file counts byte for byte. Returns null for a file that is gone, and so can't be compared.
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
        Enumerable.Repeat($"{decision.Submission}|{decision.StudentCell}|{decision.At}", decision.ChoiceRows);

    private static IEnumerable<string> PointsIn(Lab lab) => lab.Scenarios.Select(scenario => $"{scenario.Name}|{scenario.Points}")
        .Concat(lab.Parts.Select(part => part.Name)).Order(StringComparer.Ordinal);

    /// <summary>A row of the record. Only one that was read from the file has a line.</summary>
    private sealed record Input(string Name, string Hash, string Column, int Line = 0)
    {
        public bool IsWholeFile => Column.Length == 0;

        public bool IsPassedOver => !IsWholeFile && Hash.Length == 0;

        public string[] Cells => [CsvFile.Plain(Name), Hash, CsvFile.Plain(Column)];
    }
}

/// <summary>How a batch has used a grade file.</summary>
/// <param name="Filled">The heading of the column that gets the scores.</param>
/// <param name="Columns">The columns as the batch has read them; null if it read the students from another sheet of the file.</param>
internal sealed record GradeFileUse(UserPath Path, GradeSheet Sheet, string Filled, RosterColumns? Columns);
