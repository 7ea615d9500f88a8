using System.Text;
using System.Text.RegularExpressions;
using Labs.Grader.Files;
using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>A grade file from a learning platform, in which one assignment's column is filled in.</summary>
internal sealed partial class GradeFile
{
    private readonly RosterColumns _people;
    private readonly GradeColumn _column;
    private readonly decimal? _possible;
    private readonly Enrolled[] _students;

    private GradeFile(string path, GradeSheet sheet, GradeColumn column)
    {
        (Sheet, _people, _column) = (sheet, RosterColumns.Of(sheet, new RosterOptions()), column);
        _possible = column.Possible.Length == 0 ? null : PointsText.Read(column.Possible) switch
        {
            null => throw new InputException(
                $"{path}: the maximum points of '{Heading}' are '{PlainText.Line(column.Possible)}'; write a number such as 1000 or 1000.00"),
            > 0 and var points => points,
            _ => null,
        };
        // A student of several sections may have several rows.
        _students =
        [
            .. sheet.Columns.Rows.Where(sheet.IsStudent).Select(row => (Row: row, Person: new RosterRow(path, row, _people).Person()))
                .Where(one => one.Person.Ids.Count > 0)
                .GroupBy(one => one.Person.Ids[0])
                .Select(same => new Enrolled(same.First().Person, [.. same.Select(one => one.Row)])),
        ];
        if (_students.Length == 0) throw new InputException($"{path} has no students; export it again with all students");
    }

    /// <summary>Says where the scores will go, as a sentence.</summary>
    public string Plan => $"{Name} will get the scores in its column '{Heading}'; --grade-column chooses another.";

    /// <summary>The heading of the column that gets the scores.</summary>
    public string Heading => PlainText.Line(_column.Heading);

    /// <summary>The file's content.</summary>
    public GradeSheet Sheet { get; }

    /// <summary>The warning if the column may be for other parts than the graded ones; otherwise there is none.</summary>
    public IReadOnlyList<string> Warnings { get; private init; } = [];

    private PersonIndex<Enrolled> Index => field ??= new(_students, student => student.Person);

    private string Name => $"{Sheet.Platform.ToLowerInvariant()}.csv";

    /// <summary>Reads a grade file of any platform; returns null if the instructor has named none.</summary>
    /// <param name="path">The file, or null.</param>
    /// <param name="labs">The lab whose column to find, and the others.</param>
    /// <param name="column">The assignment's name or number; null to look for exactly the lab's name.</param>
    /// <exception cref="InputException">The file is not a grade file, or it is not clear which column to fill.</exception>
    public static GradeFile? Read(UserPath? path, LabNames labs, string? column)
    {
        if (path is null) return null;
        var table = Table.Read(path);
        var sheet = GradeSheet.Of(table) ?? throw new InputException(
            $"{path} is not a gradebook of Canvas, Blackboard or Brightspace, or a grading worksheet of Moodle; "
            + "export it again, and keep the headings of its columns");
        var chosen = Choose(path, sheet, labs, column);
        sheet.Check(path.Shown, chosen);
        bool mayBeForOtherParts = column is null && !labs.Parts.IsWhole && sheet is not MoodleSheet;
        string warning = $"Warning: the scores for {labs.Title} go into the column '{PlainText.Line(chosen.Heading)}', which may be for "
            + "other work. Confirm it or choose another with --grade-column.";
        return new GradeFile(path.Shown, sheet, chosen) { Warnings = mayBeForOtherParts ? [warning] : [] };
    }

    /// <summary>Finds the rows that may be a student's, and says whether they certainly are.</summary>
    public (TableRow[] Rows, bool IsCertain) RowsOf(Person person)
    {
        var match = Index.Find(person);
        return ([.. match.Rows.SelectMany(student => student.Rows)], match.IsCertain);
    }

