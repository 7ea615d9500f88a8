using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Labs.Grader.Classes;

/// <summary>Gives each submission a unique name that is safe as a folder name, in terminal output and in a table cell.</summary>
/// <remarks>The names come from uploads, so they can contain anything. A submission's results are stored under its name, so the same
/// download must get the same names in every run. A change to the naming would orphan existing results.</remarks>
internal static class SubmissionNames
{
    private const int LengthMax = 80;

    /// <summary>Names the submissions, and sorts them by name.</summary>
    /// <param name="submissions">For each submission, its attempts, the latest first. An attempt is the files and folders that were handed
    /// in together.</param>
    /// <param name="results">The results of earlier runs, whose names are kept.</param>
    public static IEnumerable<(string Name, IReadOnlyList<Upload[]> Attempts)> Assign(
        IEnumerable<IReadOnlyList<Upload[]>> submissions, ResultsLayout results)
    {
        var groups = submissions.Select(attempts => (Name: NameOf(attempts[0], results), Attempts: attempts))
            .GroupBy(submission => submission.Name, StringComparer.OrdinalIgnoreCase)
            .ToList();
        var taken = groups.Select(same => same.Key).ToHashSet(StringComparer.OrdinalIgnoreCase);
        // Names can collide, as with 'ana/' and 'ana.zip', or 'Ana' and 'ana'. All colliding names are numbered, as in 'ana (1 of 2)'.
        return groups
            .SelectMany(same =>
                same.Count() == 1
                    ? same
                    : same.Select((one, i) => (ClaimUnusedName($"{one.Name} ({i + 1} of {same.Count()})"), one.Attempts)))
            .OrderBy(submission => submission.Item1, StringComparer.OrdinalIgnoreCase)
            .ThenBy(submission => submission.Item1, StringComparer.Ordinal);

        string ClaimUnusedName(string name) => taken.Add(name) ? name : ClaimUnusedName($"{name}_");
    }

    // The name is normally Upload.Submission, which was parsed from the learning platform's naming scheme. But an earlier run may have read
    // the download as plain folders, and named the submission after its only folder or archive. If a result exists under that name, keep
    // the name.
    private static string NameOf(Upload[] uploads, ResultsLayout results) =>
        uploads is [{ Entry.IsContainer: true } only] && only.Entry.NameWithoutArchiveEnding != only.Submission
            && Sanitize(only.Entry.NameWithoutArchiveEnding) is var entryName
            && results.HasResult(entryName)
            ? entryName
            : Sanitize(uploads[0].Submission);

    // Returns a name unchanged if it is already safe. Any other name is cleaned up and gets a hash of the original, so that 'a?b' and 'a*b'
    // stay distinct.
    private static string Sanitize(string name)
    {
        string safe = string.Concat(name.Take(LengthMax).Select(character => IsAllowed(character) ? character : '_')).Trim();
        // A name must not be empty, '.' or '..', or collide with a file that the grader writes beside the submissions' folders.
        if (safe.All(character => character == '.') || ResultsLayout.IsReserved(safe)) safe += "_";
        return safe == name ? name : $"{safe}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)))[..8]}";
    }

    // Combining marks are allowed, because some systems write an umlaut as a base letter followed by a mark.
    private static bool IsAllowed(char character) =>
        char.IsLetterOrDigit(character)
        || " ._-+,()[]@'&".Contains(character, StringComparison.Ordinal)
        || char.GetUnicodeCategory(character) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark;
}
