using System.CommandLine;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;

namespace Labs.Grader.Commands;

/// <summary><c>labs list [LAB]</c>: lists the labs, or a lab's parts and scenarios.</summary>
internal static class ListCommand
{
    public static Command Make(CommandContext context)
    {
        var lab = new Argument<string?>("LAB") { Description = "A lab whose scenarios to list", Arity = ArgumentArity.ZeroOrOne };
        var command = new Command("list", "Lists the labs, or the scenarios of one lab.") { lab };
        command.SetAction(parsed =>
        {
            var catalog = LabCatalog.Find(context);
            var report = new ListReport(Screen.Open(context));
            if (parsed.GetValue(lab) is { } name) report.Print(catalog.Open(name).Suite);
            else report.Print([.. catalog.Labs().Select(catalog.LabOf)]);
            return ExitStatus.Passed;
        });
        return command;
    }
}
