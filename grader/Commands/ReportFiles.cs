using System.CommandLine;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Declares the options with which <c>labs grade</c> saves its outcome, such as <c>--json</c> and <c>--junit</c>, and writes those
/// files.</summary>
/// <remarks>Call <see cref="Check"/> before grading, and <see cref="Write"/> afterwards. <see cref="Write"/> relies on a course setting
/// that <see cref="Check"/> loads. A new format needs an option, an entry in <see cref="Options"/>, and a line in
/// <see cref="Write"/>.</remarks>
internal sealed class ReportFiles(CommandContext context)
{
    private readonly Option<string?> _json = FileOption("--json", $"Write the result to this file, in the schema {ResultFile.Schema}");
    private readonly Option<string?> _markdown = FileOption(
        "--markdown", "Write a report in Markdown to this file, for example for a job summary");
    private readonly Option<string?> _junit = FileOption("--junit", "Write a JUnit report to this file");
    private readonly Option<string?> _classroom = FileOption(
        "--classroom",
        "Write the points to this file for GitHub Classroom, as one line of base64. In your workflow, pass that line to the action "
        + "autograding-grading-reporter: set its input 'runners: NAME', and put the line into the variable NAME_RESULTS");
    private readonly Option<string?> _classroom50 = FileOption(
        "--classroom50", $"Write a result.json for Classroom 50 to this file, in the schema {Classroom50File.Schema}");
    private readonly Option<string?> _gradescope = FileOption("--gradescope", "Write a results.json for Gradescope to this file");

    // Whether Gradescope shows the results of hidden scenarios only after the grades are published.
    private bool _withholdsHidden;

    public IEnumerable<Option<string?>> Options => [_json, _markdown, _junit, _classroom, _classroom50, _gradescope];

    /// <summary>Whether <c>--json</c> is given, which saves the result in the grader's own format.</summary>
    public bool HasResult(ParseResult parsed) => parsed.GetValue(_json) is not null;

    /// <summary>Whether any other file is requested, that is, a report for people or for a platform.</summary>
    public bool HasReport(ParseResult parsed) => Options.Except([_json]).Any(option => parsed.GetValue(option) is not null);

    /// <summary>Checks early, before hours of grading, that all files can be written, and reads the course's settings for them.</summary>
    /// <exception cref="InputException">A file can't be written, or two options name the same file.</exception>
    public void Check(ParseResult parsed)
    {
        _withholdsHidden = parsed.GetValue(_gradescope) is not null && CourseSettings.Load(LabCatalog.Find(context).Course).WithholdHidden;
        UserPath[] paths = [.. Options.Select(parsed.GetValue).Select(context.PathOf).OfType<UserPath>()];
        foreach (var path in paths) OutputFile.Check(path);
        var pathsByFile = paths.GroupBy(path => RealPath.Of(path)).Where(same => !IsStream(same.Key));
        if (pathsByFile.FirstOrDefault(same => same.Count() > 1) is { } twice)
            throw new InputException($"{twice.First()} is given for several reports; name a different file for each");
    }

    /// <summary>Writes all requested files. If one fails, the others are still written.</summary>
    /// <exception cref="InputException">Some files couldn't be written. The message has the error for each.</exception>
    public void Write(ParseResult parsed, StudentReport report)
    {
        var errors = new List<string>();
        Write(_json, stream => ResultFile.Write(stream, report.Result));
        Write(_markdown, stream => MarkdownFile.Write(stream, report));
        Write(_junit, stream => JUnitFile.Write(stream, report));
        Write(_classroom, stream => ClassroomFile.Write(stream, report));
        Write(_classroom50, stream => Classroom50File.Write(stream, report, Submission(report.Result)));
        Write(_gradescope, stream => GradescopeFile.Write(stream, report, _withholdsHidden));
        if (errors.Count > 0) throw new InputException(string.Join('\n', errors));

        void Write(Option<string?> option, Action<Stream> write)
        {
            if (context.PathOf(parsed.GetValue(option)) is not { } path) return;
            try
            {
                OutputFile.Write(path, write);
            }
            catch (InputException error)
            {
                errors.Add(error.Message);
            }
        }
    }

    // Several reports may go to the same terminal or pipe, as with /dev/stdout. Such a stream looks like an empty file, so it is recognized
    // by its folder.
    private static bool IsStream(string realPath) =>
        Path.GetDirectoryName(realPath) is "/dev" or "/dev/fd" or "/dev/pts" || realPath.StartsWith("/proc/", StringComparison.Ordinal);

    // Classroom 50 needs details of the submission that come from environment variables.
    private ClassroomSubmission Submission(LabResult result) =>
        ClassroomSubmission.Read(context.Variable, result.Lab, result.Submission, DateTimeOffset.UtcNow);

    private static Option<string?> FileOption(string name, string description) => Inputs.Value(name, "FILE", description);
}
