using System.Text;
using Labs.Grader.Files;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Writes and checks <c>inputs.csv</c>, which has hashes of the files that a lab's gradebook was computed from.</summary>
/// <remarks>
/// <para>A <i>batch</i> grades one lab for the whole class. If the instructor then edits, say, an extension in the roster, the gradebook is
/// out of date, and <c>labs course</c> must not add it to the term's totals.</para>
/// <para>In the table, <c>file</c> is an input's path relative to the results folder. Most files have one row, with an empty <c>column</c>.
/// The <i>grade file</i>, the table of grades from the learning platform, is different: it is exported again before each upload, so
/// harmless changes are normal. It has a row for each relevant column, with that column's heading in <c>column</c> (see
/// <see cref="GradeFileCells"/>). For example:</para>
/// <code>
/// file        hash   column
/// roster.csv  3f...              a file that is compared as a whole
/// export.csv  9a...  Raft (7)    always first: the column that got the scores; only who is excused in it is hashed
/// export.csv  c4...  Extension   a column that the batch read, or didn't recognize
/// export.csv         Team        no hash: a column that the batch ignored, and that may therefore change
/// export.csv  e3...  **          always last: whatever a batch would read in all other columns, such as new ones
/// </code>
/// <para>Stored hashes must stay valid across releases, so don't change what goes into them. Release 1.18.0 wrote '*' instead of '**', with
/// slightly different rules. Earlier releases wrote neither row (see <see cref="FormerGradeFileCells"/>).</para>
/// </remarks>
internal static class BatchInputs
{
    /// <summary>The file's content while a batch is running. A table without rows marks the batch as unfinished.</summary>
    public const string Unfinished = Header;

    private const string Header = "file,hash,column\r\n";

    /// <summary>Returns the text of <c>inputs.csv</c> for the current state of the inputs.</summary>
    /// <param name="folder">The results folder. Its <c>decisions.csv</c> and adjustments are always included.</param>
    /// <param name="files">The other inputs, such as the roster.</param>
    /// <param name="gradeFile">Null if the batch has no grade file.</param>
    public static string BuildCsv(UserPath folder, IEnumerable<UserPath> files, GradeFileUse? gradeFile)
    {
        string[] names = [Decisions.FileName, ResultsLayout.Adjustments, .. files.Select(file => file.RelativeTo(folder))];
        var columnInputs = gradeFile is null ? [] : InputsOfColumns(folder, gradeFile);
        // The grade file may double as the roster, and so be among the files. It is then compared only by its columns. But if the roster is
        // another sheet of the same workbook (Columns is null), the file is also compared as a whole.
        string[] comparedOnlyByColumns = gradeFile?.Columns is null ? [] : [gradeFile.Path.RelativeTo(folder)];
        var fileInputs = names.Except(comparedOnlyByColumns)
            .Select(name => new Input(name, HashOfFile(folder, name) ?? "", Column: ""));
        return Header + CsvFile.Write(fileInputs.Concat(columnInputs).Select(input => input.Cells));
    }

    /// <summary>Says why a results folder's gradebook is out of date, or returns null if no change is found. Releases before 1.4.0 wrote no
    /// <c>inputs.csv</c>, so their gradebooks always pass.</summary>
    public static string? FindChange(UserPath folder)
    {
        var path = ResultsLayout.PathOf(folder, ResultsLayout.Inputs);
        if (!File.Exists(path)) return null;
        var inputs = Read(path);
        if (inputs.Count == 0) return "its last batch has not finished";

        var changedFiles = inputs.Where(input => input.IsWholeFile)
            .Where(input => HashOfFile(folder, input.Name) is { } currentHash && currentHash != input.Hash);
        var changedColumns = inputs.Where(input => !input.IsWholeFile).GroupBy(input => input.Name)
            .SelectMany(file => ChangedColumns(folder.Combine(file.Key), [.. file]));
        return changedFiles.Concat(changedColumns)
            .Select(input => $"{PlainText.Line(input.Name)} has changed since ({path}, line {input.Line})").FirstOrDefault();
    }

    /// <summary>Returns the heading of the grade file's column that a folder's last batch has filled; null if it filled none.</summary>
    public static string? FilledColumnIn(UserPath folder)
    {
        var path = ResultsLayout.PathOf(folder, ResultsLayout.Inputs);
        return File.Exists(path) ? Read(path).Find(input => !input.IsWholeFile)?.Column : null;
    }

    /// <summary>Lists the files that a folder's last batch has read.</summary>
    public static IEnumerable<UserPath> FilesOf(UserPath folder) =>
        ResultsLayout.PathOf(folder, ResultsLayout.Inputs) is var path && File.Exists(path)
            ? Read(path).Select(input => folder.Resolve(input.Name))
            : [];

    private static List<Input> Read(UserPath path)
    {
        // UnescapedCell undoes the EscapeFormula in Input.Cells.
        if (NamedColumns.Find(Table.Read(path), head => head.IndexOf("hash") is not null) is not { } columns) return [];
        return [.. columns.Rows.Select(InputIn)];

        Input InputIn(TableRow row) =>
            new(columns.UnescapedCell(row, "file"), columns.Cell(row, "hash"), columns.UnescapedCell(row, "column"), row.Line);
    }

