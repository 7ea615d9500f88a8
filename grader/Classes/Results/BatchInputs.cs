using System.Text;
using Labs.Grader.Files;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Detects that a lab's scores are out of date, by storing hashes of the files that they were computed from.</summary>
/// <remarks>
/// <para>A <i>batch</i> grades one lab for the whole class, and stores the hashes in <c>inputs.csv</c> (<see cref="BuildCsv"/>). Suppose
/// that the instructor then grants an extension in the roster. <see cref="FindChange"/> computes the hashes again and finds a difference,
/// so <c>labs course</c> won't add the stale scores to the term's totals.</para>
/// <para>The <i>grade file</i>, the table of grades from the learning platform, is exported again before each upload, so harmless changes
/// are normal. It is therefore hashed column by column (<see cref="GradeFileCells"/>). An entry has no field for its kind, which follows
/// from its cells and from its position among the grade file's entries:</para>
/// <code>
/// file        hash   column
/// roster.csv  3f...              no column: a whole file; the path is relative to the results folder
/// export.csv  9a...  Raft (7)    first: the column that got the scores; uploads change those, so only excuses are hashed
/// export.csv  c4...  Extension   a column that the batch read, or didn't recognize
/// export.csv         Team        no hash: a column that the batch ignored, and that may therefore change
/// export.csv  e3...  **          last: all relevant columns that are not named above, to notice a new one
/// </code>
/// <para>Don't change what goes into a hash, or existing results will look out of date. The grade file's entries have had three formats,
/// all of which are still checked:</para>
/// <list type="bullet">
/// <item>The current format ends with '**'.</item>
/// <item>Release 1.18.0 wrote '*'. That hash covers fewer unrecognized columns, and the first entry doesn't tell N/A from EX.</item>
/// <item>Earlier releases wrote neither '**' nor '*', and hashed other text (<see cref="FormerGradeFileCells"/>).</item>
/// </list>
/// <para>Check changes with <c>ChangedGradeFileTests</c> and, for the old formats, <c>StoredColumnsTests</c> and
/// <c>StoredWorksheetTests</c>.</para>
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
        // The grade file may double as the roster, and so be among the files. It is then compared only by its columns. The list is empty if
        // there is no grade file, or if the roster is another sheet of the same workbook, which the columns' hashes don't cover.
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

        // A file that is now missing or empty can't be compared, and counts as unchanged. The exceptions are decisions.csv and the
        // adjustments: deleting either is a change if the instructor had filled in anything.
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
        // A table without a valid header is read as having no entries, so FindChange reports it as an unfinished batch.
        if (NamedColumns.Find(Table.Read(path), head => head.IndexOf("hash") is not null) is not { } columns) return [];
        return [.. columns.Rows.Select(InputIn)];

        // UnescapedCell undoes the EscapeFormula in Input.Cells.
        Input InputIn(TableRow row) =>
            new(columns.UnescapedCell(row, "file"), columns.Cell(row, "hash"), columns.UnescapedCell(row, "column"), row.Line);
    }

    // Makes the grade file's entries. Their order matters, because the filled column is later recognized by being first.
    private static List<Input> InputsOfColumns(UserPath folder, GradeFileUse use)
    {
        var cells = new GradeFileCells(use.Sheet);
        string[] read = use.Columns is null ? [] : [.. cells.HeadingsReadBy(use.Columns)];
        string[] ignored = use.Columns is null ? [] : [.. cells.HeadingsIgnoredBy(use.Columns)];
        string[] headings = [use.Filled.Trim(), .. read, .. ignored, GradeFileCells.OtherColumns];
        string name = use.Path.RelativeTo(folder);
        return [.. headings.Select(InputOf)];

        Input InputOf(string heading, int position) =>
            new(name, ignored.Contains(heading) ? "" : HashOfEntry(cells, headings, position), heading);
    }

    // A missing file can't be compared, so it counts as unchanged. If the file is no longer recognizable as a grade file, all of its
    // columns count as changed.
    private static IEnumerable<Input> ChangedColumns(UserPath gradeFile, Input[] inputs)
    {
        if (IsMissingOrEmpty(gradeFile)) return [];
        if (GradeSheet.Recognize(Table.Read(gradeFile)) is not { } sheet) return inputs;

        string[] headings = [.. inputs.Select(input => input.Column)];
        bool isBeforeRelease118 = !headings.Any(heading => heading is GradeFileCells.OtherColumns or GradeFileCells.FormerOtherColumns);
        if (isBeforeRelease118)
            return inputs.Where(input => input.Hash != HashOf(FormerGradeFileCells.In(sheet, input.Column)));

        var cells = new GradeFileCells(sheet);
        return inputs.Where((input, position) => !input.IsPassedOver && input.Hash != HashOfEntry(cells, headings, position));
    }

    // Computes the hash for one of the grade file's entries. 'headings' has the 'column' cells of all those entries, in order.
    // FormerOtherColumns ('*') and isFormer stand for the format of release 1.18.0.
    private static string HashOfEntry(GradeFileCells cells, string[] headings, int position) => headings[position] switch
    {
        GradeFileCells.OtherColumns or GradeFileCells.FormerOtherColumns => HashOf(cells.LinesOfOtherColumns(headings)),
        var filled when position == 0 => HashOf(cells.Excuses(filled, isFormer: headings.Contains(GradeFileCells.FormerOtherColumns))),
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

    // When asked again about a choice of a version, the instructor can confirm it by filling in a second, identical row. Such rows are
    // merged into one decision, so repeat its line once for each row. Otherwise the confirmation wouldn't change the hash.
    private static IEnumerable<string> LinesToHashOf(Decision decision) =>
        Enumerable.Repeat($"{decision.Submission}|{decision.StudentCell}|{decision.At}", decision.ChoiceRows);

    private static IEnumerable<string> PointsAndPartsOf(Lab lab) => lab.Scenarios.Select(scenario => $"{scenario.Name}|{scenario.Points}")
        .Concat(lab.Parts.Select(part => part.Name)).Order(StringComparer.Ordinal);

    /// <summary>An entry of <c>inputs.csv</c>, whose <paramref name="Line"/> is 0 unless it was read from the file.</summary>
    private sealed record Input(string Name, string Hash, string Column, int Line = 0)
    {
        public bool IsWholeFile => Column.Length == 0;

        // Whether the entry is for a column that the batch ignored.
        public bool IsPassedOver => !IsWholeFile && Hash.Length == 0;

        // EscapeFormula keeps a spreadsheet from taking a cell for a formula.
        public string[] Cells => [CsvFile.EscapeFormula(Name), Hash, CsvFile.EscapeFormula(Column)];
    }
}

/// <summary>Which columns of a grade file a batch has read and filled in.</summary>
/// <param name="Filled">The heading of the column that gets the scores.</param>
/// <param name="Columns">How the batch interpreted the columns; null if it read the students from another sheet of the file.</param>
internal sealed record GradeFileUse(UserPath Path, GradeSheet Sheet, string Filled, RosterColumns? Columns);
