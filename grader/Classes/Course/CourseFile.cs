using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Reads the <i>course file</i>, the table in which the instructor lists the labs that <c>labs course</c> adds up to a
/// total.</summary>
/// <remarks>
/// <para>Each row names the results folder of a <i>batch</i>, a run of <c>labs batch</c> that has graded one lab for the whole class. For
/// example, <c>raft-b/results,9,Raft B</c> under the header <c>results,weight,name</c> says that a full score there adds 9 to the total.
/// Only <c>results</c> is required. Without the column <c>weight</c>, each lab is worth its maximum points. A "yes" under <c>repeat</c>
/// silences the warning that a row counts the same part of a lab as an earlier row (<see cref="RepeatedParts"/>).</para>
/// <para>The table is written by hand, and a misread weight would silently change the totals. So an ambiguous weight is refused, not
/// guessed.</para>
/// </remarks>
internal sealed class CourseFile
{
    /// <summary>The maximum number of rows below the header.</summary>
    public const int LabsMax = 100;

    private readonly UserPath _path;
    private readonly NamedColumns _columns;
    private readonly CourseProblems _problems;

    private CourseFile(UserPath path, NamedColumns columns, CourseProblems problems) =>
        (_path, _columns, _problems) = (path, columns, problems);

    private bool HasWeights => _columns.IndexOf("weight", "weights") is not null;

    /// <summary>Reads the course file, and the gradebook (the table of scores) in each results folder that it names.</summary>
    /// <param name="problems">Collects the problems of all rows. If a row can't be read at all, this method throws them. Otherwise the
    /// caller must throw them.</param>
    /// <exception cref="InputException">The file or one of the gradebooks can't be read.</exception>
    public static IReadOnlyList<CourseLab> Read(UserPath path, CourseProblems problems)
    {
        var columns = NamedColumns.Find(Table.Read(path), head => head.IndexOf("results") is not null)
            ?? throw new InputException($"{path} has no column 'results'; write results,weight in its first line, and one line for each lab");
        return new CourseFile(path, columns, problems).ReadLabs();
    }

    // A percent sign is ignored, so '30%' is 30. Returns null if the cell is not a number, or is ambiguous, as '1,000' is.
    private static decimal? NumberIn(string cell) => PointsText.TryParse(cell.TrimEnd('%', ' '));

    private List<CourseLab> ReadLabs()
    {
        // Refuse a table in which something would be overlooked, such as a lab above the header. Any new column must be added to this list
        // of headings. A lone cell above the header passes as a title, unless it names a results folder.
        TableValidator.Check(
            _path.Shown, _columns, headings: ["results", "weight", "name", RepeatedParts.Column],
            isEntry: cell => new ResultsFolder(FolderAt(cell)).HasBatch);
        TableRow[] rows = [.. _columns.Rows];
        if (rows.Length is 0 or > LabsMax)
            throw new InputException($"{_path} has {rows.Length:N0} labs; write 1 to {LabsMax} below its header");

        if (!HasWeights) RefuseMisnamedWeights(rows);

        List<CourseLab> labs = [];
        foreach (var row in rows)
        {
            // Try records an InputException as a problem, and returns null.
            if (_problems.Try(() => ReadLab(row)) is not { } lab) continue;
            if (labs.Exists(other => other.Name == lab.Name))
                _problems.Add($"{_path}, line {row.Line}: {lab.Name} is listed twice; if that is right, add a column 'name' with different names");
            if (!HasWeights && lab.MaxScore == 0)
                _problems.Add($"{_path}, line {row.Line}: {lab.Name} has no result that shows its maximum points; add a column 'weight'");

            labs.Add(lab);
        }

        // The remaining checks need all labs.
        if (labs.Count < rows.Length) _problems.ThrowIfAny();
        if (HasWeights && labs.Sum(lab => lab.Weight) == 0) _problems.Add($"{_path}: all weights are 0; give at least one lab a weight");
        return labs;
    }

