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
        // ChoiceOf says which code to compile: the submission, and any stand-ins for its earlier labs. A compile error is thrown as an
        // InputException, which the caller prints. Violations are the places where code that compiles breaks a rule.
        var (submission, violations) = LoadedSubmission.Check(suite, ChoiceOf(parsed), Context.Cancel);
        foreach (string line in WarningLines.FormatWithCode(submission)) Context.Print(line);
        if (submission.Warnings.Count > 0) Context.Print("");
        // ToTerminalPaths rewrites the submission's relative paths, so that they can be opened from the terminal.
        foreach (string line in BrokenRules.Lines(violations)) Context.Print(submission.ToTerminalPaths(line));
        // Notes say how the submission was read, for example that a missing file came from the starter code. PlainText.Line makes their
        // untrusted text safe to print.
        foreach (string note in submission.Notes) Context.Print($"Note: {submission.ToTerminalPaths(PlainText.Line(note))}");
        if (violations.Count > 0) return ExitStatus.WrongInput;
        string files = submission.FileCount == 1 ? "1 file compiles and breaks" : $"{submission.FileCount:N0} files compile and break";
        Context.Print($"{suite.Suite.Lab.Name}, {submission.Name}: {files} no rule.");
        return ExitStatus.Passed;
    }
}
