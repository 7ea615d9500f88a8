using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Labs.Grader.Classes;

/// <summary>Gives each submission a distinct name that can be a folder, a line in a terminal and a cell of a table.</summary>
internal static class SubmissionNames
{
    private const int LengthMax = 80;

    /// <summary>Names the submissions, and sorts them by name.</summary>
    public static IEnumerable<(string Name, IReadOnlyList<Upload[]> Attempts)> Of(
        IEnumerable<IReadOnlyList<Upload[]>> submissions, ResultsLayout results)
    {
        var groups = submissions.Select(attempts => (Name: NameOf(attempts[0], results), Attempts: attempts))
            .GroupBy(one => one.Name, StringComparer.OrdinalIgnoreCase)
            .ToList();
        var taken = groups.Select(same => same.Key).ToHashSet(StringComparer.OrdinalIgnoreCase);
        // A folder and an archive may have the same name, and names may differ only in case.
        return groups
            .SelectMany(same =>
                same.Count() == 1 ? same : same.Select((one, i) => (Free($"{one.Name} ({i + 1} of {same.Count()})"), one.Attempts)))
            .OrderBy(one => one.Item1, StringComparer.OrdinalIgnoreCase)
            .ThenBy(one => one.Item1, StringComparer.Ordinal);

        string Free(string name) => taken.Add(name) ? name : Free($"{name}_");
    }

    // A batch that was begun with the entries read as plain folders keeps its results.
    private static string NameOf(Upload[] uploads, ResultsLayout results) =>
        uploads is [{ Entry.IsContainer: true } only] && only.Entry.Stem != only.Submission && Safe(only.Entry.Stem) is var plain
            && results.HasResult(plain)
            ? plain
            : Safe(uploads[0].Submission);

    // A hash keeps names distinct after characters were replaced.
    private static string Safe(string name)
    {
        string safe = string.Concat(name.Take(LengthMax).Select(letter => IsPlain(letter) ? letter : '_')).Trim();
        if (safe.All(letter => letter == '.') || ResultsLayout.IsReserved(safe)) safe += "_";
        return safe == name ? name : $"{safe}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)))[..8]}";
    }

    // Some systems write an umlaut as a letter and a separate mark.
    private static bool IsPlain(char letter) =>
        char.IsLetterOrDigit(letter)
        || " ._-+,()[]@'&".Contains(letter, StringComparison.Ordinal)
        || char.GetUnicodeCategory(letter) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark;
}
