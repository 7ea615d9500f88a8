using Labs.Grader.Files;
using Labs.Grader.Submissions;

namespace Labs.Grader.Grading;

/// <summary>The order in which a course wants its labs to be solved.</summary>
internal static class CourseOrder
{
    /// <summary>Lists the labs in the order in which <c>labs/README.md</c> links to them. All others follow by name.</summary>
    public static IReadOnlyList<string> Of(LabCatalog catalog)
    {
        string page = Read(Path.Combine(catalog.LabsFolder, "README.md"));
        return [.. catalog.Labs().OrderBy(lab => PlaceIn(page, lab))];
    }

    private static int PlaceIn(string page, string lab)
    {
        int place = page.IndexOf($"]({lab}/README.md)", StringComparison.Ordinal);
        return place < 0 ? int.MaxValue : place;
    }

    private static string Read(string path)
    {
        try
        {
            return File.Exists(path) ? TextDecoder.Decode(InputFile.Read(path)).Text : "";
        }
        catch (InputException)
        {
            // The status is useful in any order.
            return "";
        }
    }
}
