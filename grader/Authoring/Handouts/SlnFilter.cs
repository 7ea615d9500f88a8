using System.Text.Json;
using Labs.Grader.Submissions;

namespace Labs.Grader.Authoring;

/// <summary>Writes a solution filter for a lab, with which an editor loads only this lab instead of the whole course.</summary>
internal static class SlnFilter
{
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true, NewLine = "\n" };

    /// <summary>Creates the file <c>labs/LAB/LAB.slnf</c>.</summary>
    /// <param name="needed">The labs that its projects need, including itself.</param>
    /// <param name="paths">The paths of the handout's files.</param>
    public static SourceFile Of(string lab, IEnumerable<string> needed, IEnumerable<string> paths)
    {
        // Visual Studio doesn't build a project that isn't loaded, even if others refer to it.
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
