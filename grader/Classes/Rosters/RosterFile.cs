using System.Text;
using Labs.Grader.Files;
using Labs.Reporting;
using Labs.Testing;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Reads a roster from a table, such as a registrar's list or a platform's gradebook.</summary>
internal static class RosterFile
{
    private const int SheetsMax = 10;

    /// <summary>Reads a table with a header, and a row for each student.</summary>
    /// <exception cref="InputException">The file is not such a table, its ids are damaged, or two rows contradict each other.</exception>
    public static Roster Read(UserPath file, RosterOptions? options = null)
    {
        options ??= new RosterOptions();
        string path = file.Shown;
        var table = Table.Read(file, options.Encoding, options.Sheet);
        // A workbook may begin with a cover sheet. If several later sheets may be the roster, the instructor must choose.
        if (options.Sheet is null && table.OtherSheets.Count is > 0 and <= SheetsMax && !HasIds(table))
            table = table.OtherSheets.Select(sheet => Table.Read(file, sheet: sheet)).Where(HasIds).ToArray() is [var only] ? only : table;
        TableRow[] filled = [.. table.Rows.Where(row => !row.IsBlank)];
        var platform = GradeSheet.Of(table);
        bool isOfPlatform = platform is not null && (platform.IsCertain || (options.TakesScores && platform.Assignments.Count > 0));
        var columns = RosterColumns.Find(path, filled, options, isOfPlatform ? platform : null);
        RosterRow[] all = [.. filled.Where(row => row != columns.Header).Select(row => new RosterRow(path, row, columns))];
        CheckIds(path, all.Where(row => row.Line > columns.Header.Line));
        var reasons = all.Select(row => row.WhyNot()).ToList();
        RosterRow[] rows = [.. all.Where((_, i) => reasons[i] is null)];
        if (rows.Length == 0) throw new InputException($"{path} has no students below its header in line {columns.Header.Line}");
        var times = rows.SelectMany(row => (string[])[row[RosterField.Submitted], row[RosterField.ExtraDays]]);
        var order = Moment.OrderOf(times, options.Deadline);
        int[] sparse = SparseColumns(columns, rows);
        int doubtful = rows.SelectMany(row => row.PossibleExtensions(sparse)).Distinct().Count();
        var students = rows.Zip(LoginsOf(rows), (row, login) => (row.Line, Member: row.Read(login, order, sparse, doubtful)))
            .GroupBy(one => one.Member.Login, StringComparer.OrdinalIgnoreCase)
            .ToList();
        var merged = students.Select(same => (same.First().Line, Member: Merge(path, [.. same]))).ToList();
        CheckNumbers(path, merged);
        return new Roster([.. merged.Select(one => one.Member)])
        {
            Columns = columns,
            ListsAllGroups = columns[RosterField.Group] is [var group, ..] && Names.Letters(columns.Header[group]) is "groups" or "gruppen",
            LeftOut =
            [
                .. reasons.OfType<LeftOut>(),
                .. students.SelectMany(same => same.Skip(1), (same, one) => new LeftOut(one.Member.Place, $"it is combined with line {same.First().Line}") { IsRoutine = true }),
            ],
            Facts = [$"{PlainText.Line(path)} ({table.Form}) has {Count(merged.Count(one => !one.Member.IsTest), "student")}. {columns.Describe()}"],
            Notes =
            [
                .. NameList.Note(
                    "These roles are unknown, so their rows count as students",
                    rows.Select(row => row[RosterField.Role]).Where(role => !RosterWords.IsStudent(role)).Distinct()),
                .. NotesOnUnread(PlainText.Line(path), columns, rows),
            ],
        };

        bool HasIds(Table sheet) => sheet.Rows.Take(NamedColumns.TitleRowsMax).Any(row => RosterColumns.HasIds(row, options));
    }

