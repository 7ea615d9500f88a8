using Labs.Grader.Files;
using Labs.Grader.Submissions;

namespace Labs.Grader.Updating;

/// <summary>Detects material that a course may prefer to withhold, in the files that it gives to students.</summary>
/// <remarks>There are two kinds: the hints in a lab's pages, and the hidden scenarios in <c>labs/LAB/tests/Hidden</c>, which are kept back
/// for the final grade. Reports name this material, so that an instructor who forgot to leave it out notices the mistake.</remarks>
internal static class Disclosures
{
    /// <summary>Describes what the given files disclose, in distinct phrases such as "the hints of raft".</summary>
    /// <param name="paths">Paths relative to the repository's root, with forward slashes.</param>
    /// <param name="read">Returns the content of a file. It is called only for Markdown pages.</param>
    public static IEnumerable<string> FindIn(IEnumerable<string> paths, Func<string, byte[]> read) =>
        paths.Select(path => DisclosureIn(path, read)).OfType<string>().Distinct();

    private static string? DisclosureIn(string path, Func<string, byte[]> read)
    {
        if (path.Split('/', 3) is not ["labs", var lab, var pathInLab]) return null;
        if (SuiteInputs.IsHidden(pathInLab)) return $"the hidden scenarios of {lab}";
        if (Path.GetExtension(path) != ".md") return null;
        // In a lab's pages, every collapsible <details> block counts as a hint.
        bool hasHints = TextDecoder.Decode(read(path)).Text.Contains("</details>", StringComparison.OrdinalIgnoreCase);
        return hasHints ? $"the hints of {lab}" : null;
    }
}
