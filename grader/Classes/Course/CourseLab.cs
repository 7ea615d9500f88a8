using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>A lab of a course, with the scores from its gradebook.</summary>
/// <param name="Name">The heading of its column.</param>
/// <param name="Weight">The share of the total that all its points are worth.</param>
/// <param name="Scores">The lines of its gradebook that belong to a student.</param>
internal sealed record CourseLab(string Name, decimal Weight, IReadOnlyList<LabScore> Scores)
{
    /// <summary>The most labs of a course.</summary>
    public const int CountMax = 100;

    /// <summary>The folder that the scores are from; null if they were not read from one.</summary>
    public ResultsFolder? Results { get; init; }

    /// <summary>Its line in the course file.</summary>
    public int Line { get; init; }

    /// <summary>The parts for which its results give points; null if no result can be read.</summary>
    public IReadOnlyList<string>? Parts { get; init; }

    /// <summary>Whether its results are for the whole lab.</summary>
    public bool IsWhole { get; init; } = true;

    /// <summary>Whether the course file confirms that it counts parts of an earlier line again.</summary>
    public bool IsRepeatMeant { get; init; }

    /// <summary>The submissions whose authors are not settled.</summary>
    public IReadOnlyList<string> Unresolved { get; init; } = [];

    /// <summary>What the instructor should know about its gradebook, one sentence each.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Reads a course file: a table with the column <c>results</c>, and some optional ones.</summary>
    /// <exception cref="InputException">The file or one of the gradebooks is wrong.</exception>
    public static IReadOnlyList<CourseLab> ReadAll(UserPath path)
    {
        var columns = NamedColumns.Find(Table.Read(path), head => head.IndexOf("results") is not null)
            ?? throw new InputException($"{path} has no column 'results'; write results,weight in its first line, and one line for each lab");
        TableRow[] rows = [.. columns.Rows];
        if (rows.Length is 0 or > CountMax) throw new InputException($"{path} has {rows.Length:N0} labs; write 1 to {CountMax} below its header");
        // Other columns may have remarks, but numbers in one may be the weights.
        if (columns.IndexOf("weight", "weights") is null && columns.Head.Cells.Index().FirstOrDefault(IsUnknown).Item is { } unknown)
            throw new InputException($"{path} has numbers in the column '{PlainText.Line(unknown)}'; if they are the weights, call it 'weight', or else add that column");
        bool hasPercentages = rows.Any(row => columns.Cell(row, "weight", "weights").EndsWith('%'));
        var labs = new List<CourseLab>();
        foreach (var row in rows)
        {
            InputException Wrong(string problem) => new($"{path}, line {row.Line}: {problem}");
            var folder = path.Change(file => Path.GetDirectoryName(file) ?? "").Combine(columns.Cell(row, "results").Replace('\\', '/'));
            var results = new ResultsFolder(folder);
            if (!results.HasBatch) throw Wrong($"'{PlainText.Line(folder.Shown)}' has no results; name a folder that 'labs batch --out' wrote, as a path from this file");
            string weight = columns.Cell(row, "weight", "weights");
            decimal? given = PointsText.Read(weight.TrimEnd('%', ' '));
            if (columns.IndexOf("weight", "weights") is not null
                && (given is not >= 0 || row.Cells.Skip(columns.Head.Cells.Count).Any(cell => cell.Length > 0)))
                throw Wrong($"the weight '{PlainText.Line(weight)}' is not one number; write one such as 20 or 12.5");
            if (hasPercentages && given is > 0 and < 1 && !weight.EndsWith('%'))
                throw Wrong($"the weight '{PlainText.Line(weight)}' may be a share or a percentage, because other weights have a %; write all weights in the same way");
            var lab = Read(results, PlainText.Line(columns.Cell(row, "name")) is [_, ..] name ? name : results.Batches[0].Lab, given);
            if (labs.Any(other => other.Name == lab.Name)) throw Wrong($"{lab.Name} is listed twice; if that is right, add a column 'name' with different names");
            bool isRepeatMeant = columns.Cell(row, RepeatedParts.Column).Equals("yes", StringComparison.OrdinalIgnoreCase);
            labs.Add(lab with { Line = row.Line, IsRepeatMeant = isRepeatMeant });
        }

        return labs.Sum(lab => lab.Weight) > 0 ? labs : throw new InputException($"{path}: all weights are 0; give at least one lab a weight");

        bool IsUnknown((int Index, string Item) column) => column.Index != columns.IndexOf("results") && column.Index != columns.IndexOf("name")
            && column.Item.Trim().Length > 0 && rows.Any(row => PointsText.Read(row[column.Index].TrimEnd('%', ' ')) is not null);
    }