    /// <summary>Enters scores in the assignment's column, but only where it is certain whose row it is.</summary>
    /// <param name="scores">The final scores.</param>
    /// <param name="teams">The students who share a submission, for each submission; null for none.</param>
    public FilledGradeFile Fill(IReadOnlyList<FinalScore> scores, IEnumerable<Person[]>? teams = null)
    {
        var found = scores.Select(score => (Score: score, Match: Index.Find(score.Person))).ToList();
        var owned = found.Where(one => one.Match.IsCertain).ToLookup(one => one.Match.Rows[0], one => one.Score);
        var locks = owned.ToLookup(own => Sheet.LockOf(own.Key.Rows[0], _column), own => own.Key);
        var entered = locks[null].Where(student => owned[student].Count() == 1)
            .ToDictionary(student => student, student => Scaled(owned[student].Single()));
        var capped = entered.Keys.Where(student => Sheet.IsCapped && entered[student] > _possible).ToList();
        foreach (var student in capped) entered[student] = _possible!.Value;
        string[] notes =
        [
            $"{Name} has {Count(entered.Count, "score")} in its column '{Heading}'{Scaling(scores)}.",
            .. Sheet is CanvasSheet ? UnequalTeams(teams ?? [], entered) : [],
            .. NameList.Note(
                $"Scores in {Sheet.Platform} that were replaced",
                entered.Where(one => PointsText.Read(OldScore(one.Key)) is { } old && old != one.Value)
                    .Select(one => $"{one.Key.Person.Label} {OldScore(one.Key)} -> {PointsText.Write(one.Value)}")),
            .. NameList.Note(
                $"{Sheet.Platform} accepts no score above the maximum, so these students got the maximum",
                capped.Select(student => student.Person.Label)),
            .. locks.Where(same => same.Key is not null)
                .SelectMany(same => NameList.Note($"{same.Key}, so no score was entered", same.Select(student => student.Person.Label))),
            .. NameList.Note(
                "No final score, so the old entry was kept",
                _students.Where(student => !owned.Contains(student) && Sheet.LockOf(student.Rows[0], _column) is null)
                    .Select(student => student.Person.Label)),
        ];
        string[] problems =
        [
            .. NameList.Note(
                $"Several submissions match each of these students, so {Name} has no score for them; add a roster with their ids",
                owned.Where(own => own.Count() > 1).Select(own => own.Key.Person.Label)),
            .. NameList.Note(
                $"These students can't be matched to a row of {Name} with certainty, so their scores were not entered; add a roster with their ids",
                found.Where(one => one.Match is { IsCertain: false, Rows.Count: > 0 }).Select(one => one.Score.Person.Label)),
            .. NameList.Note(
                $"Not found in the file from {Sheet.Platform}, so their scores were not entered",
                found.Where(one => one.Match.Rows.Count == 0).Select(one => one.Score.Person.Label)),
        ];
        return new FilledGradeFile(Name, Write(entered), notes, problems);
    }

    private static GradeColumn Choose(UserPath path, GradeSheet sheet, LabNames labs, string? chosen)
    {
        if (sheet.Assignments.Count == 0) throw new InputException($"{path} has no column for points; create the assignment, then export the file again");
        var found = sheet.AssignmentsFor(labs, chosen);
        if (found is [var only]) return only;

        string listed = string.Join(", ", sheet.Assignments.Select(column => $"'{PlainText.Line(column.Heading)}'"));
        string problem = $"{path} has {(found.Length == 0 ? "no" : "more than one")} assignment";
        throw new InputException(chosen is null
            ? $"{problem} for {labs.Title}; choose one with --grade-column: {listed}"
            : $"{problem} '{chosen.Trim()}'{(found.Length == 0 ? "" : "; give its number instead")}; its assignments are {listed}");
    }

