using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Tells the rows of a roster that are not students from those that are, so that no text is dropped in silence.</summary>
/// <remarks>
/// <para>A row without a student may be a harmless title. But it may also be half of the header, a unit, or an extension for the student
/// above, and Labs can't tell which. So one rule holds for all such rows: <b>text in a column of extensions, times or teams is refused, and
/// any other text is quoted.</b> Don't add a layout that Labs guesses at; the refusal tells the instructor how to mend the file.</para>
/// <para>Titles are only quoted, wherever their text stands. Rows of totals or staff, and the cells that Canvas itself writes below the
/// header, are exempt.</para>
/// </remarks>
internal sealed class SkippedRows
{
    private const string OneTable =
        "Labs reads one table with one header. Copy what you need into columns of that table, in the students' rows, and delete the rest";

    private readonly string _path;
    private readonly RosterColumns _columns;
    private readonly RosterRow[] _rows;

    // The columns whose cells can change a score.
    private readonly int[] _scoreColumns;

    // The first line of the block of filled rows that ends with the header.
    private readonly int _topOfHeader;

    // The first line below the header that has an id.
    private readonly int _topOfStudents;

    /// <summary>Prepares to judge the rows of a table.</summary>
    /// <param name="rows">All rows but the header and the blank ones.</param>
    public SkippedRows(string path, Table table, RosterColumns columns, RosterRow[] rows)
    {
        (_path, _columns, _rows) = (path, columns, rows);
        _scoreColumns = [.. columns[RosterField.ExtraDays], .. columns[RosterField.Submitted], .. columns[RosterField.Group]];
        _topOfHeader = table.Rows.Where(row => row.Line <= columns.Header.Line).Reverse().TakeWhile(row => !row.IsBlank).Last().Line;
        _topOfStudents = Array.Find(rows, row => row.Line > Header.Line && row.AllIds().Length > 0)?.Line ?? int.MaxValue;
    }

    private TableRow Header => _columns.Header;

    /// <summary>Says for each row, in order, why it is not a student; null for a row that is one.</summary>
    /// <exception cref="InputException">A row that is not a student has text that could change a score, or there is a second
    /// table.</exception>
    public LeftOut?[] Judge()
    {
        var skips = Array.ConvertAll(_rows, Classify);
        RefuseStudentAboveHeader(skips);
        RefuseSecondTable(skips);
        if (skips.OfType<Skip>().Where(skip => ScoreColumnIn(skip) is not null).ToArray() is [var first, .. var more])
            throw Refusal(first, more);
        RefuseOtherUnit(skips);
        return Array.ConvertAll(skips, skip => skip?.ToLeftOut());
    }

    private Skip? Classify(RosterRow row)
    {
        if (row.Line < Header.Line) return WithText(row, "it is above the header");
        if (IsHeader(row)) return WithText(row, "it is a second header") with { IsHeader = true };

        string[] cells = [.. row.Raw.Cells.Select(cell => cell.Trim()).Where(cell => cell.Length > 0)];
        string[] ids = row.AllIds();
        bool isMaximumPoints = ids.Length == 0 && row.Line == _columns.Sheet?.SecondRow?.Line;
        if (isMaximumPoints) return WithText(row, "it has the maximum points");
        if (HasTotals(row, cells, ids)) return new Skip(row, "it has totals", Filled: []) { NeedsWarning = ids.Length > 0 };
        if (ids.Length == 0) return WithText(row, "it has no login, e-mail address or number");
        if (IsRemark(row, cells)) return WithText(row, "it is a remark");
        if (IsFooter(row, ids)) return WithText(row, "it is a footer");
        string role = row[RosterField.Role];
        return RosterWords.IsStaff(role) ? new Skip(row, $"the role is {role}", Filled: []) { NeedsWarning = true } : null;
    }

    // A cell says nothing if it means 'none', as a zero does that was filled down, or if it repeats its heading, as a merged cell does.
    private Skip WithText(RosterRow row, string reason)
    {
        var filled = Enumerable.Range(0, row.Raw.Cells.Count).Where(column => row.HasValue(column) && !RepeatsHeading(row, column));
        return new Skip(row, reason, [.. filled.Except(WrittenByPlatform(row))]);
    }

