using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The places where the failures of a submission are read.</summary>
internal static class ReportPlaces
{
    /// <summary>Returns the terminal of the user who runs the command.</summary>
    public static ReportPlace InTerminal(this LoadedSubmission submission, LabCatalog catalog)
    {
        var replay = submission.Replay.InTerminal(catalog);
        return submission.InFiles() with
        {
            PathFor = text => submission.FromHere(SectionLinks.WithLines(text, catalog.Course)),
            CommandsFor = (scenario, report) => [report.IsUnwritten ? replay.Watch() : replay.For(scenario.Name, report.Seed)],
            ModelAdviceFor = replay.ModelAdvice,
            ShrinkCommand = replay.ForLast("shrink"),
            Folder = catalog.Here,
            Root = catalog.Root,
            FileFor = path => SourcePaths.FromHere(catalog, path),
            Models = submission.Job.Models,
            Submission = replay.Submission is { } given ? PathToKeep(given, catalog) : null,
            References = replay.WithReference,
        };
    }

    /// <summary>Returns the place of results and their pictures, which are read on other machines.</summary>
    public static ReportPlace InFiles(this LoadedSubmission submission) => new(submission.Replay.Lab)
    {
        PathFor = SourcePaths.InRepository,
        TextOf = submission.Sources.TextOf,
        IsOwn = submission.Sources.Has,
    };

    // The next command may run in another folder, and the repository may move.
    private static string? PathToKeep(string submission, LabCatalog catalog)
    {
        string full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(submission, catalog.Here));
        if (full == catalog.DefaultSubmission) return null;
        string relative = Path.GetRelativePath(catalog.Root, full).Replace('\\', '/');
        return relative.StartsWith("..", StringComparison.Ordinal) ? full : relative;
    }
}
