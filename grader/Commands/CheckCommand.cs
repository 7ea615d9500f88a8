using System.CommandLine;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;

namespace Labs.Grader.Commands;

/// <summary><c>labs check LAB</c>: compiles a submission and checks it against the rules, without running a trial.</summary>
internal static class CheckCommand
{
    public static Command Make(CommandContext context)
    {
        var lab = Inputs.Lab();
        var given = Inputs.Submission();
        var withReference = Inputs.WithReference();
        var command = new Command("check", "Compiles a submission and lists the rules that it breaks, without running it.")
        {
            lab, given, withReference,
        };
        command.SetAction(parsed =>
        {
            var catalog = LabCatalog.Find(context);
            var suite = catalog.Open(parsed.GetRequiredValue(lab));
            var (submission, violations) = LoadedSubmission.Check(
                suite, new(catalog, context.PathOf(parsed.GetValue(given)), parsed.GetValue(withReference) ?? []), context.Cancel);
            foreach (string line in WarningLines.Of(submission, WarningLines.AllMax)) context.Print(line);
            foreach (string line in BrokenRules.Lines(violations)) context.Print(submission.FromHere(line));
            foreach (string note in submission.Notes) context.Print($"Note: {submission.FromHere(PlainText.Line(note))}");
            if (violations.Count > 0) return ExitStatus.WrongInput;
            string files = submission.Files == 1 ? "1 file compiles and breaks" : $"{submission.Files:N0} files compile and break";
            context.Print($"{suite.Suite.Lab.Name}, {submission.Name}: {files} no rule.");
            return ExitStatus.Passed;
        });
        return command;
    }
}
