using Labs.Grader.Files;
using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Reads a roster from a table, such as a registrar's list or a platform's gradebook.</summary>
/// <remarks>It finds the header, leaves out the rows that are no student's, reads the others, and combines those with the same
/// login.</remarks>
internal static class RosterFile
{
    /// <summary>Reads a table with a header, and a row for each student.</summary>
    /// <exception cref="InputException">The file is not such a table, its ids are damaged, or two rows contradict each other.</exception>
    public static Roster Read(UserPath file, RosterOptions? options = null)
    {
        options ??= new RosterOptions();
        string path = file.Shown;
        var table = ReadTable(file, options);
        TableRow[] filled = [.. table.Rows.Where(row => !row.IsBlank)];
        var columns = RosterHeader.Find(path, filled, options, GradeSheetOf(table, options));

        RosterRow[] allRows = [.. filled.Where(row => row != columns.Header).Select(row => new RosterRow(path, row, columns))];
        CheckForDamagedIds(path, allRows.Where(row => row.Line > columns.Header.Line));
        var reasons = allRows.Select(row => row.WhyLeftOut()).ToList();
        RosterRow[] rows = [.. allRows.Where((_, i) => reasons[i] is null)];
        if (rows.Length == 0) throw new InputException($"{path} has no students below its header in line {columns.Header.Line}");

        var linesByStudent = ReadLinesByStudent(columns, rows);
        var students = linesByStudent.ConvertAll(lines => Combine(path, lines));
        CheckForSharedNumbers(path, students);

        string[] unreadSheets = [.. table.OtherSheets.Where(name => options.Sheet is null && !IsIgnored(name, options))];
        string count = Count(students.Count(line => !line.Student.IsTest), "student");
        return new Roster([.. students.Select(line => line.Student)])
        {
            Sources = [new(file, columns, table.Sheet, unreadSheets)],
            LeftOut = [.. reasons.OfType<LeftOut>(), .. linesByStudent.SelectMany(LeftOutAsCombined)],
            Facts = [$"{PlainText.Line(path)} ({table.Form}) has {count}. {columns.Describe()}"],
            Notes = [.. NoteOnUnknownRoles(rows)],
        };
    }

    // A workbook may begin with a cover sheet, so the first sheet with a roster's header is read. The others are listed as unread.
    private static Table ReadTable(UserPath file, RosterOptions options)
    {
        var first = Table.Read(file, options.Sheet);
        if (options.Sheet is not null || first.OtherSheets.Count == 0) return first;
        var sheets = first.OtherSheets.Select(name => Table.Read(file, name)).Prepend(first);
        return sheets.FirstOrDefault(sheet => !IsIgnored(sheet.Sheet!, options) && RosterHeader.IsIn(sheet, options), first);
    }

    private static bool IsIgnored(string sheet, RosterOptions options) => options.Ignores(RosterOptions.HeadingOfSheet(sheet));

    // An ordinary roster may have some of a platform's headings. In doubt, the table is the platform's only if it is to take the scores.
    private static GradeSheet? GradeSheetOf(Table table, RosterOptions options)
    {
        if (GradeSheet.Of(table) is not { } sheet) return null;
        return sheet.IsCertain || (options.TakesScores && sheet.Assignments.Count > 0) ? sheet : null;
    }

    private static void CheckForDamagedIds(string path, IEnumerable<RosterRow> rows)
    {
        if (rows.Where(row => row.DamagedId is not null).ToArray() is not [var first, ..] damaged) return;
        throw new InputException(
            $"{path}, {(damaged.Length == 1 ? "line" : "lines")} {NameList.Of(damaged.Select(row => $"{row.Line}"), ", ")}: a spreadsheet has damaged ids, "
            + $"such as '{first.DamagedId}'; export the file again, and don't save it in a spreadsheet unless the column is formatted as text");
    }

    private static List<StudentLine[]> ReadLinesByStudent(RosterColumns columns, RosterRow[] rows)
    {
        var reader = new StudentReader(columns, rows);
        var lines = rows.Zip(LoginsOf(rows), (row, login) => new StudentLine(row.Line, reader.Read(row, login)));
        return [.. lines.GroupBy(line => line.Student.Login, StringComparer.OrdinalIgnoreCase).Select(ofStudent => ofStudent.ToArray())];
    }

    // Without a login, ana@a.edu is called 'ana'. But if another row is ana@b.edu or Ana@a.edu, or has the login 'ana', she gets her whole
    // address.
    private static IEnumerable<string> LoginsOf(RosterRow[] rows)
    {
        var ownersByLogin = rows.Select(row => (Login: row.Login(), Address: AddressInPlaceOfLogin(row)?.ToLowerInvariant()))
            .Distinct().ToLookup(owner => owner.Login, StringComparer.OrdinalIgnoreCase);
        return rows.Select(row => AddressInPlaceOfLogin(row) is { } address && IsShared(row.Login()) ? address : row.Login());

        bool IsShared(string login) => ownersByLogin[login].Count() > 1;
    }

    private static string? AddressInPlaceOfLogin(RosterRow row) =>
        row[RosterField.Login].Length == 0 && row[RosterField.Email].Length > 0 ? row[RosterField.Email] : null;

    // A student may have a row for each section, and an instructor may append one with an extension. Such rows must not contradict each
    // other.
    private static StudentLine Combine(string path, StudentLine[] lines)
    {
        if (lines is [var single]) return single;

        RosterStudent[] rows = [.. lines.Select(line => line.Student)];
        foreach (var kind in (IdKind[])[IdKind.Canvas, IdKind.Moodle, IdKind.Number])
            CheckAgreement($"{new PersonId(kind, "").KindInWords}s", row => row.Person.IdOf(kind) ?? "");
        var combined = rows[0] with
        {
            Name = RowWithAgreed("names", row => row.Person.Name).Name,
            Email = RowWithAgreed("e-mail addresses", row => row.Email).Email,
            Group = RowWithAgreed("groups", row => row.Group).Group,
            Extensions = RowWithAgreed("extensions", row => string.Join(" and ", row.Extensions)).Extensions,
            HandedInAt = RowWithAgreed("times", row => $"{row.HandedInAt}").HandedInAt,
            Section = string.Join(", ", rows.Select(row => row.Section).Except([""])),
            OtherRows = rows[1..],
            Numbers = [.. rows.SelectMany(row => row.Numbers).Distinct()],
            Person = rows.Select(row => row.Person).Aggregate((known, next) => known.With(next)),
        };
        return lines[0] with { Student = combined };

        RosterStudent RowWithAgreed(string what, Func<RosterStudent, string> cell)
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

    private static IEnumerable<LeftOut> LeftOutAsCombined(StudentLine[] lines) =>
        lines.Skip(1).Select(line => new LeftOut(line.Student.Place, $"it is combined with line {lines[0].Line}") { IsRoutine = true });

    private static void CheckForSharedNumbers(string path, List<StudentLine> students)
    {
        // A zero or a word may stand for a missing number.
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

    private static IEnumerable<string> NoteOnUnknownRoles(RosterRow[] rows) => NameList.Note(
        "These roles are unknown, so their rows count as students",
        rows.Select(row => row[RosterField.Role]).Where(role => !RosterWords.IsStudent(role)).Distinct());

    /// <summary>A student, with the number of the line that the student was read from.</summary>
    private sealed record StudentLine(int Line, RosterStudent Student);
}
