using System.CommandLine;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;

namespace Labs.Grader.Commands;

/// <summary><c>labs watch LAB</c>: runs the last failure again whenever a file is saved.</summary>
internal static class WatchCommand
{
    public static Command Make(CommandContext context)
    {
        var lab = Inputs.Lab();
        var part = Inputs.Part();
        var scenario = Inputs.ScenarioPattern();
        var submission = Inputs.Submission();
        var withReference = Inputs.WithReference();
        var mine = Inputs.Mine();
        var command = new Command("watch", "Compiles and runs your code each time you save, and shows what to look at next.")
        {
            lab, part, scenario, submission, withReference, mine,
        };
        command.SetAction(parsed =>
        {
            var catalog = LabCatalog.Find(context);
            var suite = catalog.Open(parsed.GetRequiredValue(lab));
            var (parts, pattern, isMine) = (parsed.GetValue(part), parsed.GetValue(scenario), parsed.GetValue(mine));
            var scenarios = isMine ? [] : ScenarioChoice.ChooseWithoutMine(catalog, suite.Suite, parts, pattern);
            var choice = new SubmissionChoice(catalog, context.PathOf(parsed.GetValue(submission)), parsed.GetValue(withReference) ?? []);
            var report = new WatchReport(Screen.Open(context), catalog, suite.Suite.Lab.Name);
            using var session = new WatchSession(suite, choice, scenarios, report)
            {
                ChooseMine = own => isMine ? ScenarioChoice.Choose(own.Require(), parts, pattern) : own.Suite.Scenarios,
                Findings = choice is { Given: null, WithReference: [] } ? new WatchFindings(catalog, suite.Suite.Lab.Name) : null,
            };
            try
            {
                session.Run(context.Cancel);
            }
            catch (OperationCanceledException) when (context.Cancel.IsCancellationRequested)
            {
                // Ctrl-C is the normal way to end this command.
            }

            return ExitStatus.Passed;
        });
        return command;
    }
}
