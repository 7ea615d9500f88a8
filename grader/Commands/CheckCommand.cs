using System.CommandLine;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs check LAB</c>, which compiles a submission and looks for forbidden code, such as threads or the real clock,
/// without running a trial.</summary>
internal sealed class CheckCommand(CommandContext context)
    : LabsCommand(context, "check", "Compiles a submission, and lists its errors, warnings and forbidden code.")
{
    protected override Symbol[] Symbols => [LabArgument, SubmissionOption, ReferenceOption, ModelOption];

    protected override int Run(ParseResult parsed)
    {
        var suite = OpenLab(parsed);
        var (submission, violations) = LoadedSubmission.Check(suite, ChoiceOf(parsed), Context.Cancel);
        foreach (string line in WarningLines.FormatWithCode(submission)) Context.Print(line);
        if (submission.Warnings.Count > 0) Context.Print("");
        foreach (string line in BrokenRules.Lines(violations)) Context.Print(submission.ToTerminalPaths(line));
        foreach (string note in submission.Notes) Context.Print($"Note: {submission.ToTerminalPaths(PlainText.Line(note))}");
        if (violations.Count > 0) return ExitStatus.WrongInput;
        string files = submission.FileCount == 1 ? "1 file compiles and breaks" : $"{submission.FileCount:N0} files compile and break";
        Context.Print($"{suite.Suite.Lab.Name}, {submission.Name}: {files} no rule.");
        return ExitStatus.Passed;
    }
}
