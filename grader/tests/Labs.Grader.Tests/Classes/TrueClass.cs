using System.Globalization;

namespace Labs.Grader.Tests;

/// <summary>A generated class in which the right score of each student is known, with its download and its roster.</summary>
/// <remarks>A source file says which of three scenarios it passes. Each scenario has 10 points.</remarks>
internal sealed class TrueClass
{
    /// <summary>The deadline. Times in the download are in its zone, unless they name another.</summary>
    public const string Deadline = "2026-10-15 23:59 Europe/Berlin, 10% a day, 3 days";

    private static readonly string[] Platforms = ["canvas", "moodle", "gradescope", "blackboard", "brightspace", "git", "folders"];
    private static readonly string[] Givens = ["Li", "Wei", "Julia", "An", "Anna", "Ma", "Maria", "Jürgen", "Lin"];
    private static readonly string[] Families = ["Klein", "He", "Liu", "Yang", "Rivera", "Müller", "Hernández", "van der Berg"];
    private static readonly Mishap[] OfTeams =
        [Mishap.TeamDraft, Mishap.TeamCopy, Mishap.TeamPerSection, Mishap.WordForNoTeam, Mishap.TeamCalledLikeId, Mishap.LeftTheTeam];
    private static readonly string Skeleton = File.ReadAllText(Path.Combine(LabsProcess.Root, "labs/echo/src/EchoServer.cs"));

    // Histories of a clone whose work was done on day 0. 'save' commits the work on a day, and 'draft' commits other sources.
    private static readonly string[] Histories =
    [
        "save 0 && echo notes > README && save 5",
        "save 0 && echo notes > README && save 5 && git rev-parse HEAD > .git/shallow",
        "draft -9",
        "save 0 && draft 1 && save 2",
        "save 1 0",
        "draft 0 && save -5",
        "draft -9 && git checkout -qb work && save 0 && git checkout -q main && git checkout -q work -- . && save 1",
    ];

    private readonly Random _random;
    private readonly HashSet<Mishap> _mishaps;

    // These are drawn only once, because the instructor's options name the headings, and must also fit the tidy roster.
    private (bool HasZone, string Unit, string Section)? _headings;

    /// <summary>Generates a class.</summary>
    /// <param name="seed">Decides everything.</param>
    /// <param name="isDisturbed">Whether some things go wrong.</param>
    public TrueClass(int seed, bool isDisturbed)
    {
        _random = new Random(seed);
        Platform = Platforms[seed % Platforms.Length];
        _mishaps = isDisturbed ? [.. _random.GetItems(Enum.GetValues<Mishap>(), _random.Next(1, 4))] : [];
        if (_mishaps.Overlaps(OfTeams)) _mishaps.Add(Mishap.Team);
        var names = Enumerable.Range(0, _random.Next(4, 9)).Select(_ => (Given: OneOf(Givens), Family: OneOf(Families))).Distinct();
        Student[] students = [.. names.Select((name, i) => Draw(name.Given, name.Family, i))];
        if (Has(Mishap.Team) && Platform != "moodle" && students.Length > 3) FormTeams(students);
        // Git is slow, so only one student in some of the classes that are folders has a clone.
        if (isDisturbed && Platform == "git" && seed % 4 == 1 && !Has(Mishap.TeamPerSection) && !OperatingSystem.IsWindows())
            students[0] = students[0] with { DaysLate = 1, Mishaps = [], History = Histories[seed / 28 % Histories.Length] };
        Students = students;
        var files = Students.SelectMany(one => DownloadOf(one).Select(file => (Path: FolderOf(one) + file.Path, file.Text))).ToList();
        if (Platform == "gradescope") files.Add(("submission_metadata.yml", Metadata()));
        Files = [.. files.Select(file => (Has(Mishap.OneMoreFolder) ? $"Lab 2/{file.Path}" : file.Path, file.Text))];
        Roster = string.Join('\n', Platform == "moodle" ? Worksheet() : OwnRoster(isTidy: false));
        Assignments = !Has(Mishap.OtherLabsGrades) ? []
            : OneOf<string[]>(["Lab 1: Relay"], ["Relay", "Lab 2: echo"], ["echo", "Lab 1 (relay)"]);
    }

