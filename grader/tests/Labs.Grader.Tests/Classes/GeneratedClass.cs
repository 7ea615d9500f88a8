using System.Globalization;
using CsCheck;

namespace Labs.Grader.Tests;

/// <summary>A class whose students have awkward names, with the download that a platform would make of their work.</summary>
/// <param name="Platform">The platform, and the form of its download.</param>
/// <param name="Students">The students.</param>
internal sealed record GeneratedClass(string Platform, GeneratedClass.Pupil[] Students)
{
    private static readonly Gen<Pupil> Pupils = Gen.Select(
        Gen.OneOf("Wei", "Lin", "Yang", "Anna-Lena", "Lena", "Zoë", "O'Neil", "伟"),
        Gen.OneOf("Lin", "Yang", "Meyer", "van der Berg", "Öz", "王"),
        Gen.OneOf("wei", "li-wei", "li_wei", "li", "wei-1", "s01", "s01-1", "lab", "team-1", "a.b", "meyer", "lin"),
        Gen.OneOf("lab.zip", "A.cs", "2_lab.zip", "lab_2026_10_15.zip", "1 - final.zip", "a_attempt_1.cs", "实验.zip").Array[0, 3],
        Gen.Int[0, 5],
        Gen.Bool,
        (given, family, login, files, number, twice) => new Pupil(
            given, family, login, [.. files.Distinct()], IsOnRoster: number > 0, twice));

    /// <summary>Classes of all platforms.</summary>
    public static Gen<GeneratedClass> Any { get; } = Gen.Select(
        Gen.OneOf("canvas", "moodle", "moodle flat", "gradescope", "blackboard", "brightspace", "brightspace flat", "git", "folders"),
        Pupils.Array[3, 9],
        (platform, pupils) => new GeneratedClass(
            platform, [.. pupils.DistinctBy(pupil => pupil.Login).Select((pupil, i) => pupil with { Number = i + 1 })]));

    /// <summary>The rows of the roster, with a title, a member of staff and a total. It has the platform's ids, if it has any.</summary>
    public string[] RosterRows =>
    [
        "Distributed systems",
        $"Login,Name,Email,Role,{(Platform == "canvas" ? "Canvas ID" : Platform.StartsWith("moodle", StringComparison.Ordinal) ? "Identifier" : "Seat")}",
        .. Students.Where(pupil => pupil.IsOnRoster).Select(pupil =>
            $"{pupil.Login},{pupil.Name},u{pupil.Number}@example.edu,Student,{(Platform == "canvas" ? "" : "Participant ")}{pupil.Number}"),
        "absent,No Show,absent@example.edu,Student,",
        "teacher,Tea Cher,teacher@example.edu,Teacher,",
        "Total,,,,",
    ];

    /// <summary>The files of the download, each with the student who handed it in, if any.</summary>
    public IEnumerable<(string File, Pupil? Owner)> Files => Students
        .SelectMany(
            pupil => pupil.Files.SelectMany((file, i) => PathsOf(pupil, file, (100 * pupil.Number) + i)),
            (pupil, path) => (path, (Pupil?)pupil))
        .Concat(((string[])[".DS_Store", "notes.txt", .. Platform == "gradescope" ? [Metadata()] : (string[])[]])
            .Select(file => (file, (Pupil?)null)));

    /// <inheritdoc/>
    public override string ToString() => string.Join('\n', Files.Select(file => file.File).Concat(RosterRows));

    private string Metadata() => "submission_metadata.yml\n" + string.Concat(Students.Where(pupil => pupil.Files.Length > 0).Select(pupil =>
        $"submission_{pupil.Number}:\n  :submitters:\n  - :name: {pupil.Name}\n    :email: u{pupil.Number}@example.edu\n"));

    private IEnumerable<string> PathsOf(Pupil pupil, string file, int number)
    {
        string sortable = string.Concat($"{pupil.Family}{pupil.Given}".Where(char.IsLetter)).ToLower(CultureInfo.InvariantCulture);
        int[] days = pupil.IsTwice ? [9, 15] : [15];
        return Platform switch
        {
            "canvas" => [$"{sortable}_{(pupil.IsTwice ? "LATE_" : "")}{pupil.Number}_{number}_{file}"],
            "moodle" => [$"{pupil.Name}_{pupil.Number}_assignsubmission_file/{file}", $"{pupil.Name}_{pupil.Number}_assignsubmission_onlinetext/{number}.html"],
            "moodle flat" => [$"{pupil.Name}_{pupil.Number}_assignsubmission_file_{file}"],
            "gradescope" => [$"submission_{pupil.Number}/{file}"],
            "blackboard" => days.Select(day => $"Lab_2_{pupil.Login}_attempt_2026-10-{day:00}-10-00-00").SelectMany(attempt =>
                file == pupil.Files[0] ? [$"{attempt}_{file}", $"{attempt}.txt\nName: {pupil.Name} ({pupil.Login})\n"] : (string[])[$"{attempt}_{file}"]),
            "brightspace" => days.Select(day => $"{pupil.Number}-55 - {pupil.Login} {pupil.Name} - Oct {day}, 2026 930 AM/{file}"),
            "brightspace flat" => days.Select(day => $"{pupil.Number}-55 - {pupil.Login} {pupil.Name} - Oct {day}, 2026 930 AM - {file}"),
            "git" => [$"cs1-raft-{pupil.Login}/{file}"],
            _ => [$"{pupil.Login}/{file}"],
        };
    }

    /// <summary>A student, with the files that the student hands in, perhaps twice or late.</summary>
    internal sealed record Pupil(string Given, string Family, string Login, string[] Files, bool IsOnRoster, bool IsTwice)
    {
        /// <summary>The platform's number.</summary>
        public int Number { get; init; }

        /// <summary>The full name.</summary>
        public string Name => $"{Given} {Family}";
    }
}
