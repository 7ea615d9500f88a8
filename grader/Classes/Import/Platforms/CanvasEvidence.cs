using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Detects whether a class's download is from the learning platform Canvas, or only has file names of a similar shape.</summary>
/// <remarks>
/// <para>Canvas writes <c>AUTHOR_ID_NUMBER_FILE</c>, as in <c>riveraana_11_2210_lab.zip</c>. Once parsed, 'riveraana' is the <c>Author</c>,
/// 11 the <c>AuthorId</c> (the user's id), and 2210 the <c>Number</c> (the file's id). But a name that a student has chosen, such as
/// <c>alice_2026_10_15.zip</c>, fits that pattern too, and reading it as Canvas's would yield false ids.</para>
/// <para>So a download counts as Canvas's only if the other folders and archives don't outnumber the names that fit. In addition, either
/// one name must have a feature that is specific to Canvas, or the names must not look as if people had chosen them.</para>
/// </remarks>
internal static partial class CanvasEvidence
{
    // If all names have the same user id, and there are more archives than this, they more likely belong to several students.
    private const int ArchivesOfOneUserMax = 2;

    /// <summary>Counts the download's top-level files and folders whose names fit Canvas's pattern; returns 0 if the download doesn't seem
    /// to be from Canvas.</summary>
    public static int Count(IReadOnlyList<ClassEntry> entries, Roster roster)
    {
        var files = (
            from entry in entries
            let parses = CanvasFileName.PossibleParses(entry.Name)
            where parses.Count > 0
            select new ParsedEntry(entry, parses[0], HasOneReading: parses.Count == 1)).ToList();

        // A container is a folder or an archive.
        int otherSubmissions = entries.Except(files.Select(file => file.Entry)).Count(entry => entry.IsContainer);
        if (files.Count == 0 || files.Count < otherSubmissions) return 0;

        return files.Exists(HasFeatureOfCanvas) || !LookHandNamed(files, roster) ? files.Count : 0;
    }

    // These features occur in Canvas's downloads, but not in a folder of students' archives:
    // - a C# file outside any archive;
    // - a submitted text or link, whose Number is 0;
    // - the mark 'LATE' in the name;
    // - an anonymous name, whose Author is empty.
    private static bool HasFeatureOfCanvas(ParsedEntry file)
    {
        bool isLooseWork = !file.Entry.IsContainer && (file.Name.Number == 0 || ClassEntry.IsCode(file.Entry.Name));
        return isLooseWork || file.Name.IsLate || file.Name.Author.Length == 0;
    }

    private static bool LookHandNamed(List<ParsedEntry> files, Roster roster)
    {
        // A name such as 'team_1_123_456_lab.zip' may be from user 1 or user 123, so it is no evidence here.
        var users = files.Where(file => file.HasOneReading).GroupBy(file => file.Name.AuthorId, file => file.Name).ToList();

        // A real user has one name, but 'alice_2026_10_15.zip' and 'bob_2026_10_16.zip' would both be from user 2026.
        bool mostUsersHaveSeveralNames = users.Count(user => user.DistinctBy(name => name.Author).Count() > 1) * 2 > users.Count;
        bool mostAreNamedByHand = files.Count(file => file.HasOneReading && IsNamedByHand(file.Name, roster)) * 2 > files.Count;
        bool allShareOneUnlikelyUser = users is [var only] && only.Count() == files.Count && IsUnlikelyUser(only.Key, files);
        return mostUsersHaveSeveralNames || mostAreNamedByHand || allShareOneUnlikelyUser;
    }

    // Names with a common prefix, such as 'ds_2026_4006831_rivera.zip' and 'ds_2026_4006832_oberg.zip', look like the files of one user. A
    // download may really have just one user, but hardly a user with many archives, or with several files and a year as the id.
    private static bool IsUnlikelyUser(string id, List<ParsedEntry> files)
    {
        bool isYear = id is ['2', '0', _, _];
        return files.Count(file => file.Entry.IsContainer) > ArchivesOfOneUserMax || (files.Count > 1 && isYear);
    }

    // Canvas writes the student's name and two ids of its own. If a date, a student number or a login stands in their place, Canvas did not
    // write the name. HasOwnId tests whether a text is a student number or a login on the roster.
    private static bool IsNamedByHand(CanvasFileName name, Roster roster)
    {
        if (Date().IsMatch($"{name.Number}") || roster.HasOwnId($"{name.Number}")) return true;

        // Person holds the author's name and Canvas id. Clearing the name makes the roster match by that id alone.
        bool isKnownCanvasId = roster.Index.Find(name.Person with { Name = "" }).Candidates.Count > 0;
        if (isKnownCanvasId) return false;

        // A roster may have Canvas's ids under a heading for student numbers, and a login such as 'riveraana' may equal Canvas's form of
        // the name. So neither is evidence if the author is a student's name in that form: in lowercase, and without spaces.
        bool hasNameInCanvasForm =
            !name.Author.Any(letter => char.IsUpper(letter) || letter is ' ' or '_') && roster.Index.Find(name.Person).Candidates.Count > 0;
        return !hasNameInCanvasForm && (roster.HasOwnId(name.AuthorId) || roster.HasOwnId(name.Author));
    }

    // 20261015, 202610152110 or 20261015211005.
    [GeneratedRegex(
        "^20[0-9]{2}(0[1-9]|1[0-2])[0-3][0-9]([0-9]{4}|[0-9]{6})?$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Date();

    /// <summary>A file or folder with the most likely parse of its name. <paramref name="HasOneReading"/> is false if the name can also be
    /// parsed in another way.</summary>
    private sealed record ParsedEntry(ClassEntry Entry, CanvasFileName Name, bool HasOneReading);
}
