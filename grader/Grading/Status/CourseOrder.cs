using Labs.Grader.Files;
using Labs.Grader.Submissions;

namespace Labs.Grader.Grading;

/// <summary>Finds the order in which students should solve the labs, from the links on the course's overview page.</summary>
internal static class CourseOrder
{
    /// <summary>Lists the labs in the order in which <c>labs/README.md</c> links to them. Labs without a link follow, by name.</summary>
    public static IReadOnlyList<string> Of(LabCatalog catalog)
    {
        string page = Read(Path.Combine(catalog.LabsFolder, "README.md"));
        return [.. catalog.Labs().OrderBy(lab => OffsetOfLink(page, lab))];
    }

    private static int OffsetOfLink(string page, string lab)
    {
        int offset = page.IndexOf($"]({lab}/README.md)", StringComparison.Ordinal);
        return offset < 0 ? int.MaxValue : offset;
    }

    private static string Read(string path)
    {
        try
        {
            return File.Exists(path) ? TextDecoder.Decode(InputFile.Read(path)).Text : "";
        }
        catch (InputException)
        {
            // An unreadable page only loses the order, which is no reason to fail the command.
            return "";
        }
    }
}
