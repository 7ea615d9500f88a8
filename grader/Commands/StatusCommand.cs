using System.CommandLine;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Grader.Updating;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary><c>labs status</c>: shows the last points of each lab, without compiling or running anything.</summary>
internal sealed class StatusCommand(CommandContext context)
    : LabsCommand(context, "status", "Shows your last points in each lab and part, and what to do next.")
{
    private readonly Argument<string> _lab = Inputs.Lab(context, isOptional: true);

    protected override Symbol[] Symbols => [_lab];

    protected override int Run(ParseResult parsed)
    {
        string? chosen = parsed.GetValue(_lab);
        var labs = (chosen is null ? CourseOrder.Of(Catalog) : [Catalog.Require(chosen)])
            .Select(name => new LabStatus(Catalog, DroppedParts.LabWithout(Catalog, name)))
            .ToLookup(lab => lab.IsBegun || chosen is not null);
        var edits = new CourseEdits(Catalog);
        if (edits.Interruption is { } interruption) Context.Print($"{interruption}{Environment.NewLine}");
        foreach (var lab in labs[true])
        {
            Context.Cancel.ThrowIfCancellationRequested();
            Context.Print(string.Join(Environment.NewLine, lab.Lines().Append("")));
        }

        foreach (string line in edits.FileLines(labs.SelectMany(some => some).Select(lab => lab.Name))) Context.Print(line);
        if (labs[false].Any()) Context.Print($"Not begun: {string.Join(", ", labs[false].Select(lab => lab.Name))}");
        if (!labs[true].Any()) Context.Print($"  next: choose a lab in labs/README.md, and run {ShellWord.Launcher} watch LAB");
        return ExitStatus.Passed;
    }
}
