using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>A row of a roster, below its header.</summary>
internal sealed partial class RosterRow(string path, TableRow row, RosterColumns columns)
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture;
    private const string InEnglish = "export the file in English";

    private readonly string[]?[] _cells = new string[(int)RosterField.Submitted + 1][];

    /// <summary>The line in the file.</summary>
    public int Line => row.Line;

    /// <summary>The file's name and the line.</summary>
    public string Place => $"{Path.GetFileName(path)}, line {Line}";

    /// <summary>The first id that a spreadsheet has rounded or replaced by an error; null if there is none.</summary>
    public string? DamagedId => RosterColumns.Ids.SelectMany(id => columns[id]).Select(column => Exact(row[column].Trim()))
        .FirstOrDefault(Damaged().IsMatch);

    /// <summary>The first cell of a field that is not empty.</summary>
    public string this[RosterField field] => All(field) is [var first, ..] ? first : "";

    /// <summary>Whether the cell in a column has something else than a form of 'none'.</summary>
    public bool HasValue(int column) => !RosterWords.IsNone(Written(column));

    /// <summary>Whether the cell in an assignment's column excuses the student.</summary>
    public bool IsExcusedIn(int column) => GradeSheet.IsExcused(row[column]);

    /// <summary>Lists the unknown columns in which this row may have an extension.</summary>
    /// <param name="sparse">The columns that most rows leave empty.</param>
    public IEnumerable<int> PossibleExtensions(int[] sparse) =>
        from column in columns.Spare(RosterField.ExtraDays).Except(columns.Sheet?.StatusColumns ?? [])
        where HasValue(column)
        let isLoneNumber = sparse.Contains(column) && Extension.Resembles(row[column])
        where isLoneNumber || RosterWords.SuggestsExtension(columns.Header[column], row[column])
        select column;

    /// <summary>Says why the row is not a student's; null if it is.</summary>
    public LeftOut? WhyNot()
    {
        string[] cells = [.. row.Cells.Select(cell => cell.Trim()).Where(cell => cell.Length > 0)];
        string[] ids = [.. RosterColumns.Ids.SelectMany(All)];
        if (Line < columns.Header.Line) return new LeftOut(Place, "it is above the header") { IsRoutine = true };
        if (columns.IsHeader(row)) return new LeftOut(Place, "it repeats the header") { IsRoutine = true };
        // 'sum' may be a login, but then the row has a name or an address, too.
        if (cells.Any(RosterWords.IsTotal) && ids.Append(FullName()).All(IsOfTotals))
            return new LeftOut(Place, "it has totals") { IsRoutine = ids.Length == 0 };
        if (ids.Length == 0) return new LeftOut(Place, "it has no login, e-mail address or number") { IsRoutine = FullName().Length == 0 };
        bool isSentence = cells is [var only] && only.Contains(' ') && (columns.Used.Count > 1 || only.StartsWith('#'));
        if (isSentence && this[RosterField.Id].Length == 0)
            return new LeftOut(Place, "it is a remark");
        return RosterWords.IsStaff(this[RosterField.Role]) ? new LeftOut(Place, $"the role is {this[RosterField.Role]}") : null;
    }

    /// <summary>Reads the student.</summary>
    /// <param name="login">The login, which no other student has.</param>
    /// <param name="order">The order of day and month in the file's dates.</param>
    /// <param name="sparse">The unknown columns that are empty in most rows, and so may have extensions.</param>
    /// <param name="doubtfulColumns">The number of unknown columns in which any row may have an extension.</param>
    /// <exception cref="InputException">A cell is wrong or ambiguous.</exception>
    public RosterStudent Read(string login, DateOrder order, int[] sparse, int doubtfulColumns)
    {
        CheckShape();
        string name = FullName();
        // Many students have no name on GitHub, and the instructor's identifier for them is often a name.
        string shown = name.Length > 0 ? name : Array.Find(All(RosterField.Id), id => id.Any(char.IsLetter)) ?? login;
        var time = Time(login, order);
        bool isTest = columns.Sheet is CanvasSheet && Names.Letters(name) is "studenttest" or "teststudent";
        List<UnreadCell<Extension>> unread = [];
        int? column = ExtensionColumn();
        var own = column is null ? null : OwnExtension(column.Value, login, order, unread);
        int[] otherLabs = column is null || own is null ? [] : columns.OtherLabsIn(row, column.Value);
        return new RosterStudent(login, shown, this[RosterField.Email], this[RosterField.Section], Group())
        {
            Numbers = [.. All(RosterField.Number), .. All(RosterField.Id)],
            Extensions = [.. GrantedExtensions().Append(otherLabs is [] ? own : null).OfType<Extension>()],
            UnreadExtensions = [.. unread, .. UnreadExtensions(sparse, doubtfulColumns, otherLabs)],
            HandedInAt = time,
            UnreadTimes = time is null ? [.. UnreadTimes()] : [],
            // In any language, a remark in Moodle's status with a number but no year says how late the work is.
            LateMark = Statuses().Any() && time is not null
                ? Statuses(skipped: 1).FirstOrDefault(part => !HasYear(part) && part.Any(char.IsAsciiDigit), "")
                : null,
            IsUnsent = Statuses().Any(RosterWords.IsUnsent),
            IsExcused = columns.Assignment is { } score && IsExcusedIn(score),
            IsTest = isTest,
            IsEnrolled = !isTest,
            Place = Place,
            Person = new Person(name.Length > 0 || (shown.Contains(' ') && !shown.Any(char.IsDigit)) ? shown : "", IdsOf()),
        };
    }

    /// <summary>Lists the remarks in a column of Moodle's status that name an extension, or say how late the submission is.</summary>
    /// <remarks>Other remarks change by themselves, such as "Graded", or the time for which missing work has been overdue.</remarks>
    public IEnumerable<string> LastingRemarksIn(int column)
    {
        bool isHandedIn = this[RosterField.Submitted].Length > 0 && !Statuses().Any(RosterWords.IsUnsent);
        return row[column].Split(" - ").Select(Text).Where(part => HasYear(part) || (isHandedIn && part.Any(char.IsAsciiDigit)));
    }

    /// <summary>Returns the name and the ids.</summary>
    public Person Person() => new(FullName(), IdsOf());

    /// <summary>Returns the login, or else the e-mail address up to the '@', or else a number.</summary>
    public string Login() => All(RosterField.Login).Concat(All(RosterField.Email).Select(email => email.Split('@')[0]))
        .Concat(All(RosterField.Number)).Concat(All(RosterField.Id)).First();

    private static bool HasYear(string text) => Year().IsMatch(text);

    // The only date in Moodle's status is the end of an extension. The words before it differ by language. A date without any words is
    // in another column, which was taken for the status.
    private static Moment? DateIn(string part) => Moment.TryParse(part) is not null ? null : Enumerable.Range(1, Math.Min(part.Length, 100))
        .Where(start => part[start - 1] is ' ' or ':' or '：')
        .Select(start => Moment.TryParse(part[start..]))
        .FirstOrDefault(date => date is not null);

    private IEnumerable<string> Statuses(int skipped = 0) => (columns.Sheet?.StatusColumns ?? [])
        .SelectMany(column => row[column].Split(" - ").Skip(skipped)).Select(part => Text(part.Trim(' ', '-')));

    // A cell may list all groups of the student, as in 'Tuesday lab, Team 1'.
    private string Group() => this[RosterField.Group] switch
    {
        var cell when cell.Length == 0 || RosterWords.IsNoGroup(cell) => "",
        var cell => cell.Split(", ") is [_, _, ..] all && Array.FindAll(all, one => !RosterWords.IsNoTeam(one)) is [var team] ? team : cell,
    };

    private IEnumerable<UnreadCell<Moment>> UnreadTimes()
    {
        if (TimeColumn() is { } filled)
            return [new(null, $"{Describe(filled)}, which can't be read", InEnglish)];
        if (columns.Sheet is MoodleSheet && columns.Has(RosterField.Submitted))
            return [new(null, $"{Place} may be older than the submission", "export the worksheet again")];
        // A gradebook's other columns have the times of other things.
        return from column in columns.Sheet is null && !columns.Has(RosterField.Submitted) ? columns.Spare(RosterField.Submitted) : []
               where HasYear(row[column])
               where Moment.TryParse(row[column]) is not null || Clock().IsMatch(row[column])
               select new UnreadCell<Moment>(Moment.TryParse($"{row[column]} {columns.ZoneOf(column)}"), Describe(column), Fix());

        string Fix() => $"add {columns.Options.ArgumentsWith(RosterField.Submitted, "HEADING")} if that is the time, "
            + $"and {columns.Options.ArgumentsWith(RosterField.Submitted, "")} if it isn't";
    }

    private IEnumerable<UnreadCell<Extension>> UnreadExtensions(int[] sparse, int doubtfulColumns, int[] otherLabs)
    {
        foreach (int column in otherLabs)
            yield return new(null, $"{Describe(column)}, so the extension may be for that lab", "give each lab its own column, such as 'Extension (LAB)'");
        foreach (int column in PossibleExtensions(sparse))
            yield return new(ReadAsExtension(column), Describe(column), columns.Extensions.AdviceOn(column, doubtfulColumns == 1));

        foreach (string part in Statuses().Where(part => HasYear(part) && DateIn(part) is null))
            yield return new(Extension.TryParse(part), $"{Place} has '{part}', which can't be read", InEnglish);
    }

    private string Describe(int column) => $"{Place} has '{Written(column)}' in the column {columns.Heading(column)}";

    // A question mark is no name, id or time, but it may stand for an extension whose length is still open.
    private string Written(int column) => row[column].Trim() == "?" ? "?" : Text(row[column]);

    private PersonId[] IdsOf() =>
    [
        .. All(RosterField.Login).Select(id => new PersonId(IdKind.Login, id)),
        .. All(RosterField.Email).Select(id => new PersonId(IdKind.Email, id)),
        .. All(RosterField.Number).Select(id => new PersonId(IdKind.Number, id)),
        .. columns[RosterField.Id].Select(
            column => MoodleParticipant.NumberIn(Id(row[column]), columns.KindOf(column) == IdKind.Moodle) is { } number
            ? new PersonId(IdKind.Moodle, number)
            : new PersonId(columns.KindOf(column), Id(row[column]))),
    ];

    private string[] All(RosterField field) => _cells[(int)field] ??= Array.FindAll(
        Array.ConvertAll(columns[field], column => RosterColumns.Ids.Contains(field) ? Id(row[column]) : Text(row[column])),
        cell => cell.Length > 0);

    private string FullName() => (this[RosterField.Name], this[RosterField.FirstName], this[RosterField.LastName]) switch
    {
        // Beside 'Surname', 'Name' may be only the given name.
        ({ Length: > 0 } name, "", var family) when !name.Contains(family, StringComparison.OrdinalIgnoreCase) => $"{name} {family}",
        ({ Length: > 0 } name, _, _) => name,
        // A Chinese name has the family name first, and no space.
        (_, [>= '\u3400' and <= '\u9FFF', ..] given, [>= '\u3400' and <= '\u9FFF', ..] family) => family + given,
        var (_, given, family) => $"{given} {family}".Trim(),
    };

    private static bool IsOfTotals(string cell) => !cell.Any(char.IsLetter) || RosterWords.IsTotal(cell);

    // Persian names and text from web pages contain characters without a width, which file names may lack. A dash is an empty cell.
    private static string Text(string cell)
    {
        string visible = string.Concat(cell.Where(letter => char.GetUnicodeCategory(letter) != UnicodeCategory.Format));
        string text = string.Join(' ', visible.Split(default(char[]), StringSplitOptions.RemoveEmptyEntries));
        return text is "-" or "–" or "—" or "--" or "/" or "?" or "N/A" or "n/a" or "NULL" ? "" : PlainText.Line(text);
    }

    // Brightspace writes '#' before an id. Spreadsheets keep leading zeros as '007 or ="007", and some programs write 7 as 7.0.
    private static string Id(string cell)
    {
        string id = Wrapping().Replace(Exact(Names.Narrow(Text(cell))), "");
        return id.Any(char.IsLetterOrDigit) ? id : "";
    }

    // Neither separators of thousands nor an exponent lose a digit, if the number still has all of them.
    private static string Exact(string id)
    {
        if (id is not [>= '1' and <= '9', _, _, _, ..] || Formatted().Match(id) is not { Success: true, Groups: var parts }) return id;
        string digits = string.Concat(parts["digits"].Value.Where(char.IsAsciiDigit));
        if (!parts["power"].Success) return digits;
        int length = int.Parse(parts["power"].Value, CultureInfo.InvariantCulture) + 1;
        return digits.Length >= length && !digits.AsSpan(length).ContainsAnyExcept('0') ? digits[..length] : id;
    }

    private void CheckShape()
    {
        int width = columns.Header.Cells.Count;
        if (row.Cells.Skip(width).Any(cell => !string.IsNullOrWhiteSpace(cell)))
            throw Wrong($"it has {row.Cells.Count} cells, but the header has {width}; put a cell that contains the separator in quotation marks");
        int[][] alike =
            [columns[RosterField.Section], columns[RosterField.Group], .. columns.Extensions.Levels, columns[RosterField.Submitted]];
        foreach (int[] same in alike.Where(same => same.Length > 1))
        {
            if (same.Select(column => Text(row[column])).Except([""]).ToArray() is [var one, var other, ..])
                throw Wrong($"the two columns {columns.Heading(same[0])} have '{one}' and '{other}'; delete or rename one column");
        }
    }

    private IEnumerable<Extension> GrantedExtensions() => Statuses().Where(HasYear).Select(DateIn)
        .Append(columns.Sheet is MoodleSheet { DueColumn: { } due } ? Moment.TryParse(row[due]) : null)
        .OfType<Moment>().Select(until => new Extension(TimeSpan.Zero, until));

    private Extension? ReadAsExtension(int column) => Extension.TryParse(row[column], columns.Header[column]);

    // An empty cell falls back to the next column, but '0' or 'none' doesn't.
    private int? ExtensionColumn()
    {
        int[] filled = Array.FindAll(columns[RosterField.ExtraDays], column => Written(column).Length > 0);
        return filled is [var first, ..] && HasValue(first) ? first : null;
    }

    private Extension? OwnExtension(int column, string login, DateOrder order, List<UnreadCell<Extension>> unread)
    {
        try
        {
            var own = Extension.Parse(WithUnit(column), columns.Header[column], order);
            if (own.Until is { } until) return own with { Until = columns.InZoneOf(column, until) };
            return own.Duration > TimeSpan.Zero ? own : null;
        }
        catch (FormatException error) when (columns.Extensions.Levels[0].Contains(column))
        {
            throw Wrong($"the extension of {login} can't be read: {error.Message}");
        }
        catch (FormatException)
        {
            // Beside a lab's own column, a general one may have remarks. They matter only for a late student.
            string first = columns.Heading(columns[RosterField.ExtraDays][0]);
            unread.Add(new(null, Describe(column), $"{Extension.Forms}; or write 0 in the column {first}"));
            return null;
        }
    }

    // The unit of a plain number may have a cell of its own: '48' in one column, and 'hours' in the next.
    private string WithUnit(int column)
    {
        string text = Written(column);
        if (WrittenDuration.Read(text) is not { Unit: null }) return text;
        string? unit = columns.UnitColumnsOf(column).Select(other => UnitIn(other, isNext: other == column + 1))
            .FirstOrDefault(word => word is not null);
        return unit is null ? text : $"{text} {unit}";
    }

    // A single letter may be anything under another heading. An unknown word in the next column 'Unit' is taken, and so is refused.
    private string? UnitIn(int column, bool isNext)
    {
        string cell = Text(row[column]);
        string letters = Names.Letters(cell);
        bool isOfUnits = RosterWords.IsOfUnits(columns.Header[column]);
        bool hasOtherHeading = !isOfUnits && columns.Header[column].Trim().Length > 0;
        if (TimeUnit.Of(letters) is not null) return letters.Length == 1 && hasOtherHeading ? null : letters;

        bool isLikeUnit = (isNext && cell.All(char.IsLetter)) || Names.Words(cell).Any(word => TimeUnit.Of(word) is not null);
        return isOfUnits && isLikeUnit && HasValue(column) ? cell : null;
    }

    private int? TimeColumn() =>
        Array.FindAll(columns[RosterField.Submitted], column => !RosterWords.IsNone(Text(row[column]))) is [var first, ..] ? first : null;

    private Moment? Time(string login, DateOrder order)
    {
        if (TimeColumn() is not { } column) return null;
        try
        {
            return columns.InZoneOf(column, Moment.Parse(Text(row[column]), order));
        }
        catch (FormatException error)
        {
            // A platform writes dates in more languages than are known here, and without a deadline they don't matter.
            return columns.Sheet is MoodleSheet ? null
                : throw Wrong($"the time of {login} in the column {columns.Heading(column)} can't be read: {error.Message}");
        }
    }

    private InputException Wrong(string problem) => new($"{path}, line {Line}: {problem}");

    [GeneratedRegex(
        @"^#?[0-9]([.,][0-9]+)?E\+[0-9]+$|^###+$|^#(REF!|VALUE!|NAME\?|BEZUG!|WERT!)$", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Damaged();

    [GeneratedRegex("""^(#N/A$|#|'|="|@|mailto:)|"$|(?<=^[0-9]+)[.,]00?$""", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Wrapping();

    [GeneratedRegex(
        @"^((?<digits>[0-9]{1,3}([,. '’][0-9]{3})+)([.,]00?)?|(?<digits>[0-9]([.,][0-9]+)?)E\+?(?<power>[0-9]{1,2}))$", Options,
            matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Formatted();

    [GeneratedRegex("(?<![0-9])20[0-9]{2}(?![0-9])|[0-9][./][0-9]{1,2}[./][0-9]{2}", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Year();

    [GeneratedRegex("[0-9][:h][0-9]{2}", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Clock();
}
