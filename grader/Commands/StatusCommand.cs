using System.CommandLine;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Grader.Updating;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary><c>labs status</c>: shows the last points of each lab, without compiling or running anything.</summary>
internal static class StatusCommand
{
    public static Command Make(CommandContext context)
    {
        var lab = Inputs.Lab();
        lab.Arity = ArgumentArity.ZeroOrOne;
        var command = new Command("status", "Shows your last points in each lab and part, and what to do next.") { lab };
        command.SetAction(parsed => Run(LabCatalog.Find(context), parsed.GetValue(lab), context));
        return command;
    }

    private static int Run(LabCatalog catalog, string? chosen, CommandContext context)
    {
        var labs = (chosen is null ? catalog.Labs() : [catalog.Require(chosen)]).Select(name => new LabStatus(catalog, catalog.LabOf(name)))
            .ToLookup(lab => lab.IsBegun || chosen is not null);
        var edits = new CourseEdits(catalog);
        if (edits.Interruption is { } interruption) context.Print($"{interruption}{Environment.NewLine}");
        foreach (var lab in labs[true])
        {
            context.Cancel.ThrowIfCancellationRequested();
            context.Print(string.Join(Environment.NewLine, lab.Lines().Append("")));
        }

        foreach (string line in edits.FileLines(labs.SelectMany(some => some).Select(lab => lab.Name))) context.Print(line);
        if (labs[false].Any()) context.Print($"Not begun: {string.Join(", ", labs[false].Select(lab => lab.Name))}");
        if (!labs[true].Any()) context.Print($"  next: choose a lab in labs/README.md, and run {ShellWord.Launcher} watch LAB");
        return ExitStatus.Passed;
    }
}