    private static IEnumerable<string> NotesOnUnread(string path, RosterColumns columns, RosterRow[] rows)
    {
        var labs = columns.Options.Labs;
        var extensions = columns.Extensions.SwitchedOff.Where(column => rows.Any(row => row.HasValue(column)));
        var excuses =
            from column in columns.Sheet?.Assignments ?? []
            where columns.Assignment is null && labs.NamesOwn(column.Name) && !labs.NamesOtherParts(column.Name)
            where rows.Any(row => row.IsExcusedIn(column.Index))
            select column.Index;
        string ofOtherWork = $"These columns of {path} may be for other work, so they excuse no student from {labs.Title}";
        string switchedOff = $"The extensions in these columns of {path} don't count, because of --roster-column";
        return
        [
            .. NameList.Note(switchedOff, extensions.Select(columns.Heading)),
            .. NameList.Note(ofOtherWork, excuses.Select(columns.Heading))
                .Select(note => $"{note} If one should, pass the file as --grade-file, and name it with --grade-column."),
        ];
    }

    // Only a few students have an extension. A gradebook's other columns have points.
    private static int[] SparseColumns(RosterColumns columns, RosterRow[] rows) =>
        columns.Sheet is not null || columns.Has(RosterField.ExtraDays)
            ? []
            : [.. columns.Spare(RosterField.ExtraDays).Where(column => rows.Count(row => row.HasValue(column)) * 2 <= rows.Length)];

    private static void CheckIds(string path, IEnumerable<RosterRow> rows)
    {
        if (rows.Where(row => row.DamagedId is not null).ToArray() is not [var first, ..] damaged) return;
        throw new InputException(
            $"{path}, {(damaged.Length == 1 ? "line" : "lines")} {NameList.Of(damaged.Select(row => $"{row.Line}"), ", ")}: a spreadsheet has damaged ids, "
            + $"such as '{first.DamagedId}'; export the file again, and don't save it in a spreadsheet unless the column is formatted as text");
    }

    // A login that comes from an address is the whole address if two students would have the same.
    private static IEnumerable<string> LoginsOf(RosterRow[] rows)
    {
        var shared = rows.Select(row =>
            (Login: row.Login(), Owner: row[RosterField.Login].Length > 0 ? "" : row[RosterField.Email].ToLowerInvariant()))
            .Distinct()
            .CountBy(one => one.Login, StringComparer.OrdinalIgnoreCase)
            .Where(login => login.Value > 1)
            .Select(login => login.Key)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        return rows.Select(row =>
            row[RosterField.Login].Length == 0 && row[RosterField.Email].Length > 0 && shared.Contains(row.Login())
                ? row[RosterField.Email]
                : row.Login());
    }

    // A student may have a row for each section, and an instructor may append one with an extension.
    private static RosterStudent Merge(string path, (int Line, RosterStudent Member)[] rows)
    {
        var first = rows[0].Member;
        if (rows.Length == 1) return first;
        foreach (var kind in (IdKind[])[IdKind.Canvas, IdKind.Moodle, IdKind.Number])
            Only($"{new PersonId(kind, "").KindInWords}s", member => member.Person.IdOf(kind) ?? "");
        return first with
        {
            Name = Only("names", member => member.Person.Name).Name,
            Email = Only("e-mail addresses", member => member.Email).Email,
            Group = Only("groups", member => member.Group).Group,
            Extensions = Only("extensions", member => string.Join(" and ", member.Extensions)).Extensions,
            HandedInAt = Only("times", member => $"{member.HandedInAt}").HandedInAt,
            Section = string.Join(", ", rows.Select(row => row.Member.Section).Except([""])),
            OtherRows = [.. rows.Skip(1).Select(row => row.Member)],
            Numbers = [.. rows.SelectMany(row => row.Member.Numbers).Distinct()],
            Person = rows.Select(row => row.Member.Person).Aggregate((one, other) => one.With(other)),
        };

        RosterStudent Only(string what, Func<RosterStudent, string> cell) =>
            rows.Where(row => cell(row.Member).Length > 0).DistinctBy(row => cell(row.Member), StringComparer.OrdinalIgnoreCase)
                .ToArray() switch
            {
                [] => first,
                [var only] => only.Member,
                [var one, var other, ..] => throw new InputException(
                    $"{path}, lines {one.Line} and {other.Line}: {first.Login} has different {what}, '{cell(one.Member)}' and '{cell(other.Member)}'; keep one line"),
            };
    }

