using System.Text;
using System.Text.RegularExpressions;
using Labs.Grader.Files;
using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Fills in a lab's scores in the <i>grade file</i>, the table of grades that the instructor exports from a learning platform such
/// as Canvas, and produces a copy that can be imported there again.</summary>
/// <remarks>
/// <para>An import overwrites real grades. So this class refuses to continue if the assignment's column is unclear, and enters a score only
/// if the student's row is certain. Every other student keeps the exported value, and messages say why.</para>
/// <para><see cref="Read"/> parses the export and chooses the column. After the grading, <see cref="Fill"/> builds the copy in memory;
/// nothing here writes to the disk. The copy has every student who has an id, but only the columns that the platform needs, typically the
/// ids and the assignment's column. <see cref="GradeSheet"/> knows each platform's format.</para>
/// <para>For example, the lab has 30 points, and the assignment 100. Ana's 27 points are entered as 90. Ben's cell says that he is excused,
/// so it is kept. Cy's name fits two students, so neither gets that score. Check changes with <c>GradeFileTests</c>.</para>
/// </remarks>
internal sealed partial class GradeFile
{
    // Says which columns have the students' names and ids. The export lists students as a roster does, so the roster's parser is reused.
    private readonly RosterColumns _studentColumns;

    private readonly GradeColumn _scoreColumn;

    // The assignment's maximum on the platform. It is null if the file gives none above 0, and then scores are not scaled.
    private readonly decimal? _maxPoints;

    private readonly Enrolled[] _students;

    private GradeFile(string path, GradeSheet sheet, GradeColumn column)
    {
        (Sheet, _studentColumns, _scoreColumn) = (sheet, RosterColumns.Of(sheet, new RosterOptions()), column);
        _maxPoints = column.PointsPossible.Length == 0 ? null : PointsText.TryParse(column.PointsPossible) switch
        {
            null => throw new InputException(
                $"{path}: the maximum points of '{Heading}' are '{PlainText.Line(column.PointsPossible)}'; write a number such as 1000 or 1000.00"),
            > 0 and var points => points,
            _ => null,
        };
        // A student of several sections may have several rows. Group the rows by Ids[0], which is the most reliable id.
        _students =
        [
            .. sheet.Columns.Rows.Where(sheet.IsStudent)
                .Select(row => (Row: row, Person: new RosterRow(path, row, _studentColumns).Person()))
                .Where(entry => entry.Person.Ids.Count > 0)
                .GroupBy(entry => entry.Person.Ids[0])
                .Select(ownRows => new Enrolled(ownRows.First().Person, [.. ownRows.Select(entry => entry.Row)])),
        ];
        if (_students.Length == 0) throw new InputException($"{path} has no students; export it again with all students");
    }

    /// <summary>Says where the scores will go, as a sentence.</summary>
    public string Plan => $"{Name} will get the scores in its column '{Heading}'.";

    /// <summary>The heading of the column that gets the scores, as a single line that is safe to print.</summary>
    public string Heading => PlainText.Line(_scoreColumn.Heading);

    /// <summary>The file's content.</summary>
    public GradeSheet Sheet { get; }

    // Finds students by id or name. A match IsCertain if exactly one student fits without a doubt, and that student is Candidates[0].
    private PersonIndex<Enrolled> Index => field ??= new(_students, student => student.Person);

    // The file name of the filled copy, such as 'canvas.csv'.
    private string Name => $"{Sheet.Platform.ToLowerInvariant()}.csv";