    // Unknown columns are normally ignored, so that they can hold remarks. But if there is no column 'weight', numbers in an unknown column
    // may be the weights under another heading.
    private void RefuseMisnamedWeights(TableRow[] rows)
    {
        foreach (var (index, heading) in _columns.HeaderRow.Cells.Index())
        {
            bool isUnknown = index != _columns.IndexOf("results") && index != _columns.IndexOf("name") && heading.Trim().Length > 0;
            if (isUnknown && rows.Any(row => NumberIn(row[index]) is not null))
                throw new InputException($"{_path} has numbers in the column '{PlainText.Line(heading)}'; if they are the weights, call it 'weight', or else add that column");
        }
    }

    // A results folder's path is relative to the course file, and may have been written on Windows.
    private UserPath FolderAt(string cell) => _path.Change(file => Path.GetDirectoryName(file) ?? "").Combine(cell.Replace('\\', '/'));

    private CourseLab ReadLab(TableRow row)
    {
        var folder = FolderAt(_columns.Cell(row, "results"));
        // Decode the folder's tables with the --encoding that its batch used, which may differ from the course file's.
        var results = new ResultsFolder(StoredOption.WithEncodingOf(folder));
        if (!results.HasBatch)
            throw Wrong(row, $"'{PlainText.Line(folder.Shown)}' has no results; name a folder that 'labs batch --out' wrote, as a path from this file");

        // Taking the lock throws if a batch is rewriting the folder.
        using var resultsLock = new ResultsLock(folder, isShared: true);
        decimal? weight = HasWeights ? WeightIn(row) : null;
        string name = PlainText.Line(_columns.Cell(row, "name"));
        // The default name is that of the graded lab, such as 'raft', which the batch has recorded in its settings.
        return LabGradebook.Read(results, name.Length > 0 ? name : results.SettingsHistory[0].Lab, weight, _problems) with
        {
            IsNamed = name.Length > 0,
            LineNumber = row.Line,
            IsRepeatMeant = _columns.Cell(row, RepeatedParts.Column).Equals("yes", StringComparison.OrdinalIgnoreCase),
        };
    }

    private decimal WeightIn(TableRow row)
    {
        string cell = _columns.Cell(row, "weight", "weights");

        // A decimal comma without quotes, as in 12,5, gives the row one cell too many.
        bool hasExtraCells = row.Cells.Skip(_columns.HeaderRow.Cells.Count).Any(extra => extra.Length > 0);
        if (NumberIn(cell) is not { } weight || weight < 0 || hasExtraCells)
            throw Wrong(row, $"the weight '{PlainText.Line(cell)}' is not one number; write one such as 20 or 12.5");

        if (SplitOffDecimals(row) is { } decimals)
            throw Wrong(row, $"the weight '{cell}' and the next cell '{decimals}' may be one number with a decimal comma; write it as in 12.5, or correct that cell");

        // Next to '30%', the weight '0.2' may mean either 20% or 0.2%.
        bool hasPercentages = _columns.Rows.Any(other => _columns.Cell(other, "weight", "weights").EndsWith('%'));
        if (hasPercentages && weight is > 0 and < 1 && !cell.EndsWith('%'))
            throw Wrong(row, $"the weight '{PlainText.Line(cell)}' may be a share or a percentage, because other weights have a %; write all weights in the same way");

        return weight;
    }

    // Returns the cell after the weight if it seems to hold the weight's decimals, split off by a decimal comma; otherwise null.
    // In 'lab1,12,5,', the weight may be 12.5, but the 5 could also be a name or a remark. So the digits are suspicious only if they are
    // under 'repeat', or if the row has more cells than the header (WeightIn has already refused extra cells that aren't empty). Zeros are
    // harmless, because they wouldn't change the weight.
    private string? SplitOffDecimals(TableRow row)
    {
        if (_columns.Table.Separator != ',' || _columns.IndexOf("weight", "weights") is not { } column) return null;
        string next = row[column + 1].Trim();
        bool formsOneNumber = row[column].Trim().All(char.IsAsciiDigit) && next.TrimEnd('%', ' ').All(char.IsAsciiDigit);
        bool isOutOfPlace = column + 1 == _columns.IndexOf(RepeatedParts.Column) || row.Cells.Count > _columns.HeaderRow.Cells.Count;
        return formsOneNumber && isOutOfPlace && NumberIn(next) > 0 ? next : null;
    }

    private InputException Wrong(TableRow row, string problem) => new($"{_path}, line {row.Line}: {problem}");
}