    // Makes the grade file's rows. Their order matters, because the filled column is later recognized by being first.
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

    // A missing file can't be compared, so it counts as unchanged. If the file is no longer recognizable as a grade file, all of its
    // columns count as changed.
    private static IEnumerable<Input> ChangedColumns(UserPath gradeFile, Input[] inputs)
    {
        if (IsMissingOrEmpty(gradeFile)) return [];
        if (GradeSheet.Recognize(Table.Read(gradeFile)) is not { } sheet) return inputs;

        string[] headings = [.. inputs.Select(input => input.Column)];
        // Releases before 1.18.0 wrote no row for the other columns ('**' or '*'), and hashed different text.
        bool hasOldFormat = !headings.Any(heading => heading is GradeFileCells.OtherColumns or GradeFileCells.FormerOtherColumns);
        if (hasOldFormat)
            return inputs.Where(input => input.Hash != HashOf(FormerGradeFileCells.In(sheet, input.Column)));

        var cells = new GradeFileCells(sheet);
        return inputs.Where((input, row) => !input.IsPassedOver && input.Hash != HashOfRow(cells, headings, row));
    }

    // Computes the hash for one of the grade file's rows in inputs.csv. 'headings' has the 'column' cells of all those rows. The cases are
    // the last row ('**'), the first row (the column that got the scores), and any other column. 'Former' means release 1.18.0.
    private static string HashOfRow(GradeFileCells cells, string[] headings, int row) => headings[row] switch
    {
        GradeFileCells.OtherColumns or GradeFileCells.FormerOtherColumns => HashOf(cells.LinesOfOtherColumns(headings)),
        var filled when row == 0 => HashOf(cells.Excuses(filled, isFormer: headings.Contains(GradeFileCells.FormerOtherColumns))),
        var read => HashOf(cells.LinesOfColumn(read)),
    };

    // Returns the hash of a whole file, or null if it can't be compared because it is missing or empty. What is hashed depends on the file:
    // - decisions.csv and the adjustments: only what the instructor has filled in;
    // - lab.json: only the points and the parts;
    // - any other file: every byte.
    private static string? HashOfFile(UserPath folder, string name)
    {
        var file = folder.Combine(name);
        return name switch
        {
            Decisions.FileName => HashOf(Decisions.ReadToCompare(folder).All.SelectMany(LinesToHashOf)),
            ResultsLayout.Adjustments => HashOf(AdjustmentFile.ReadFromFolder(folder).Rows
                .Select(one => $"{one.Student}|{one.Scenario}|{one.IsOverride}|{one.Excuses}|{one.Points}")),
            _ when IsMissingOrEmpty(file) => null,
            _ when Path.GetFileName(name) == Lab.FileName => HashOf(PointsAndPartsOf(Lab.Load(file))),
            _ => HashOf(File.ReadAllBytes(file)),
        };
    }

    private static bool IsMissingOrEmpty(UserPath file) => new FileInfo(file) is not { Exists: true, Length: > 0 };

    private static string HashOf(IEnumerable<string> rows) => HashOf(Encoding.UTF8.GetBytes(string.Join('\n', rows)));

    private static string HashOf(byte[] content) => SourceHash.Of([new SourceFile("", content)]);

    // Repeating a row in decisions.csv confirms a choice, so the number of rows must affect the hash.
    private static IEnumerable<string> LinesToHashOf(Decision decision) =>
        Enumerable.Repeat($"{decision.Submission}|{decision.StudentCell}|{decision.At}", decision.ChoiceRows);

    private static IEnumerable<string> PointsAndPartsOf(Lab lab) => lab.Scenarios.Select(scenario => $"{scenario.Name}|{scenario.Points}")
        .Concat(lab.Parts.Select(part => part.Name)).Order(StringComparer.Ordinal);

    /// <summary>A row of <c>inputs.csv</c>. <paramref name="Line"/> is its line number, or 0 if it wasn't read from the file.</summary>
    private sealed record Input(string Name, string Hash, string Column, int Line = 0)
    {
        public bool IsWholeFile => Column.Length == 0;

        // Whether the row is for a column that the batch ignored.
        public bool IsPassedOver => !IsWholeFile && Hash.Length == 0;

        // EscapeFormula keeps a spreadsheet from taking a cell for a formula.
        public string[] Cells => [CsvFile.EscapeFormula(Name), Hash, CsvFile.EscapeFormula(Column)];
    }
}

/// <summary>Which columns of a grade file a batch has read and filled in.</summary>
/// <param name="Filled">The heading of the column that gets the scores.</param>
/// <param name="Columns">How the batch interpreted the columns; null if it read the students from another sheet of the file.</param>
internal sealed record GradeFileUse(UserPath Path, GradeSheet Sheet, string Filled, RosterColumns? Columns);
