using System.Text.Json;
using Labs.Grader.Submissions;

namespace Labs.Grader.Authoring;

/// <summary>Generates a lab's solution filter, with which an IDE loads only the projects for that lab instead of the whole
/// course.</summary>
internal static class SlnFilter
{
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true, NewLine = "\n" };

    /// <summary>Creates the file <c>labs/LAB/LAB.slnf</c>.</summary>
    /// <param name="needed">The names of the folders in <c>labs/</c> that the lab depends on, including its own.</param>
    /// <param name="paths">The paths of the files in the students' repository, relative to its root.</param>
    public static SourceFile Create(string lab, IEnumerable<string> needed, IEnumerable<string> paths)
    {
        // The dependencies must be listed too: Visual Studio doesn't build an unloaded project, even if a loaded project refers to it.
        string[] folders = [.. needed.Select(name => $"labs/{name}/")];
        string[] projects =
        [
            .. paths.Where(path => path.EndsWith(".csproj", StringComparison.Ordinal))
                .Where(path => folders.Any(folder => path.StartsWith(folder, StringComparison.Ordinal)))
                .Order(StringComparer.Ordinal)
                .Select(path => path.Replace('/', '\\')),
        ];
        var filter = new { solution = new { path = $@"..\..\{CourseLayout.Solution}", projects } };
        return new SourceFile($"labs/{lab}/{lab}.slnf", JsonSerializer.SerializeToUtf8Bytes(filter, Indented));
    }
}