    private bool RepeatsHeading(RosterRow row, int column) =>
        NameText.LettersAndDigits(row.Raw[column]) is var letters && letters == NameText.LettersAndDigits(Header[column])
        && (letters.Length > 0 || row.Raw[column].Trim() == Header[column].Trim());

    // Below its header, Canvas has a row with the maximum points, and above that perhaps rows with the assignments' settings. What stands
    // there in a column that the instructor has added, such as a unit, is not Canvas's. If sorting has moved the maximum points below a
    // student, any row above them may be the instructor's.
    private IEnumerable<int> WrittenByPlatform(RosterRow row)
    {
        if (_columns.Sheet is not { SecondRow.Line: var last } sheet || row.Line < Header.Line || row.Line > last) return [];
        var assignments = sheet.Assignments.Select(assignment => assignment.Index);
        if (row.Line == last) return assignments.Concat(sheet.OwnColumns).Concat(sheet.ReadOnlyColumns);
        return last < _topOfStudents ? assignments : [];
    }

    // The header of a second table may call its ids something else, as in 'Username,Extra hours'. But 'sid' is both a heading and a login,
    // so such a row must also have the heading of extensions or teams.
    private bool IsHeader(RosterRow row) => _columns.IsHeader(row.Raw)
        || (row.AllIds().Any(RosterWords.IsHeadingOfPeople) && RosterColumns.Of(row.Raw, rowBelow: null, _columns.Options) is var other
            && (other.Has(RosterField.ExtraDays) || other.Has(RosterField.Group)));

    // A word such as 'Total' or 'sum' marks a row of totals. But 'sum' could also be a student's login, so the row's ids and name must not
    // contain any other word.
    private static bool HasTotals(RosterRow row, string[] cells, string[] ids) =>
        cells.Any(RosterWords.IsTotal) && ids.Append(row.FullName()).All(text => !text.Any(char.IsLetter) || RosterWords.IsTotal(text));

    // A remark is a row whose only filled cell has several words.
    private bool IsRemark(RosterRow row, string[] cells)
    {
        // An id such as Moodle's 'Participant 70' has several words too, but is not a remark.
        if (cells is not [var only] || !only.Contains(' ') || row[RosterField.Id].Length > 0) return false;
        // If the roster has only one recognized column, a student's row also has only one cell. A remark must then begin with '#'.
        return _columns.Used.Count > 1 || only.StartsWith('#');
    }

    // A footer has a label and a number. The label ends in a colon, as in 'Exported on:', or the number stands in place of an address.
    private static bool IsFooter(RosterRow row, string[] ids) =>
        (ids.Append(row.FullName()).Where(text => text.Any(char.IsLetter)).ToArray() is [var label] && label[^1] is ':' or '：')
        || (ids.All(NameText.IsShortNumber) && ids.SequenceEqual(row.All(RosterField.Email)));

    // Such a row was inserted too high. Or it belongs to the first of two tables, and the second has the more complete header.
    private void RefuseStudentAboveHeader(Skip?[] skips)
    {
        var ids = _rows.Where((_, i) => skips[i] is null).SelectMany(row => row.AllIds()).Where(id => !NameText.IsShortNumber(id))
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        foreach (var (row, _, filled) in skips.OfType<Skip>().Where(skip => skip.Row.Line < Header.Line && skip.Filled.Length > 1))
        {
            if (filled.Select(row.TextIn).FirstOrDefault(ids.Contains) is { } id)
                throw row.CreateError($"this row of {id} is above the header in line {Header.Line}. {OneTable}");
        }
    }

    // A header that follows a student begins a table whose rows would be read by the wrong headings. So it doesn't matter which of its
    // columns differ.
    private void RefuseSecondTable(Skip?[] skips)
    {
        var headers = skips.SkipWhile(skip => skip is not null).Where(skip => skip is { IsHeader: true, Filled: [_, ..] });
        if (headers.FirstOrDefault() is not (var row, _, [.., var column])) return;
        throw row.CreateError(
            $"a second table begins here, with '{row.TextIn(column)}' in the column {_columns.Heading(column)}. {OneTable}");
    }