    /// <summary>The things that life does to a class.</summary>
    internal enum Mishap
    {
        TypingError, ForeignIds, OtherLanguage, OtherClock, RenamedColumn, OneMoreFolder, Tutorials,
        EarlierAttempt, ReportAfterCode, AttemptTooLate, WorkBesideSkeleton, Backup, SecondCopy, DamagedArchive,
        Team, FolderPerSection, Relative, WrongTimeInRoster, OnlyDates, RemarkForExtension, OldDownload, OldWorksheet,
        WorkUnderOtherName, OneFileAgain, TwoUploads, HandedInAgain, ShortYear, OtherUnit, OtherLabsExtension, ExtensionOfWrongYear,
        Override, DueDateMoved, TeamDraft, TeamCopy, TeamPerSection, WordForNoTeam,
        RowOfOtherLab, TeamCalledLikeId, OtherLabsGrades, Excused, NotGradedYet,

        // No input shows these.
        SecretExtension, SecretExcuse, LeftTheTeam, EarlierAttemptMeant,
    }

    public string Platform { get; }

    public IReadOnlyList<Student> Students { get; }

    /// <summary>The files of the download.</summary>
    public IReadOnlyList<(string Path, string Text)> Files { get; }

    /// <summary>The roster's text.</summary>
    public string Roster { get; }

    /// <summary>The roster after the instructor has turned remarks into extensions, and deleted those for other labs.</summary>
    public string TidyRoster => field ??= string.Join('\n', OwnRoster(isTidy: true));

    /// <summary>Whether the instructor says that the lab is done in teams.</summary>
    public bool HasTeams => Has(Mishap.Team);

    /// <summary>Whether the batch has left out some submissions.</summary>
    public bool HasUngraded => Has(Mishap.NotGradedYet);

    /// <summary>The assignments in the platform's gradebook, of which one is another lab's; none if there is no gradebook.</summary>
    public string[] Assignments { get; }

    /// <summary>The platform's gradebook. The first student is excused from the other lab, and the second from this one.</summary>
    public string GradeFile => string.Join('\n', Students
        .Select(one => $"{one.Name},{one.Id},{one.Login}@uni.example," + string.Join(',', Assignments.Select(
            name => one.Id == (name.Contains("echo", StringComparison.Ordinal) ? 12 : 11) ? "EX" : "")))
        .Prepend($"Student,ID,Email,{string.Join(',', Assignments.Select((name, i) => $"{name} ({i + 1})"))}"));

    /// <summary>The files of an earlier download, which the same roster was read with; none if there was no such download.</summary>
    public IReadOnlyList<(string Path, string Text)> EarlierFiles => !Has(Mishap.HandedInAgain) ? [] :
    [
        .. Files.Select(file => Students.Any(one => IsListedTooEarly(one) && file.Text.EndsWith($" {one.Number}", StringComparison.Ordinal))
            ? (file.Path, $"{file.Text}0")
            : file),
    ];

    /// <summary>Returns the instructor's adjustments.</summary>
    /// <param name="namesTeams">Whether a team's bonus is written with the team's name, and not with each member's address.</param>
    public string Adjustments(bool namesTeams) => string.Join('\n', Students.Where(one => one.Bonus > 0)
        .Select(one => $"{(namesTeams ? one.Team : $"{one.Login}@uni.example")},{one.Bonus},,Found a bug.").Distinct()
        .Concat(Students.Where(one => one.IsExcused).Select(one => $"{one.Login}@uni.example,,excused,Ill."))
        .Prepend("student,add,set,reason"));

    /// <summary>Returns a student's folder in the download.</summary>
    public string PathOf(Student student) => (Has(Mishap.OneMoreFolder) ? "Lab 2/" : "") + FolderOf(student) + EntryOf(student, student.At);

    /// <inheritdoc/>
    public override string ToString() =>
        string.Join('\n', [$"{Platform}: {string.Join(", ", _mishaps)}", .. Files.Select(file => $"{file.Path}: {file.Text}"), Roster]);

    private bool Has(Mishap mishap) => _mishaps.Contains(mishap);

    // The roster still has the time of an earlier version, and is the only source of times.
    private bool IsListedTooEarly(Student student) => Platform is "git" or "folders" && student is { Team: "", DaysLate: > 0 }
        && student.Mishaps.SequenceEqual([Mishap.HandedInAgain]) && !Has(Mishap.RenamedColumn);

