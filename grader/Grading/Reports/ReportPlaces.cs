using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Creates the <see cref="ReportDestination"/> for a submission's failures, which adapts a report's paths and commands to where it
/// will be read: in the user's terminal, or in a file.</summary>
internal static class ReportPlaces
{
    /// <summary>Returns the settings for the user's terminal: paths open from the working directory, reports suggest commands, and failures
    /// may be saved in the repository.</summary>
    public static ReportDestination InTerminal(this LoadedSubmission submission, LabCatalog catalog)
    {
        var commands = submission.Commands.InTerminal(catalog);
        return submission.InFiles() with
        {
            // AddLineNumbers makes a link to a README's section open at that line when it is clicked in an editor's terminal.
            PathFor = text => submission.ToTerminalPaths(SectionLinks.AddLineNumbers(text, catalog.Course)),
            // There is no point in replaying code that is not written yet, so suggest "watch" instead.
            CommandsFor = (scenario, report) => [report.IsUnwritten ? commands.Watch() : commands.ReplayTrial(scenario.Name, report.Seed)],
            ModelAdviceFor = commands.ModelAdvice,
            ShrinkCommand = commands.ForLastTrial("shrink"),
            // PathFor's results are relative to Folder. Pictures and failed trials are saved under RepositoryRoot.
            Folder = catalog.WorkingFolder,
            RepositoryRoot = catalog.Root,
            SavedPathFor = path => SourcePaths.FromHere(catalog, path),
            // These three are saved with a failure, so that a later command or a debugger runs the same code: the submission, and the
            // earlier labs that the suite's fakes (Models) or the reference solutions replaced.
            Models = submission.Job.Models,
            Submission = commands.Submission is { } given ? SubmissionPathToSave(given, catalog) : null,
            References = commands.WithReference,
        };
    }

    /// <summary>Returns the settings for result files and <i>pictures</i> (HTML diagrams of runs), which are read on other machines: paths
    /// are relative to the repository, no command is suggested, and nothing is saved.</summary>
    public static ReportDestination InFiles(this LoadedSubmission submission) => new(submission.Commands.Lab)
    {
        PathFor = SourcePaths.InRepository,
        SourceTextOf = submission.Sources.TextOf,
        IsStudentLine = submission.Sources.Has,
    };

    // A later command may run in another folder, and the repository may move. So the saved path is relative to the repository's root, or
    // absolute if it lies outside. Null stands for the default submission.
    private static string? SubmissionPathToSave(string submission, LabCatalog catalog)
    {
        string full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(submission, catalog.WorkingFolder));
        if (full == catalog.DefaultSubmission) return null;
        string relative = Path.GetRelativePath(catalog.Root, full).Replace('\\', '/');
        return relative.StartsWith("..", StringComparison.Ordinal) ? full : relative;
    }
}