    // A title or a footer that says 'Extensions are in hours' needn't stand in that column. If a heading's unit is unclear, its plain
    // numbers are refused anyway.
    private void RefuseOtherUnit(Skip?[] skips)
    {
        var refusals =
            from skip in skips.OfType<Skip>()
            let text = string.Join(", ", skip.Filled.Select(skip.Row.WholeTextIn))
            where RosterWords.MayDescribeExtensions(text) && !_columns.Options.Labs.MentionsOnlyOtherWork(text)
            from column in _columns[RosterField.ExtraDays]
            let unit = ExtensionHeading.Read(Header[column]).Unit
            where unit is not null && ExtensionHeading.StatesOtherUnit(text, unit)
            select skip.Row.CreateError(
                $"'{PlainText.Line(text)}' gives the extensions another unit than the heading {_columns.Heading(column)}, under which "
                + $"plain numbers count as {unit.Name}. Put the right unit into the heading, as in 'Extension (hours)'. If the text means "
                + "something else, reword it");
        if (refusals.FirstOrDefault() is { } error) throw error;
    }

    private int? ScoreColumnIn(Skip skip) =>
        skip.Filled.Intersect(_scoreColumns).ToArray() is [var first, ..] && !IsTitle(skip) ? first : null;

    // Unlike the upper row of a header, a title stands apart from the header or begins at the table's left edge. And it doesn't change what
    // a column means, as 'hours' does above 'Extension', or as 'raft' and 'paxos' do above two such columns.
    private bool IsTitle(Skip skip)
    {
        var row = skip.Row;
        if (row.Line > Header.Line) return false;
        return (row.Line < _topOfHeader || skip.Filled[0] <= _columns.Used[0])
            && !skip.Filled[1..].Any(column => NamesColumn(row, column))
            && !skip.Filled.Any(column => ChangesUnit(row, column));
    }

    private bool NamesColumn(RosterRow row, int column) => _scoreColumns.Contains(column)
        && (_columns.Options.Labs.MentionsOnlyOtherWork(row.Raw[column])
            || _scoreColumns.Count(other => _columns.Heading(other) == _columns.Heading(column)) > 1);

    private bool ChangesUnit(RosterRow row, int column) => _columns[RosterField.ExtraDays].Contains(column)
        && ExtensionHeading.Read(row.Raw[column]) is { NamesUnit: true, Unit: var unit }
        && unit != ExtensionHeading.Read(Header[column]).Unit;

    private InputException Refusal(Skip first, Skip[] more)
    {
        int column = ScoreColumnIn(first)!.Value;
        string others = more.Length == 0 ? "" : $" The same holds for {(more.Length == 1 ? "line" : "lines")} "
            + $"{NameList.JoinShortened(more.Select(skip => $"{skip.Row.Line}"), ", ")}.";
        // Deleting a row that gives a unit or a lab would end the refusal, but leave the scores wrong.
        bool mayBeTitle = first.Row.Line < Header.Line
            && !first.Filled.Any(filled => NamesColumn(first.Row, filled) || ChangesUnit(first.Row, filled));
        string asTitle = mayBeTitle ? ". If it is only a title, just delete it" : "";
        return new InputException(
            $"{_path}, line {first.Row.Line}: '{PlainText.Line(first.Row.WholeTextIn(column))}' in the column {_columns.Heading(column)} "
            + $"belongs to no student.{others} If the text describes the column, put it into the heading, as in 'Extension (hours)' or "
            + "'Extension (LAB)', because the header must be one row. If it is about students, put it into each of their rows, which need "
            + $"an id. Then delete the line{asTitle}");
    }

    /// <summary>A row that is not a student.</summary>
    /// <param name="Filled">The columns whose text must be refused or quoted, from left to right.</param>
    private sealed record Skip(RosterRow Row, string Reason, int[] Filled)
    {
        public bool IsHeader { get; init; }

        /// <summary>Whether the row may be a person's, so that the instructor is told of it, although it is not quoted.</summary>
        public bool NeedsWarning { get; init; }

        public LeftOut ToLeftOut() => new(Row.Place, Reason)
        {
            IsRoutine = Filled.Length == 0 && !NeedsWarning,
            Cells = Array.ConvertAll(Filled, Row.WholeTextIn),
        };
    }
}