    private void FormTeams(Student[] students)
    {
        var (team, bonus) = Has(Mishap.TeamCalledLikeId) ? ("12", 2) : ("Team 1", 0);
        var first = students[2] = students[2] with { Team = team, Bonus = bonus };
        if (HasTeams) first = students[2] = first with { Passes = first.Passes ?? "ab", Mishaps = [] };
        students[3] = first with
        {
            Given = students[3].Given,
            Family = students[3].Family,
            Id = students[3].Id,
            HandsIn = false,
            Mishaps = HasTeams ? [.. _mishaps.Intersect(OfTeams)] : first.Mishaps,
        };
        // Both are in another section, and have handed in nothing.
        foreach (int i in Has(Mishap.TeamPerSection) ? (int[])[0, 1] : [])
            students[i] = students[i] with { Team = team, Passes = null };
    }

    private T OneOf<T>(params T[] values) => values[_random.Next(values.Length)];

    private Student Draw(string given, string family, int index) => new(given, family, 11 + index)
    {
        Passes = index < 2 || _random.Next(5) > 0 ? OneOf("a", "ab", "abc") : null,
        // Canvas doesn't say how late, which is a question in any class.
        DaysLate = Platform == "canvas" ? 0 : OneOf(0, 0, 1, 2),
        ExtraDays = index == 1 ? OneOf(0, 1, 2) : 0,
        Mishaps = [.. _mishaps.Where(_ => _random.Next(3) == 0)],
    };

    private string Typed(Student student, string text)
    {
        if (!student.Mishaps.Contains(Mishap.TypingError) || _random.Next(2) == 0) return text;
        // A wrong digit gives a neighbor's number.
        return text.All(char.IsAsciiDigit) ? $"{long.Parse(text, CultureInfo.InvariantCulture) + 1}" : text.Remove(1, 1);
    }

    private string FolderOf(Student student) =>
        Has(Mishap.FolderPerSection) && Platform is "git" or "folders" ? $"{student.Section}/" : "";

    private IEnumerable<(string Path, string Text)> DownloadOf(Student student)
    {
        // A guest of the same family has a number that the roster gives to this student.
        if (student is { Passes: null, Team: "" } && student.Mishaps.Contains(Mishap.Relative) && Platform is "canvas" or "folders")
            return [($"{EntryOf(student with { Given = "Oscar" }, student.At)}/EchoServer.cs", "// passes abc 0")];
        bool isMissing = student is { Id: > 12, Team: "" } && student.Mishaps.Contains(Mishap.OldDownload)
            && Platform is "moodle" or "git" or "folders" && !Has(Mishap.RenamedColumn) && !Has(Mishap.OtherLanguage);
        if (student is { Passes: not null, HandsIn: false } && Platform is "blackboard" or "brightspace")
        {
            if (student.Mishaps.Contains(Mishap.TeamDraft)) return [($"{EntryOf(student, student.At.AddDays(-3))}/EchoServer.cs", "// passes c 0")];
            if (student.Mishaps.Contains(Mishap.TeamCopy))
                return [($"{EntryOf(student, student.At.AddDays(1))}/EchoServer.cs", $"// passes {student.Passes} {student.Number - 1}")];
        }

        return student is { Passes: not null, HandsIn: true } && !isMissing ? FilesOf(student) : [];
    }