    /// <summary>Reads a grade file of any platform, and chooses the column to fill.</summary>
    /// <param name="path">The file. If it is null, because the instructor has named none, so is the result.</param>
    /// <param name="work">What the scores are for, such as "part A of raft", for a message.</param>
    /// <param name="column">The assignment's name or number from <c>--grade-column</c>; null if it isn't given.</param>
    /// <exception cref="InputException">The file is not a grade file, or it is not clear which column to fill.</exception>
    public static GradeFile? Read(UserPath? path, string work, string? column)
    {
        if (path is null) return null;
        var table = Table.Read(path);
        var sheet = GradeSheet.Recognize(table) ?? throw new InputException(
            $"{path} is not a gradebook of Canvas, Blackboard or Brightspace, or a grading worksheet of Moodle; "
            + "export it again, and keep the headings of its columns");
        var scoreColumn = ChooseColumn(path, sheet, work, column);
        // Throws if the column takes some other kind of grade than points.
        sheet.Check(path.Shown, scoreColumn);
        table.RequireValues(sheet.Columns.Rows, [.. sheet.ColumnsToImport(scoreColumn)]);
        return new GradeFile(path.Shown, sheet, scoreColumn);
    }

    /// <summary>Finds the rows that may be a student's, and says whether they certainly are.</summary>
    public (TableRow[] Rows, bool IsCertain) RowsOf(Person person)
    {
        var match = Index.Find(person);
        return ([.. match.Candidates.SelectMany(student => student.Rows)], match.IsCertain);
    }

    /// <summary>Makes the copy with the scores entered, scaled to the assignment's maximum on the platform.</summary>
    /// <remarks>A score is entered only if it matches one student with certainty, no other score matches that student, and the student's
    /// cell may be overwritten. The result's notes and problems report the other cases.</remarks>
    /// <param name="teams">The members of each team, for a warning about Canvas's group assignments; null for no teams.</param>
    public FilledGradeFile Fill(IReadOnlyList<FinalScore> scores, IEnumerable<Person[]>? teams = null)
    {
        // 1. Find the student of each score. Only a certain match goes on to the next step.
        var lookups = scores.Select(score => (Score: score, Match: Index.Find(score.Person))).ToList();
        var scoresByStudent = lookups.Where(lookup => lookup.Match.IsCertain)
            .ToLookup(lookup => lookup.Match.Candidates[0], lookup => lookup.Score);
        // 2. Group those students by why their cell must not be overwritten, as in "Excused in Canvas". The key is null if it may be. Only
        //    a student's first row is checked: all of the student's rows are assumed to have the same grade, and all get the new score.
        var studentsByLockReason =
            scoresByStudent.ToLookup(matched => Sheet.ReasonNotToOverwrite(matched.Key.Rows[0], _scoreColumn), matched => matched.Key);
        // 3. Overwrite a real grade only if its cell is not locked, and exactly one score matches the student.
        var entered = studentsByLockReason[null].Where(student => scoresByStudent[student].Count() == 1)
            .ToDictionary(student => student, student => Scaled(scoresByStudent[student].Single()));
        var capped = entered.Keys.Where(student => Sheet.IsCapped && entered[student] > _maxPoints).ToList();
        foreach (var student in capped) entered[student] = _maxPoints!.Value;

        // 4. Report what happened; the rest changes no score. SentenceIfAny yields "text: Ana; Ben.", or nothing if there are no names.
        string[] notes =
        [
            $"{Name} has {Count(entered.Count, "score")} in its column '{Heading}'{DescribeScaling(scores)}.",
            .. Sheet is CanvasSheet ? WarnAboutUnequalTeams(teams ?? [], entered) : [],
            .. NameList.SentenceIfAny(
                $"Scores in {Sheet.Platform} that were replaced",
                entered.Where(entry => PointsText.TryParse(ExportedScore(entry.Key)) is { } old && old != entry.Value)
                    .Select(entry => $"{entry.Key.Person.Label} {ExportedScore(entry.Key)} -> {PointsText.Format(entry.Value)}")),
            .. NameList.SentenceIfAny(
                $"{Sheet.Platform} accepts no score above the maximum, so these students got the maximum",
                capped.Select(student => student.Person.Label)),
            .. studentsByLockReason.Where(locked => locked.Key is not null)
                .SelectMany(locked =>
                    NameList.SentenceIfAny($"{locked.Key}, so no score was entered", locked.Select(student => student.Person.Label))),
            .. NameList.SentenceIfAny(
                "No final score, so the old entry was kept",
                _students.Where(student =>
                    !scoresByStudent.Contains(student) && Sheet.ReasonNotToOverwrite(student.Rows[0], _scoreColumn) is null)
                    .Select(student => student.Person.Label)),
        ];
        string[] problems =
        [
            .. NameList.SentenceIfAny(
                $"Several submissions match each of these students, so {Name} has no score for them; add a roster with their ids",
                scoresByStudent.Where(matched => matched.Count() > 1).Select(matched => matched.Key.Person.Label)),
            .. NameList.SentenceIfAny(
                $"These students can't be matched to a row of {Name} with certainty, so their scores were not entered; add a roster with their ids",
                lookups.Where(lookup => lookup.Match is { IsCertain: false, Candidates.Count: > 0 })
                    .Select(lookup => lookup.Score.Person.Label)),
            .. NameList.SentenceIfAny(
                $"Not found in the file from {Sheet.Platform}, so their scores were not entered",
                lookups.Where(lookup => lookup.Match.Candidates.Count == 0).Select(lookup => lookup.Score.Person.Label)),
        ];
        return new FilledGradeFile(Name, Write(entered), notes, problems);
    }

