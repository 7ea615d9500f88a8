using System.Globalization;
using Labs.Reporting;

namespace Labs.Grader.Tests.Terms;

/// <summary>The platform's grade files of a term, and the cells that the files to upload must have.</summary>
internal sealed class Export
{
    private const string Header =
        "Identifier,Full name,Email address,Status,Grade,Maximum Grade,Grade can be changed,"
        + "Last modified (submission),Last modified (grade)";

    private readonly Term _term;
    private readonly char _mark;
    private readonly decimal _possible;
    private readonly string _excused;
    private readonly string _prefix;

    public Export(Term term)
    {
        var random = new Random(~term.Seed);
        _term = term;
        Platform = random.OneOf("canvas", "blackboard", "brightspace", "moodle");
        _mark = Platform is "canvas" or "moodle" ? random.OneOf('.', ',') : '.';
        _possible = random.OneOf(7, 30, 100);
        _excused = random.OneOf("EX", "ex", "Excused", "exempt");
        _prefix = random.OneOf("KV Server ", "kv-server part ", "Lab 1: kv-server ");
    }

    public string Platform { get; }

    /// <summary>Returns the name of a week's assignment.</summary>
    public string AssignmentOf(Week week) => Platform == "moodle" ? "Grade" : _prefix + week.Part;

    /// <summary>Returns the export that has the column of a week, or of the total.</summary>
    /// <param name="uploaded">Returns a student's cell for a week whose scores were uploaded; null for an export before any upload.</param>
    public string Text(Week? wanted, Func<Student, Week, string>? uploaded = null)
    {
        if (Platform == "moodle") return Worksheet(wanted);
        Week?[] weeks = [.. _term.Weeks, null];
        string[] names = [$"Week 1 {Term.Lab} quiz", .. _term.Weeks.Select(NameOf), "Labs"];
        List<string[]> rows = Platform switch
        {
            "canvas" =>
            [
                ["Student", "ID", "SIS Login ID", .. names.Select((name, i) => $"{name} ({i + 50})")],
                ["Points Possible", "", "", .. names.Select(_ => Marked($"{_possible}.00"))],
            ],
            "blackboard" =>
                [["Last Name", "First Name", "Username", .. names.Select((name, i) => $"{name} [Total Pts: {_possible} Score] |{i + 50}")]],
            _ => [["Username", .. names.Select(name => $"{name} Points Grade <Numeric MaxPoints:{_possible}>"), "End-of-Line Indicator"]],
        };
        foreach (var one in _term.Students.Reverse().Where(one => wanted is null || !_term.Lacks(one, wanted)))
        {
            string[] cells = [one.IsExcusedFromQuiz ? _excused : "1", .. weeks.Select(week => CellOf(one, week))];
            rows.Add(Platform switch
            {
                "canvas" => [one.Name, $"{one.Id + 900}", one.Login, .. cells],
                "blackboard" => [.. one.Name.Split(' ').Reverse(), one.Login, .. cells],
                _ => [$"#{one.Login}", .. cells, "#"],
            });
        }

        return Spelling.Table(rows);

        string CellOf(Student student, Week? week)
        {
            if (week is null || uploaded is null) return OldCell(student, week);
            return IsCorrected(student, week) ? "999" : uploaded(student, week);
        }
    }

    /// <summary>Returns the name of a week's assignment.</summary>
    public string NameOf(Week week) => _prefix + week.Part;

    /// <summary>Whether an assistant has entered another score after the upload. Moodle's worksheet doesn't show that.</summary>
    public bool IsCorrected(Student student, Week week) =>
        Platform != "moodle" && (student.Id + _term.Seed + week.Index) % 17 == 0 && !student.Weeks[week.Index].IsExcusedOnPlatform;

    /// <summary>Returns a student's cell after an upload into an empty column.</summary>
    public string UploadedCell(Student student, Week week, decimal? score, decimal max) =>
        score is null && OldCell(student, week) != _excused ? "" : RightCell(student, week, score, max);

    /// <summary>Returns the right cell for a student's score, which is null if there is no final one.</summary>
    public string RightCell(Student student, Week? week, decimal? score, decimal max)
    {
        if (score is null || OldCell(student, week) == _excused) return OldCell(student, week);
        decimal scaled = TrueScore.Rounded(score.Value * _possible / max);
        if (Platform == "moodle") scaled = Math.Min(scaled, _possible);
        return Marked(Platform == "moodle" && scaled == 0 ? "0.00001" : scaled.ToString("0.##", CultureInfo.InvariantCulture));
    }

    /// <summary>Finds a student's cell in a file to upload, in the column of a week or of the total.</summary>
    public string CellIn(string upload, Student student, Week? week)
    {
        var table = CsvTable.Read(upload);
        string name = week is null ? "Labs" : _prefix + week.Part;
        int column = table.Row(0).ToList().FindIndex(heading => heading == "Grade" || heading.StartsWith(name, StringComparison.Ordinal));
        int row = Enumerable.Range(1, table.Count - 1)
            .Single(line => table.Row(line).Any(cell => cell.Contains(student.Login, StringComparison.Ordinal)));
        return table.Row(row).ElementAtOrDefault(column) ?? "";
    }

    /// <summary>Returns Moodle's worksheet of a week, with the teams, the extensions and the time of each team's latest upload.</summary>
    public string WorksheetWithUploads(Week week)
    {
        var rows =
            from team in _term.Teams
            from one in team.Members
            let at = team.Histories[week.Index].Steps.LastOrDefault()?.At
            select (string[])
            [
                $"Participant {one.Id + 500}", one.Name, $"{one.Login}@uni.example", StatusOf(one, week, at),
                team.Members.Length > 1 ? $"Team {(one.Id / 2) + 1}" : "", OldCell(one, week), Marked($"{_possible}.00"), "Yes",
                at is null ? "-" : ClockOf(at.Value), "-",
            ];
        return Spelling.Table(rows.Prepend(Header.Replace("Status,", "Status,Group,", StringComparison.Ordinal).Split(',')));
    }

    private static string ClockOf(DateTimeOffset at) => $"{Berlin.ClockAt(at):dddd, d MMMM yyyy, h:mm tt}";

    private static string StatusOf(Student student, Week week, DateTimeOffset? at)
    {
        List<string> parts = [at is null ? "No submission" : "Submitted for grading"];
        int hours = student.Weeks[week.Index].Extension ?? student.LabExtension ?? student.GeneralExtension ?? 0;
        if (hours > 0) parts.Add($"Extension granted until: {ClockOf(TrueScore.Extended(week.Due, hours))}");
        if (at - week.Due is { TotalMinutes: >= 1 } delay) parts.Add($"{delay.Days} days {delay.Hours} hours {delay.Minutes} mins late");
        return string.Join(" - ", parts);
    }

    private string Worksheet(Week? week)
    {
        var rows = _term.Students.Where(one => week is null || !_term.Lacks(one, week)).Select(one => (string[])
        [
            $"Participant {one.Id + 500}", one.Name, $"{one.Login}@uni.example", "No submission", OldCell(one, week),
            Marked($"{_possible}.00"), "Yes", "-", "-",
        ]);
        return Spelling.Table(rows.Prepend(Header.Split(',')));
    }

    private string OldCell(Student student, Week? week)
    {
        if (week is not null && student.Weeks[week.Index].IsExcusedOnPlatform) return _excused;
        return (student.Id + _term.Seed) % 3 == 0 ? "4" : "";
    }

    private string Marked(string number) => number.Replace('.', _mark);
}