    private static CourseLab Read(ResultsFolder results, string name, decimal? weight)
    {
        var path = results.Folder.Combine(ResultsLayout.GradebookName);
        var columns = (File.Exists(path) ? NamedColumns.Find(Table.Read(path), head => head.IndexOf("with_late_days") is not null) : null)
            ?? throw new InputException($"{results.Folder} has no gradebook of this release; run its 'labs batch' again with --resume, which keeps all results");
        if (BatchInputs.ChangeIn(results.Folder) is { } change)
            throw new InputException($"{path} is out of date: {change}; run its 'labs batch' again with --resume, which keeps all results");
        var rows = columns.Rows.ToLookup(row => LabScore.HasStudent(columns, row));
        LabScore[] scores = [.. rows[true].Select(row => ScoreIn(results, path, columns, row))];
        string[] releases = [.. columns.Rows.Select(row => PlainText.Line(columns.Cell(row, "framework"))).Except([""])
            .Order(ReleaseOrder.OldestFirst)];
        List<string> notes = [];
        if (scores.Any(score => score.Note == IncompleteGrade.Mark))
            notes.Add($"{name} has incomplete grades, which lack the hidden scenarios and are left out of the totals. {IncompleteGrade.Fix}");
        var sample = FirstReadableResult(results);
        if (sample?.Coverage is { } coverage)
            notes.Add($"The results of {name} cover {coverage.Describe(sample.MaxScore + sample.HiddenPoints)}.");
        if (releases.Length > 1) notes.Add($"The results of {name} come from the releases {string.Join(" and ", releases)}.");
        var suites = columns.Rows.Select(row => columns.Cell(row, "suite_hash")).ToHashSet();
        var batches = results.Batches.Where(batch => releases.Contains(batch.Release) && suites.Contains(batch.Suite)).ToList();
        if (releases.Length == 1 && !batches.All(batch => batch.HasSameGrader(batches[0])))
            notes.Add($"The results of {name} are mixed from several versions of its suite; 'labs batch' with --regrade grades them all with the current one.");
        if (!File.Exists(ResultsLayout.Find(results.Folder, ResultsLayout.Inputs)))
            notes.Add($"An earlier release wrote the gradebook of {name}, so it shows neither later changes nor excused students; 'labs batch --resume' renews it.");
        return new CourseLab(name, weight ?? scores.Max(score => (decimal?)score.MaxScore) ?? 0, scores)
        {
            Unresolved = [.. rows[false].Select(row => PlainText.Line(columns.Cell(row, "student")))],
            Notes = notes,
            Parts = sample?.Tests.Where(test => test.Points > 0).Select(test => test.Part).Distinct().ToList(),
            IsWhole = sample?.Coverage is null,
            Results = results,
        };
    }

    private static LabResult? FirstReadableResult(ResultsFolder results)
    {
        foreach (string student in results.Graded())
        {
            try
            {
                return new SubmissionFolder(results, student).Find();
            }
            catch (InputException)
            {
                // The scores come from the gradebook, so a damaged result must not stop the totals.
            }
        }

        return null;
    }

    private static LabScore ScoreIn(ResultsFolder results, UserPath gradebook, NamedColumns columns, TableRow row)
    {
        var score = LabScore.Read(gradebook.Shown, results.Batches[0].Lab, columns, row);
        // Before release 1.5.0, only the result said that it lacks the hidden scenarios.
        decimal? missing = columns.IndexOf("missing_points") is null
            ? new SubmissionFolder(results, columns.Text(row, "student")).Find()?.HiddenPoints
            : PointsText.Read(columns.Cell(row, "missing_points"));
        return missing > 0 && !score.IsExcused ? score with { Scores = [], Note = IncompleteGrade.Mark } : score;
    }
}
