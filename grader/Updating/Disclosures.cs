using Labs.Grader.Files;
using Labs.Grader.Submissions;

namespace Labs.Grader.Updating;

/// <summary>Names what a handout gives to students although a course can hold it back: hints, and hidden scenarios.</summary>
internal static class Disclosures
{
    /// <summary>Lists them, as in "the hints of LAB".</summary>
    /// <param name="read">Returns the content of a page.</param>
    public static IEnumerable<string> In(IEnumerable<string> paths, Func<string, byte[]> read) =>
        paths.Select(path => Of(path, read)).OfType<string>().Distinct();

    private static string? Of(string path, Func<string, byte[]> read)
    {
        if (path.Split('/', 3) is not ["labs", var lab, var inLab]) return null;
        if (SuiteInputs.IsHidden(inLab)) return $"the hidden scenarios of {lab}";
        if (Path.GetExtension(path) != ".md") return null;
        bool hasFold = TextDecoder.Decode(read(path)).Text.Contains("</details>", StringComparison.OrdinalIgnoreCase);
        return hasFold ? $"the hints of {lab}" : null;
    }
}
