using System.CommandLine;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>The result files that the command line asks for.</summary>
internal sealed class ReportFiles(CommandContext context)
{
    private readonly Option<string?> _json = Option("--json", $"Write the result to this file, in the schema {ResultFile.Schema}");
    private readonly Option<string?> _markdown = Option("--markdown", "Write a report in Markdown to this file, for example for a job summary");
    private readonly Option<string?> _junit = Option("--junit", "Write a JUnit report to this file");
    private readonly Option<string?> _classroom = Option(
        "--classroom",
        "Write the points to this file for GitHub Classroom, as one line of base64. In your workflow, pass that line to the action "
        + "autograding-grading-reporter: set its input 'runners: NAME', and put the line into the variable NAME_RESULTS");
    private readonly Option<string?> _classroom50 = Option(
        "--classroom50", $"Write a result.json for Classroom 50 to this file, in the schema {Classroom50File.Schema}");
    private readonly Option<string?> _gradescope = Option("--gradescope", "Write a results.json for Gradescope to this file");
    private bool _withholdsHidden;

    public IEnumerable<Option<string?>> Options => [_json, _markdown, _junit, _classroom, _classroom50, _gradescope];

    public bool HasResult(ParseResult parsed) => parsed.GetValue(_json) is not null;

    /// <summary>Whether a file for people or a platform is asked for, and not just the result.</summary>
    public bool HasReport(ParseResult parsed) => Options.Except([_json]).Any(option => parsed.GetValue(option) is not null);

    /// <summary>Checks early, before hours of grading, that all files can be written, and reads the course's settings for them.</summary>
    /// <exception cref="InputException">A file can't be written, or two options name the same file.</exception>
    public void Check(ParseResult parsed)
    {
        _withholdsHidden = parsed.GetValue(_gradescope) is not null && CourseSettings.Load(LabCatalog.Find(context).Course).WithholdHidden;
        UserPath[] paths = [.. Options.Select(parsed.GetValue).Select(context.PathOf).OfType<UserPath>()];
        foreach (var path in paths) OutputFile.Check(path);
        var files = paths.GroupBy(path => RealPath.Of(path)).Where(same => !IsStream(same.Key));
        if (files.FirstOrDefault(same => same.Count() > 1) is { } twice)
            throw new InputException($"{twice.First()} is given for several reports; name a different file for each");
    }

    /// <summary>Writes the files.</summary>
    /// <remarks>If one can't be written, the others are written anyway.</remarks>
    /// <exception cref="InputException">A file can't be written.</exception>
    public void Write(ParseResult parsed, StudentReport report)
    {
        var failed = new List<string>();
        Write(_json, stream => ResultFile.Write(stream, report.Result));
        Write(_markdown, stream => MarkdownFile.Write(stream, report));
        Write(_junit, stream => JUnitFile.Write(stream, report));
        Write(_classroom, stream => ClassroomFile.Write(stream, report));
        Write(_classroom50, stream => Classroom50File.Write(stream, report, Submission(report.Result)));
        Write(_gradescope, stream => GradescopeFile.Write(stream, report, _withholdsHidden));
        if (failed.Count > 0) throw new InputException(string.Join('\n', failed));

        void Write(Option<string?> option, Action<Stream> write)
        {
            if (context.PathOf(parsed.GetValue(option)) is not { } path) return;
            try
            {
                OutputFile.Write(path, write);
            }
            catch (InputException error)
            {
                failed.Add(error.Message);
            }
        }
    }

    // Several reports may go to the same terminal or pipe, as with /dev/stdout. They look like empty files, so the folder decides.
    private static bool IsStream(string realPath) =>
        Path.GetDirectoryName(realPath) is "/dev" or "/dev/fd" or "/dev/pts" || realPath.StartsWith("/proc/", StringComparison.Ordinal);

    private ClassroomSubmission Submission(LabResult result) =>
        ClassroomSubmission.Read(context.Variable, result.Lab, result.Submission, DateTimeOffset.UtcNow);

    private static Option<string?> Option(string name, string description) => Inputs.Value(name, "FILE", description);
}
