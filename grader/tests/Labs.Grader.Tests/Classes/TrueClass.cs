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

    private readonly Random _random;
    private readonly HashSet<Mishap> _mishaps;

    /// <summary>Generates a class.</summary>
    /// <param name="seed">Decides everything.</param>
    /// <param name="isDisturbed">Whether some things go wrong.</param>
    public TrueClass(int seed, bool isDisturbed)
    {
        _random = new Random(seed);
        Platform = Platforms[seed % Platforms.Length];
        _mishaps = isDisturbed ? [.. _random.GetItems(Enum.GetValues<Mishap>(), _random.Next(1, 4))] : [];
        var names = Enumerable.Range(0, _random.Next(4, 9)).Select(_ => (Given: OneOf(Givens), Family: OneOf(Families))).Distinct();
        Students = [.. names.Select((name, i) => Draw(name.Given, name.Family, i))];
        var files = Students.Where(one => one.Passes is not null).SelectMany(FilesOf).ToList();
        if (Platform == "gradescope") files.Add(("submission_metadata.yml", Metadata()));
        Files = [.. files.Select(file => (Has(Mishap.OneMoreFolder) ? $"Lab 2/{file.Path}" : file.Path, file.Text))];
        Roster = string.Join('\n', Platform == "moodle" ? Worksheet() : OwnRoster());
    }

    /// <summary>The things that life does to a class.</summary>
    internal enum Mishap
    {
        TypingError, ForeignIds, OtherLanguage, OtherClock, RenamedColumn, OneMoreFolder, Tutorials,
        EarlierAttempt, ReportAfterCode, AttemptTooLate, WorkBesideSkeleton, Backup, SecondCopy, DamagedArchive,
    }

    public string Platform { get; }

    public IReadOnlyList<Student> Students { get; }

    /// <summary>The files of the download.</summary>
    public IReadOnlyList<(string Path, string Text)> Files { get; }

    /// <summary>The roster's text.</summary>
    public string Roster { get; }

    /// <inheritdoc/>
    public override string ToString() =>
        string.Join('\n', [$"{Platform}: {string.Join(", ", _mishaps)}", .. Files.Select(file => $"{file.Path}: {file.Text}"), Roster]);

    private bool Has(Mishap mishap) => _mishaps.Contains(mishap);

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
            yield return ($"{entry}/labs/echo/src/EchoServer.cs", File.ReadAllText(Path.Combine(LabsProcess.Root, "labs/echo/src/EchoServer.cs")));
            yield return ($"{entry}/{OneOf("labs/echo - Copy/src", "final/labs/echo/src", "my solution")}/EchoServer.cs", work);
        }
        else
        {
            yield return ($"{entry}/{OneOf("labs/echo/src/", "src/")}EchoServer.cs", work);
            if (student.Mishaps.Contains(Mishap.Backup))
                yield return ($"{entry}/{OneOf("old", "old/src", "backup 2")}/EchoServer.cs", worse);
        }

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

    private string Metadata() => string.Concat(Students.Where(one => one.Passes is not null).Select(one =>
        $"submission_{one.Id}:\n  :submitters:\n  - :name: {one.Name}\n    :sid: '{Typed(one, $"{one.Number}")}'\n    :email: {one.Login}@uni.example\n"
        + $"  :created_at: {(Has(Mishap.OtherClock) ? $"{one.At.AddHours(-9):yyyy-MM-dd HH:mm:ss} -07:00" : $"{one.At:yyyy-MM-dd HH:mm:ss} +02:00")}\n"));

    private IEnumerable<string> OwnRoster()
    {
        bool hasTimes = Platform is "git" or "folders", isRenamed = Has(Mishap.RenamedColumn);
        yield return $"login,name,email,student number,id,{(Has(Mishap.Tutorials) ? "Groups" : "Seat")},"
            + (isRenamed ? "Nachteilsausgleich,Eingang" : "extension,submitted");
        foreach (var one in Students)
        {
            string id = $"{one.Id + (Has(Mishap.ForeignIds) ? 1 : 0)}", extension = OneOf($"{one.ExtraDays}", $"{24 * one.ExtraDays}h", $"2026-10-{15 + one.ExtraDays}");
            string time = !hasTimes || one.Passes is null ? "" : Has(Mishap.OtherClock) ? $"{one.At.AddHours(-2):yyyy-MM-dd HH:mm} UTC" : $"{one.At:yyyy-MM-dd HH:mm}";
            yield return $"{Typed(one, one.Login)},{Typed(one, one.Name)},{one.Login}@uni.example,{one.Number},{id},Room {one.Id % 2},"
                + $"{(one.ExtraDays == 0 ? "" : extension)},{time}";
        }
    }

    private IEnumerable<string> Worksheet()
    {
        string[] words = !Has(Mishap.OtherLanguage) ? English : OneOf(French, German, Polish);
        yield return words[0];
        foreach (var one in Students)
        {
            string time = one.Passes is null ? "-" : $"{one.At.Day} {words[3]} 2026, {one.At:HH:mm}";
            string status = one.ExtraDays == 0 ? "x" : $"x - {words[2]} {15 + one.ExtraDays} {words[3]} 2026, 23:59 - ";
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

        public string Name => $"{Given} {Family}";

        public string Login => $"{(char)('a' + Id - 11)}{string.Concat(Family.Where(char.IsAsciiLetter)).ToLowerInvariant()}";

        public int Number => 4_006_800 + Id;

        public DateTime At => new DateTime(2026, 10, 15, 23, 10, 0, DateTimeKind.Unspecified).AddDays(DaysLate);

        /// <summary>The right final score; null if there is no work.</summary>
        public int? Score => Passes?.Length * (10 - Math.Max(0, DaysLate - ExtraDays));
    }
}