    private IEnumerable<(string Path, string Text)> FilesOf(Student student)
    {
        string work = $"// passes {student.Passes} {student.Number}", worse = $"// passes c {student.Number}";
        string entry = EntryOf(student, student.At);
        bool hasAttempts = Platform is "blackboard" or "brightspace";
        if (student.Mishaps.Contains(Mishap.DamagedArchive))
        {
            yield return ($"{entry}/lab.zip", "PK damaged");
        }
        else if (student.Mishaps.Contains(Mishap.WorkBesideSkeleton))
        {
            yield return ($"{entry}/labs/echo/src/EchoServer.cs", Skeleton);
            yield return ($"{entry}/{OneOf("labs/echo - Copy/src", "final/labs/echo/src", "my solution")}/EchoServer.cs", work);
        }
        else if (student.Mishaps.Contains(Mishap.WorkUnderOtherName) && Platform == "git")
        {
            yield return ($"{entry}/labs/echo/src/EchoServer.cs", Skeleton);
            yield return ($"cs1-echo-coder{student.Id}/labs/echo/src/EchoServer.cs", work);
        }
        else if (student.Mishaps.Contains(Mishap.OneFileAgain) && hasAttempts)
        {
            yield return ($"{entry}/EchoServer.cs", work);
            yield return ($"{entry}/Helper.cs", worse);
            yield return ($"{EntryOf(student, student.At.AddMinutes(2))}/Helper.cs", worse);
        }
        else if (student.Mishaps.Contains(Mishap.TwoUploads) && hasAttempts)
        {
            yield return ($"{EntryOf(student, student.At.AddMinutes(-5))}/Part.cs", "// the rest");
            yield return ($"{entry}/EchoServer.cs", worse);
        }
        else
        {
            yield return ($"{entry}/{OneOf("labs/echo/src/", "src/")}EchoServer.cs", work);
            if (student.Mishaps.Contains(Mishap.Backup))
                yield return ($"{entry}/{OneOf("old", "old/src", "backup 2")}/EchoServer.cs", worse);
        }

        if (hasAttempts && student.Mishaps.Contains(Mishap.EarlierAttemptMeant))
            yield return ($"{EntryOf(student, student.At.AddMinutes(9))}/EchoServer.cs", worse);
        if (hasAttempts && student.Mishaps.Contains(Mishap.EarlierAttempt))
            yield return ($"{EntryOf(student, student.At.AddDays(-3))}/EchoServer.cs", worse);
        if (hasAttempts && student.Mishaps.Contains(Mishap.ReportAfterCode))
            yield return ($"{EntryOf(student, student.At.AddMinutes(4))}/report.pdf", "text");
        if (hasAttempts && student.Mishaps.Contains(Mishap.AttemptTooLate))
            yield return ($"{EntryOf(student, student.At.AddDays(9))}/EchoServer.cs", OneOf(work, worse));
        if (Platform is "git" or "folders" && student.Mishaps.Contains(Mishap.SecondCopy))
            yield return ($"{entry}{OneOf(" (1)", " - Copy", "-1")}/EchoServer.cs", worse);
    }

    // An entry that ends in '.zip' is written as an archive.
    private string EntryOf(Student student, DateTime at) => Platform switch
    {
        "canvas" => $"{string.Concat($"{student.Family}{student.Given}".Where(char.IsLetter)).ToLowerInvariant()}_{student.Id}_{student.Number}0_lab.zip",
        "moodle" => $"{student.Name}_{student.Id}_assignsubmission_file",
        "gradescope" => $"submission_{student.Id}",
        "blackboard" => $"Lab 2_{student.Login}_{(Has(Mishap.OtherLanguage) ? "Versuch" : "attempt")}_{at:yyyy-MM-dd-HH-mm-ss}_lab.zip",
        "brightspace" => $"{student.Id}-55 - {student.Name} - " + (!Has(Mishap.OtherLanguage) ? $"{at:MMM d, yyyy hmm tt}"
            : student.Id % 2 == 0 ? $"{at.Day} octobre 2026 {at:HH}h{at:mm}" : $"{at.Day} loka 2026 {at:HHmm}"),
        "git" => $"cs1-echo-{Typed(student, student.Login)}",
        _ => $"{Typed(student, $"{student.Number}")}_{student.Name}",
    };

    private string Metadata() => string.Concat(Students.Where(one => one is { Passes: not null, HandsIn: true }).Select(one =>
        $"submission_{one.Id}:\n  :submitters:\n  - :name: {one.Name}\n    :sid: '{Typed(one, $"{one.Number}")}'\n    :email: {one.Login}@uni.example\n"
        + $"  :created_at: {(Has(Mishap.OtherClock) ? $"{one.At.AddHours(-9):yyyy-MM-dd HH:mm:ss} -07:00" : $"{one.At:yyyy-MM-dd HH:mm:ss} +02:00")}\n"));

