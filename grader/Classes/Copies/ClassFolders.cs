using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>The downloads and results folders that one run of <c>labs copies</c> compares.</summary>
/// <param name="Lab">The lab that the class was given.</param>
/// <param name="Class">The folder with the class's work.</param>
/// <param name="Outside">The folders with other work, such as last year's.</param>
/// <param name="Output">The folder for the pages.</param>
/// <param name="Settings">Says how to read the class's folder if it is a download.</param>
internal sealed record ClassFolders(
    LabCatalog Catalog, Lab Lab, UserPath Class, IReadOnlyList<UserPath> Outside, UserPath Output, ImportSettings Settings)
{
    /// <summary>Reads each submission's files of <see cref="Lab"/> itself, or of one lab that it builds on.</summary>
    public ComparedClass Read(Lab compared, StarterCode starter)
    {
        // A submission needn't contain the labs that aren't compared.
        var settings = Settings.WithLab(Catalog, Lab, withReference: [.. Lab.BuildsOn.Except([compared.Name])]);
        var all = ReadFolder(Class, settings);
        // This class's roster and platform don't apply to outside work.
        foreach (var folder in Outside)
            all.AddOutsideWork(ReadFolder(folder, settings with { Roster = Roster.None, Platform = null }), NameOf(folder));
        return all;

        ComparedClass ReadFolder(UserPath folder, ImportSettings import)
        {
            var read = new ComparedClass(Catalog, compared, starter);
            if (ComparedClass.IsResults(folder)) read.ReadResults(folder);
            else read.ReadDownload(folder, Output, import);
            return read;
        }
    }

    // Returns the shortest end of a folder's path that no other outside folder has, such as '2025/results' beside '2024/results'.
    private string NameOf(UserPath folder)
    {
        string[] parts = PartsOf(folder);
        return string.Join('/', Enumerable.Range(1, parts.Length).Select(parts.TakeLast)
            .FirstOrDefault(end => Outside.Count(other => PartsOf(other).TakeLast(end.Count()).SequenceEqual(end)) == 1, parts));

        static string[] PartsOf(UserPath path) =>
            Path.GetFullPath(path).Split(Path.DirectorySeparatorChar, StringSplitOptions.RemoveEmptyEntries);
    }
}
