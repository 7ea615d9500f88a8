using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Decides whether the names in a download are Canvas's, or only look like them.</summary>
/// <remarks>Canvas writes <c>NAME_USER_NUMBER_FILE</c>, as in <c>riveraana_11_2210_lab.zip</c>. But names that people choose may have two
/// numbers, too. So such names count as Canvas's only if other folders and archives don't outnumber them. Then it is enough that one name
/// has a feature that only Canvas has, or that nothing suggests that people chose the names.</remarks>
internal static partial class CanvasEvidence
{
    private const int ArchivesOfOneUserMax = 2;

    /// <summary>Counts the entries with Canvas's names; 0 if the download is not from Canvas.</summary>
    public static int Count(IReadOnlyList<ClassEntry> entries, Roster roster)
    {
        var files = (
            from entry in entries
            let readings = CanvasDownload.Readings(entry.Name)
            where readings.Count > 0
            select new NamedFile(entry, readings[0], HasOneReading: readings.Count == 1)).ToList();
        int otherSubmissions = entries.Except(files.Select(file => file.Entry)).Count(entry => entry.IsContainer);
        if (files.Count == 0 || files.Count < otherSubmissions) return 0;

        return files.Exists(HasFeatureOfCanvas) || !AreLookalikes(files, roster) ? files.Count : 0;
    }

    // These features occur in Canvas's downloads, but not in a folder of students' archives: a C# file outside any archive, a text or a
    // link (whose number is 0), a late mark, or an anonymous name.
    private static bool HasFeatureOfCanvas(NamedFile file)
    {
        bool isLooseWork = !file.Entry.IsContainer && (file.Name.Number == 0 || ClassEntry.IsCode(file.Entry.Name));
        return isLooseWork || file.Name.IsLate || file.Name.Author.Length == 0;
    }

    private static bool AreLookalikes(List<NamedFile> files, Roster roster)
    {
        var users = files.Where(file => file.HasOneReading).GroupBy(file => file.Name.AuthorId, file => file.Name).ToList();

        // A real user has one name, but 'alice_2026_10_15.zip' and 'bob_2026_10_16.zip' would both be from user 2026.
        bool mostUsersHaveSeveralNames = users.Count(user => user.DistinctBy(name => name.Author).Count() > 1) * 2 > users.Count;
        bool mostAreNamedByHand = files.Count(file => file.HasOneReading && IsNamedByHand(file.Name, roster)) * 2 > files.Count;
        bool areAllOfOneFalseUser = users is [var only] && only.Count() == files.Count && IsUnlikelyUser(only.Key, files);
        return mostUsersHaveSeveralNames || mostAreNamedByHand || areAllOfOneFalseUser;
    }

    // Names with a common beginning, such as 'ds_2026_4006831_rivera.zip' and 'ds_2026_4006832_oberg.zip', look like one user's files.
    private static bool IsUnlikelyUser(string id, List<NamedFile> files)
    {
        bool isYear = id is ['2', '0', _, _];
        return files.Count(file => file.Entry.IsContainer) > ArchivesOfOneUserMax || (files.Count > 1 && isYear);
    }

    // Canvas writes the student's name and two ids of its own. If a date, a student number or a login stands in their place, Canvas did not
    // write the name.
    private static bool IsNamedByHand(CanvasDownload name, Roster roster)
    {
        if (Date().IsMatch($"{name.Number}") || roster.HasOwnId($"{name.Number}")) return true;

        bool isKnownCanvasId = roster.Index.Find(name.Person with { Name = "" }).Rows.Count > 0;
        if (isKnownCanvasId) return false;
        if (roster.HasOwnId(name.AuthorId)) return true;

        // A login may be the same as the student's name, so it counts only if it fits nobody as a name.
        return roster.HasOwnId(name.Author) && roster.Index.Find(name.Person).Rows.Count == 0;
    }

    // 20261015, 202610152110 or 20261015211005.
    [GeneratedRegex(
        "^20[0-9]{2}(0[1-9]|1[0-2])[0-3][0-9]([0-9]{4}|[0-9]{6})?$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Date();

    /// <summary>An entry with the most likely reading of its name.</summary>
    private sealed record NamedFile(ClassEntry Entry, CanvasDownload Name, bool HasOneReading);
}