    private static void CheckNumbers(string path, List<(int Line, RosterStudent Member)> students)
    {
        // A zero or a word may stand for a missing number.
        var owners = from one in students
                     from id in one.Member.Person.Ids
                     where id.Kind <= IdKind.Number && id.Value.AsSpan().ContainsAnyInRange('1', '9')
                     select (one.Line, one.Member.Login, Id: id);
        if (owners.GroupBy(one => one.Id).FirstOrDefault(same => same.Count() > 1)?.ToArray() is [var first, var second, ..])
        {
            throw new InputException(
                $"{path}, lines {first.Line} and {second.Line}: {first.Login} and {second.Login} have the same {first.Id.KindInWords}, '{first.Id.Value}'; correct one");
        }
    }
}

/// <summary>The instructor's options for a roster's file.</summary>
internal sealed record RosterOptions
{
    /// <summary>The headings of columns that replace the usual ones. An empty heading switches a field off.</summary>
    public IReadOnlyDictionary<RosterField, string> Columns { get; init; } = new Dictionary<RosterField, string>();

    /// <summary>The encoding of a text that is not Unicode; null to guess it.</summary>
    public Encoding? Encoding { get; init; }

    /// <summary>The name of a workbook's sheet; null for the first.</summary>
    public string? Sheet { get; init; }

    /// <summary>The deadline, which settles the order of day and month; null if there is none.</summary>
    public Moment? Deadline { get; init; }

    /// <summary>The labs, each of which may have its own columns.</summary>
    public LabNames Labs { get; init; } = new("", []);

    /// <summary>Whether the file gets the lab's scores, so that its only assignment is the lab's under any name.</summary>
    public bool TakesScores { get; init; }

    /// <summary>The name or number of the lab's assignment; null to look for the lab's name.</summary>
    public string? GradeColumn { get; init; }

    /// <summary>Whether the file is a grade file beside a roster, so that the headings in the options are not for it.</summary>
    public bool IsBesideRoster { get; init; }

    /// <summary>Whether the file is a roster beside a grade file that may have extensions of its own.</summary>
    public bool IsBesideExtensions { get; init; }

    /// <summary>Writes the option that names a column. It repeats the other columns, because a new value replaces all old ones.</summary>
    public string ArgumentsWith(RosterField field, string heading)
    {
        var columns = Columns.Where(column => column.Key != field).Append(KeyValuePair.Create(field, heading));
        var values = columns.Select(column => ShellWord.Quote($"{RosterColumns.NameOf(column.Key)}={column.Value}"));
        return string.Join(' ', values.Select(value => $"--roster-column {value}"));
    }

    /// <summary>Parses assignments such as <c>login=Account</c>.</summary>
    /// <exception cref="InputException">One has another form, or names an unknown field.</exception>
    public static IReadOnlyDictionary<RosterField, string> ColumnsOf(IEnumerable<string> assignments)
    {
        var fields = Enum.GetValues<RosterField>().ToDictionary(field => Names.Letters($"{field}"));
        var columns = new Dictionary<RosterField, string>();
        foreach (string assignment in assignments)
        {
            if (assignment.Split('=', 2) is not [var name, var heading])
                throw new InputException($"--roster-column {assignment} needs a field and a heading, as in --roster-column login={assignment}");
            if (!fields.TryGetValue(Names.Letters(name), out var field))
                throw new InputException($"a roster has no field '{name}'; {Nearest.Hint(name, fields.Values.Select(RosterColumns.NameOf))}");
            columns[field] = heading.Trim();
        }

        return columns;
    }
}