    // A member without a final score keeps the old cell, which a teammate's score would replace, too.
    private IEnumerable<string> UnequalTeams(IEnumerable<Person[]> teams, Dictionary<Enrolled, decimal> entered)
    {
        var unequal =
            from team in teams
            let members = team.Select(person => Index.Find(person)).Where(match => match.IsCertain).Select(match => match.Rows[0]).ToList()
            where members.Exists(entered.ContainsKey) && members.DistinctBy(CellOf).Count() > 1
            select string.Join(" and ", members.Select(member => $"{member.Person.Label} ({CellOf(member)})"));
        return NameList.Note($"These teammates have different scores in {Name}", unequal).Select(note =>
            $"{note} In a group assignment, Canvas gives an imported score to the whole group, so first turn on "
            + "'Assign Grades to Each Student Individually' in the assignment's settings.");

        string CellOf(Enrolled student)
        {
            if (entered.TryGetValue(student, out decimal points)) return PointsText.Write(points);
            if (PointsText.Read(OldScore(student)) is { } old) return PointsText.Write(old);
            return OldScore(student).Length > 0 ? OldScore(student) : "no score";
        }
    }

    private string OldScore(Enrolled student) => student.Rows[0][_column.Index].Trim();

    private decimal Scaled(FinalScore score) =>
        PointsText.Round(_possible is { } possible && score.MaxScore > 0 ? score.Score * possible / score.MaxScore : score.Score);

    private string Scaling(IReadOnlyList<FinalScore> scores)
    {
        if (scores.All(score => score.MaxScore == _possible)) return "";
        string max = string.Join(" or ", scores.Select(score => PointsText.Write(score.MaxScore)).Distinct());
        return _possible is { } possible
            ? $", scaled from {max} to the {PointsText.Write(possible)} points of the assignment in {Sheet.Platform}"
            : $", of {max} points; the assignment has no points in {Sheet.Platform}";
    }

    // Platforms read numbers in the instructor's language, so scores get the decimal mark that the export has.
    private byte[] Write(Dictionary<Enrolled, decimal> entered)
    {
        int[] kept = [.. Sheet.Kept(_column)];
        int[] names = [.. _people[RosterField.Name], .. _people[RosterField.FirstName], .. _people[RosterField.LastName]];
        var numbers = Sheet.Columns.Rows.SelectMany(row => row.Cells.Skip(_column.Index)).Prepend(_column.Possible);
        char mark = numbers.FirstOrDefault(cell => Fraction().IsMatch(cell)) is { } sample
            ? sample.Last(letter => letter is '.' or ',')
            : '.';
        string end = Sheet.Columns.Table.Source?.Text.Contains("\r\n", StringComparison.Ordinal) == false ? "\n" : "\r\n";
        var lines = new List<string[]>();
        Append(column => Sheet.ExactNames.FirstOrDefault(name => Sheet.Columns.IndexOf(name) == column)
            ?? Sheet.Columns.Head[column].Trim());
        if (Sheet.SecondRow is { } second) Append(column => second[column]);
        foreach (var (student, row) in _students.SelectMany(student => student.Rows, (student, row) => (student, row)))
        {
            string score = entered.TryGetValue(student, out decimal points)
                ? PointsText.Write(points).Replace('.', mark)
                : row[_column.Index];
            Append(column => column == _column.Index ? score : names.Contains(column) ? CsvFile.Plain(row[column]) : row[column].Trim());
        }

        // Canvas can't read a quotation mark after a byte order mark, so only the cells that need them get any.
        return Encoding.UTF8.GetBytes((Sheet.HasMark ? "\uFEFF" : "") + CsvFile.WriteSparingly(lines, Sheet.Separator, end));

        void Append(Func<int, string> cell) => lines.Add([.. kept.Select(cell)]);
    }

    [GeneratedRegex("^-?[0-9.,]*[0-9][.,][0-9]{1,2}$", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Fraction();

    private sealed record Enrolled(Person Person, TableRow[] Rows);
}

/// <summary>A student's points, to enter in a grade file.</summary>
internal sealed record FinalScore(Person Person, decimal Score, decimal MaxScore);

/// <summary>A grade file that is ready to be imported.</summary>
/// <param name="Notes">What was entered, one sentence each.</param>
/// <param name="Problems">The scores that could not be entered, one sentence for each cause.</param>
internal sealed record FilledGradeFile(string Name, byte[] Content, IReadOnlyList<string> Notes, IReadOnlyList<string> Problems);