    private IEnumerable<string> OwnRoster(bool isTidy)
    {
        bool hasRemarks = Has(Mishap.RemarkForExtension) && !isTidy;
        bool isRenamed = Has(Mishap.RenamedColumn);
        var (isZoneInHeading, unit, section) = _headings ??= (
            Has(Mishap.OtherClock) && _random.Next(2) == 0,
            Has(Mishap.OtherUnit) ? OneOf("(minutes)", "in hours", "(echo; hours)") : Has(Mishap.OtherLabsExtension) ? "(echo)" : "",
            Has(Mishap.TeamPerSection) ? OneOf("section", "Weekday") : "section");
        bool hasLabs = !isTidy && Has(Mishap.RowOfOtherLab) && !Has(Mishap.OtherLabsExtension) && !Has(Mishap.OtherUnit);
        yield return $"login,name,email,student number,id,{section},{(Has(Mishap.Tutorials) ? "Groups" : "Seat")},"
            + (Has(Mishap.Team) ? "Team," : "Remarks,")
            + (Has(Mishap.OtherLabsExtension) ? "Extension (relay)," : "Task,")
            + (hasRemarks ? "Notes," : isRenamed ? "Nachteilsausgleich," : $"Extension {unit},")
            + (isRenamed ? "Eingang" : "submitted") + (isZoneInHeading ? " (UTC)" : "");
        string noTeam = Has(Mishap.WordForNoTeam) ? OneOf("no team", "not in a team yet", "works alone") : "";
        foreach (var one in Students)
        {
            string extension = one.ExtraDays == 0 || one.Mishaps.Contains(Mishap.SecretExtension) ? ""
                : hasRemarks ? OneOf("was ill and got an extension", "sick; 2 more days", "agreed in office hours")
                : Has(Mishap.ExtensionOfWrongYear) && !isRenamed ? $"2025-10-{15 + one.ExtraDays}"
                : Has(Mishap.OtherUnit) && !isRenamed ? $"{one.ExtraDays * (unit.Contains("min", StringComparison.Ordinal) ? 1440 : 24)}"
                : OneOf($"{one.ExtraDays}", $"{24 * one.ExtraDays}h", $"2026-10-{15 + one.ExtraDays}");
            string task = Has(Mishap.OtherLabsExtension) ? "3" : "";
            if (hasLabs && one.ExtraDays == 0) (task, extension) = ("relay", "3");
            yield return $"{Typed(one, one.Login)},{Typed(one, one.Name)},{one.Login}@uni.example,{one.Number},"
                + $"{one.Id + (Has(Mishap.ForeignIds) ? 1 : 0)},{one.Section},Room {one.Id % 2},{(one.Team.Length > 0 ? one.Team : noTeam)},"
                + $"{task},{extension},"
                + (one is { Passes: not null, HandsIn: true, History: "" } ? ListedTime(one, isZoneInHeading) : "");
        }
    }

    private string ListedTime(Student student, bool isZoneInHeading)
    {
        if (Platform is not ("git" or "folders"))
        {
            bool isWrong = student.Mishaps.Contains(Mishap.WrongTimeInRoster);
            string time = isWrong ? $"{student.At.AddDays(OneOf(-1, 1)):yyyy-MM-dd HH:mm}" : "";
            // Nothing shows that a time is wrong if it is the only one that can be read.
            return Platform == "brightspace" && Has(Mishap.OtherLanguage) ? "" : time;
        }

        if (IsListedTooEarly(student)) student = student with { DaysLate = 0 };
        return Has(Mishap.OtherClock) ? $"{student.At.AddHours(-2):yyyy-MM-dd HH:mm}{(isZoneInHeading ? "" : " UTC")}"
            : Has(Mishap.ShortYear) && !Has(Mishap.RenamedColumn) ? $"{student.At:yy/MM/dd HH:mm}"
            : Has(Mishap.OnlyDates) ? $"{student.At:yyyy-MM-dd}"
            : $"{student.At:yyyy-MM-dd HH:mm}";
    }

    private IEnumerable<string> Worksheet()
    {
        string[] words = !Has(Mishap.OtherLanguage) ? English : OneOf(French, German, Polish);
        bool hasOverrides = Has(Mishap.Override);
        string[] headings = words[0].Split(',');
        yield return string.Join(',', [.. headings[..4], .. hasOverrides ? (string[])["A", "B", "C"] : [], .. headings[4..]]);
        foreach (var one in Students)
        {
            var at = Has(Mishap.OtherClock) ? one.At.AddHours(-2) : one.At;
            string time = one.Passes is null || (one.Id < 13 && one.Mishaps.Contains(Mishap.OldWorksheet))
                ? "-"
                : $"{at.Day} {words[3]} 2026, {at:HH:mm}";
            string due = $"{15 + one.ExtraDays} {words[3]} 2026, 23:59";
            var delay = one.At - new DateTime(2026, 10, 15 + one.ExtraDays, 23, 59, 0, DateTimeKind.Unspecified);
            string status = (one.Passes is null || delay <= TimeSpan.Zero ? "x" : delay.Days > 0 ? $"x - {delay.Days} day {delay.Hours} hours" : $"x - {(int)delay.TotalMinutes} min")
                + (one.ExtraDays == 0 || hasOverrides || Has(Mishap.DueDateMoved) ? "" : $" - {words[2]} {due} - ")
                + (hasOverrides ? $"\",,\"{due}\",\"" : "");
            // Each assignment has its own numbers, so the worksheet of another one has wrong ones.
            yield return $"{words[1]}{one.Id + (Has(Mishap.ForeignIds) ? 1 : 0)},{Typed(one, one.Name)},{one.Login}@uni.example,\"{status}\",,30.00,Yes,\"{time}\",-";
        }
    }