    private static GradeColumn ChooseColumn(UserPath path, GradeSheet sheet, string work, string? requested)
    {
        if (sheet.Assignments.Count == 0) throw new InputException($"{path} has no column for points; create the assignment, then export the file again");
        var found = sheet.AssignmentsFor(requested);
        if (found is [var only]) return only;

        string problem = requested is null
            ? $"which assignment of {path} is {work}?"
            : $"{path} has {(found.Length == 0 ? "no" : "more than one")} assignment '{PlainText.Line(requested.Trim())}'.";
        throw new InputException($"{problem} {sheet.HowToChooseColumn()}");
    }

    // In a group assignment, Canvas gives an imported score to the whole group. So warn about each team whose cells in the copy differ. If
    // a member gets no score from us, compare that member's old cell, because a teammate's score would replace that cell, too.
    private IEnumerable<string> WarnAboutUnequalTeams(IEnumerable<Person[]> teams, Dictionary<Enrolled, decimal> entered)
    {
        var unequal =
            from team in teams
            let members =
                team.Select(person => Index.Find(person)).Where(match => match.IsCertain)
                    .Select(match => match.Candidates[0]).ToList()
            where members.Exists(entered.ContainsKey) && members.DistinctBy(CellOf).Count() > 1
            select string.Join(" and ", members.Select(member => $"{member.Person.Label} ({CellOf(member)})"));
        return NameList.SentenceIfAny($"These teammates have different scores in {Name}", unequal).Select(note =>
            $"{note} In a group assignment, Canvas gives an imported score to the whole group, so first turn on "
            + "'Assign Grades to Each Student Individually' in the assignment's settings.");

        string CellOf(Enrolled student)
        {
            if (entered.TryGetValue(student, out decimal points)) return PointsText.Format(points);
            if (PointsText.TryParse(ExportedScore(student)) is { } old) return PointsText.Format(old);
            return ExportedScore(student).Length > 0 ? ExportedScore(student) : "no score";
        }
    }

    private string ExportedScore(Enrolled student) =>
        student.Rows[0][_scoreColumn.Index].Trim() is var cell && cell.Replace(',', '.') == Sheet.Zero ? "0" : cell;

    private decimal Scaled(FinalScore score) =>
        PointsText.Round(_maxPoints is { } possible && score.MaxScore > 0 ? score.Score * possible / score.MaxScore : score.Score);

    // Returns a clause to append to the summary, or an empty string if the lab and the assignment have the same maximum.
    private string DescribeScaling(IReadOnlyList<FinalScore> scores)
    {
        if (scores.All(score => score.MaxScore == _maxPoints)) return "";
        string max = string.Join(" or ", scores.Select(score => PointsText.Format(score.MaxScore)).Distinct());
        return _maxPoints is { } possible
            ? $", scaled from {max} to the {PointsText.Format(possible)} points of the assignment in {Sheet.Platform}"
            : $", of {max} points; the assignment has no points in {Sheet.Platform}";
    }

