using Labs.Grader.Files;
using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Reads a course's students from a text table or a workbook, such as a registrar's list or a learning platform's
/// gradebook.</summary>
/// <remarks>
/// <para>These files have no fixed layout: they may contain titles, totals, staff, and several rows for one student. So this class finds
/// the header, leaves out the rows that are not students, reads the rest, and combines rows with the same login. The login is a student's
/// key in the roster, so a row without a login gets another of its ids as a substitute.</para>
/// <para>A misread roster could give points to the wrong student. Damaged or contradictory ids are therefore errors, and the result records
/// which columns were used and why each row was left out, for the instructor to check.</para>
/// </remarks>
internal static class RosterFile
{
    /// <summary>Reads a table with a header, and a row for each student.</summary>
    /// <exception cref="InputException">The file is not such a table, its ids are damaged, or two rows contradict each other.</exception>
    public static Roster Read(UserPath file, RosterOptions? options = null)
    {
        options ??= new RosterOptions();
        string path = file.Shown;
        var table = ReadTable(file, options);
        TableRow[] nonBlankRows = [.. table.Rows.Where(row => !row.IsBlank)];
        // This also decides which column holds which field, and throws if no column identifies the students.
        var columns = RosterHeader.Find(path, nonBlankRows, options, GradeSheetOf(table, options));

        table.RequireValues(nonBlankRows.Where(row => row.Line > columns.Header.Line), [.. columns.Read]);
        RosterRow[] allRows = [.. nonBlankRows.Where(row => row != columns.Header).Select(row => new RosterRow(path, row, columns))];
        // Check the ids before any rows are left out, because a row with a damaged id may not look like a student's.
        CheckForDamagedIds(path, allRows.Where(row => row.Line > columns.Header.Line));
        var leftOutReasons = new SkippedRows(path, table, columns, allRows).Judge();
        RosterRow[] rows = [.. allRows.Where((_, i) => leftOutReasons[i] is null)];
        if (rows.Length == 0) throw new InputException($"{path} has no students below its header in line {columns.Header.Line}");

        var linesByStudent = ReadLinesByStudent(columns, rows);
        var students = linesByStudent.ConvertAll(lines => Combine(path, lines));
        CheckNumbersAreUnique(path, students);

        // Canvas's 'Test Student' stays on the roster, but is not counted.
        string count = Count(students.Count(line => !line.Student.IsTest), "student");
        var roster = new Roster([.. students.Select(line => line.Student)])
        {
            Sources = [new(file, columns, table.Sheet, table.OtherSheets)],
            LeftOut = [.. leftOutReasons.OfType<LeftOut>(), .. linesByStudent.SelectMany(LeftOutAsCombined)],
            // Facts tell the instructor how the file was read, such as its encoding (table.Form). Notes say what to check.
            Facts = [$"{PlainText.Line(path)} ({table.Form}) has {count}. {columns.Describe()}"],
            Notes = [.. NoteOnUnknownRoles(rows)],
        };
        TeamRows.RefuseIn(roster, columns, rows);
        return roster;
    }

    // Unless the instructor has chosen a sheet, reads the first sheet that has a roster's header and is not ignored, because a workbook may
    // begin with a cover sheet. If no sheet qualifies, the first is returned.
    private static Table ReadTable(UserPath file, RosterOptions options)
    {
        var first = Table.Read(file, options.Sheet);
        if (options.Sheet is not null || first.OtherSheets.Count == 0 || IsRoster(first.Sheet!, first.Rows)) return first;
        var later = first.OtherSheets.FirstOrDefault(other => !other.IsHidden && IsRoster(other.Name, other.Rows ?? []));
        return later is null ? first : Table.Read(file, later.Name);

        bool IsRoster(string sheet, IReadOnlyList<TableRow> rows) => !options.IgnoresSheet(sheet) && RosterHeader.IsIn(rows, options);
    }

    // Recognizes the table of grades that a learning platform such as Canvas exports; returns null for an ordinary table. An instructor's
    // own roster may share some headings with such an export. So an uncertain match counts only if the lab's scores will be entered into
    // this file (TakesScores), and the file has a column for scores.
    private static GradeSheet? GradeSheetOf(Table table, RosterOptions options)
    {
        if (GradeSheet.Recognize(table) is not { } sheet) return null;
        return sheet.IsCertain || (options.TakesScores && sheet.Assignments.Count > 0) ? sheet : null;
    }

    // Spreadsheet programs round long numbers, as in 1.23E+08, or replace cells with errors such as #REF!. Such ids can't be recovered.
    private static void CheckForDamagedIds(string path, IEnumerable<RosterRow> rows)
    {
        if (rows.Where(row => row.DamagedId is not null).ToArray() is not [var first, ..] damaged) return;
        throw new InputException(
            $"{path}, {(damaged.Length == 1 ? "line" : "lines")} {NameList.JoinShortened(damaged.Select(row => $"{row.Line}"), ", ")}: a spreadsheet has damaged ids, "
            + $"such as '{first.DamagedId}'; export the file again, and don't save it in a spreadsheet unless the column is formatted as text");
    }

    // Parses the rows, and groups them by login.
    private static List<StudentLine[]> ReadLinesByStudent(RosterColumns columns, RosterRow[] rows)
    {
        var reader = new StudentReader(columns, rows);
        var lines = rows.Zip(LoginsOf(rows), (row, login) => new StudentLine(row.Line, reader.Read(row, login)));
        return [.. lines.GroupBy(line => line.Student.Login, StringComparer.OrdinalIgnoreCase).Select(ofStudent => ofStudent.ToArray())];
    }