    private static string[] English =>
    [
        "Identifier,Full name,Email address,Status,Grade,Maximum Grade,Grade can be changed,Last modified (submission),Last modified (grade)",
        "Participant ", "Extension granted until: Sunday,", "October",
    ];

    private static string[] French =>
    [
        "Identifiant,Nom complet,Adresse de courriel,Statut,Note,Note maximale,Modifiable,Dernière modification (travail remis),Dernière modification (note)",
        "Participant", "Prolongation accordée jusqu'au dimanche", "octobre",
    ];

    private static string[] German =>
    [
        "ID,Vollständiger Name,E-Mail-Adresse,Status,Bewertung,Bestwertung,Änderbar,Zuletzt geändert (Abgabe),Zuletzt geändert (Bewertung)",
        "Teilnehmer/in", "Verlängertes Abgabeende bis: Sonntag,", "Oktober",
    ];

    private static string[] Polish =>
    [
        "Identyfikator,Pełna nazwa,Adres,Stan,Ocena,Maksimum,Zmiana,Ostatnia modyfikacja (praca),Ostatnia modyfikacja (ocena)",
        "Uczestnik ", "Przedłużono do:", "października",
    ];

    /// <summary>A student, with the truth.</summary>
    internal sealed record Student(string Given, string Family, int Id)
    {
        /// <summary>The scenarios that the student's work passes; null if there is no work.</summary>
        public string? Passes { get; init; }

        public int DaysLate { get; init; }

        public int ExtraDays { get; init; }

        public Mishap[] Mishaps { get; init; } = [];

        /// <summary>The points that the instructor adds for the student's team.</summary>
        public int Bonus { get; init; }

        /// <summary>The commands that make the student's folder a clone; empty if it is none.</summary>
        public string History { get; init; } = "";

        public bool IsExcused => Mishaps.Contains(Mishap.Excused);

        /// <summary>The team; empty if the student works alone.</summary>
        public string Team { get; init; } = "";

        /// <summary>Whether the student hands in the work, and doesn't leave that to a teammate.</summary>
        public bool HandsIn { get; init; } = true;

        public string Section => Id < 13 ? "Monday" : "Friday";

        public string Name => $"{Given} {Family}";

        public string Login => $"{(char)('a' + Id - 11)}{string.Concat(Family.Where(char.IsAsciiLetter)).ToLowerInvariant()}";

        public int Number => 4_006_800 + Id;

        /// <summary>The time. Work that is one day late is on time by a clock that is two hours behind.</summary>
        public DateTime At => new DateTime(2026, 10, 15, 23, 10, 0, DateTimeKind.Unspecified)
            + (DaysLate == 1 ? TimeSpan.FromMinutes(80) : TimeSpan.FromDays(DaysLate));

        /// <summary>Whether something that no input shows changes the score.</summary>
        public bool HasSecret => Mishaps.Any(mishap => mishap >= Mishap.SecretExtension);

        /// <summary>Whether nothing but the student's own work, which was on time, decides the score.</summary>
        public bool IsPlain => this is { Passes: not null, HandsIn: true, DaysLate: 0, Mishaps: [] };

        /// <summary>The right final score; null if there is no work, or if the student is excused.</summary>
        public int? Score => IsExcused ? null
            : Passes is null && Mishaps.Contains(Mishap.SecretExcuse) ? 30
            : !HandsIn && Mishaps.Contains(Mishap.LeftTheTeam) ? null
            : (Passes?.Length * (10 - Math.Max(0, DaysLate - ExtraDays))) + Bonus;
    }
}