    // Returns the bytes of the copy, as a CSV file.
    private byte[] Write(Dictionary<Enrolled, decimal> entered)
    {
        int[] keptColumns = [.. Sheet.ColumnsToImport(_scoreColumn)];
        int[] nameColumns =
            [.. _studentColumns[RosterField.Name], .. _studentColumns[RosterField.FirstName], .. _studentColumns[RosterField.LastName]];

        // Platforms parse numbers in the instructor's locale, so copy the decimal mark from a number in the export. As a heuristic, the
        // search skips the columns before the scores, where the names and ids are.
        var numbers = Sheet.Columns.Rows.SelectMany(row => row.Cells.Skip(_scoreColumn.Index)).Prepend(_scoreColumn.PointsPossible);
        char decimalMark = numbers.FirstOrDefault(cell => DecimalNumber().IsMatch(cell)) is { } sample
            ? sample.Last(letter => letter is '.' or ',')
            : '.';

        // Use LF if the export is a text file without any CRLF. Otherwise use CRLF, also for an Excel workbook, whose Source is null.
        string lineEnd = Sheet.Columns.Table.Source?.Text.Contains("\r\n", StringComparison.Ordinal) == false ? "\n" : "\r\n";

        // A platform recognizes some headings only in the spelling of ExactNames, however the export spelled them.
        var lines = new List<string[]>();
        AddLine(column => Sheet.ExactNames.FirstOrDefault(name => Sheet.Columns.IndexOf(name) == column)
            ?? Sheet.Columns.HeaderRow[column].Trim());
        // Canvas also needs the export's second row, which has the maximum points.
        if (Sheet.SecondRow is { } second) AddLine(column => second[column]);
        foreach (var (student, row) in _students.SelectMany(student => student.Rows, (student, row) => (student, row)))
        {
            string score = entered.TryGetValue(student, out decimal points)
                ? (points == 0 ? Sheet.Zero : PointsText.Format(points)).Replace('.', decimalMark)
                : row[_scoreColumn.Index];
            // EscapeFormula puts an apostrophe before a name that a spreadsheet would run as a formula.
            AddLine(column => column == _scoreColumn.Index ? score
                : nameColumns.Contains(column) ? CsvFile.EscapeFormula(row[column]) : row[column].Trim());
        }

        // Canvas can't read a quotation mark right after a byte order mark, so quote only the cells that need it.
        return Encoding.UTF8.GetBytes(
            (Sheet.HasByteOrderMark ? "\uFEFF" : "") + CsvFile.WriteMinimallyQuoted(lines, Sheet.Separator, lineEnd));

        // Adds a line to the copy. 'cell' gives the text for a column's index in the export.
        void AddLine(Func<int, string> cell) => lines.Add([.. keptColumns.Select(cell)]);
    }

    // Matches a number with decimals, such as '8,5' or '1,000.00', unless it has three: the mark could then be a thousands separator.
    [GeneratedRegex("^-?[0-9.,]*[0-9][.,]([0-9]{1,2}|[0-9]{4,5})$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex DecimalNumber();

    // A student in the grade file, with all of that student's rows.
    private sealed record Enrolled(Person Person, TableRow[] Rows);
}

/// <summary>A student's points, to enter in a grade file.</summary>
internal sealed record FinalScore(Person Person, decimal Score, decimal MaxScore);

/// <summary>A grade file that is ready to be imported.</summary>
/// <param name="Notes">What was entered, one sentence each.</param>
/// <param name="Problems">The scores that could not be entered, one sentence for each cause.</param>
internal sealed record FilledGradeFile(string Name, byte[] Content, IReadOnlyList<string> Notes, IReadOnlyList<string> Problems);