    // Returns the login of each row, in order. If the login cell is empty, row.Login() falls back to the e-mail address up to the '@'. That
    // could combine two people: ana@a.edu would share 'ana' with ana@b.edu, or with a row whose login cell says 'ana'. In such a case, the
    // row without a login gets its whole address instead.
    private static IEnumerable<string> LoginsOf(RosterRow[] rows)
    {
        // An owner is a distinct pair of login and lowercase address. The login keeps its case, so Ana@a.edu and ana@a.edu are two owners.
        var ownersByLogin = rows.Select(row => (Login: row.Login(), Address: AddressInPlaceOfLogin(row)?.ToLowerInvariant()))
            .Distinct().ToLookup(owner => owner.Login, StringComparer.OrdinalIgnoreCase);
        return rows.Select(row => AddressInPlaceOfLogin(row) is { } address && IsShared(row.Login()) ? address : row.Login());

        bool IsShared(string login) => ownersByLogin[login].Count() > 1;
    }

    private static string? AddressInPlaceOfLogin(RosterRow row) =>
        row[RosterField.Login].Length == 0 && row[RosterField.Email].Length > 0 ? row[RosterField.Email] : null;

    // Combines the rows that share a login. A student may have a row for each section, or the instructor may have appended a row with an
    // extension. The rows may fill each other's empty cells, but must not contradict each other. Sections may differ, and are all kept.
    private static StudentLine Combine(string path, StudentLine[] lines)
    {
        if (lines is [var single]) return single;

        RosterStudent[] rows = [.. lines.Select(line => line.Student)];
        // The empty PersonId only supplies the kind's name for the message, such as 'student number'.
        foreach (var kind in (IdKind[])[IdKind.Canvas, IdKind.Moodle, IdKind.Number])
            CheckAgreement($"{new PersonId(kind, "").KindInWords}s", row => row.Person.IdOf(kind) ?? "");
        // A property that is not listed here keeps the first row's value. The later rows' values remain available through OtherRows.
        var combined = rows[0] with
        {
            Name = FirstFilledIfAllAgree("names", row => row.Person.Name).Name,
            Email = FirstFilledIfAllAgree("e-mail addresses", row => row.Email).Email,
            Group = FirstFilledIfAllAgree("groups", row => row.Group).Group,
            Section = string.Join(", ", rows.Select(row => row.Section).Except([""])),
            OtherRows = rows[1..],
            Numbers = [.. rows.SelectMany(row => row.Numbers).Distinct()],
            Person = rows.Select(row => row.Person).Aggregate((known, next) => known.MergeWith(next)),
        };
        CheckAgreement("extensions", row => string.Join(" and ", row.Extensions));
        CheckAgreement("times", row => $"{row.HandedInAt}");
        return lines[0] with { Student = combined };

        RosterStudent FirstFilledIfAllAgree(string what, Func<RosterStudent, string> cell)
        {
            CheckAgreement(what, cell);
            return rows.FirstOrDefault(row => cell(row).Length > 0, rows[0]);
        }

        void CheckAgreement(string what, Func<RosterStudent, string> cell)
        {
            var filled = lines.Where(line => cell(line.Student).Length > 0);
            var different = filled.DistinctBy(line => cell(line.Student), StringComparer.OrdinalIgnoreCase);
            if (different.ToArray() is not [var first, var second, ..]) return;
            throw new InputException(
                $"{path}, lines {first.Line} and {second.Line}: {rows[0].Login} has different {what}, '{cell(first.Student)}' and '{cell(second.Student)}'; keep one line");
        }
    }

    // Records what became of a student's later rows. IsRoutine means that the instructor needs no warning.
    private static IEnumerable<LeftOut> LeftOutAsCombined(StudentLine[] lines) =>
        lines.Skip(1).Select(line => new LeftOut(line.Student.Place, $"it is combined with line {lines[0].Line}") { IsRoutine = true });

    private static void CheckNumbersAreUnique(string path, List<StudentLine> students)
    {
        // Many rows may have a zero or a word in place of a missing number, so only values with a digit from 1 to 9 are compared.
        var owners = from line in students
                     from id in line.Student.Person.Ids
                     where id.Kind is IdKind.Canvas or IdKind.Moodle or IdKind.Brightspace or IdKind.Number
                     where id.Value.AsSpan().ContainsAnyInRange('1', '9')
                     select (line.Line, line.Student.Login, Id: id);
        if (owners.GroupBy(owner => owner.Id).FirstOrDefault(ofId => ofId.Count() > 1)?.ToArray() is [var first, var second, ..])
        {
            throw new InputException(
                $"{path}, lines {first.Line} and {second.Line}: {first.Login} and {second.Login} have the same {first.Id.KindInWords}, '{first.Id.Value}'; correct one");
        }
    }

    // Rows of staff have already been left out, so any remaining role that is not a student's is unknown.
    private static IEnumerable<string> NoteOnUnknownRoles(RosterRow[] rows) => NameList.SentenceIfAny(
        "These roles are unknown, so their rows count as students",
        rows.Select(row => row[RosterField.Role]).Where(role => !RosterWords.IsStudent(role)).Distinct());

    /// <summary>A student, with the number of the line that the student was read from.</summary>
    private sealed record StudentLine(int Line, RosterStudent Student);
}
