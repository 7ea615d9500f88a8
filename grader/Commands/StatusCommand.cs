using System.CommandLine;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Grader.Updating;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs status [LAB]</c>, which shows a student's latest points in each lab, and the command to run next.</summary>
/// <remarks>The points come from stored results, so the student's code is neither compiled nor run. The command also warns if the
/// repository differs from what the course handed out, because the instructor's grade may then differ.</remarks>
internal sealed class StatusCommand(CommandContext context)
    : LabsCommand(context, "status", "Shows your last points in each lab and part, and what to do next.")
{
    private readonly Argument<string> _lab = Inputs.Lab(context, isOptional: true);

    protected override Symbol[] Symbols => [_lab];

    protected override int Run(ParseResult parsed)
    {
        string? chosen = parsed.GetValue(_lab);
        // A lab is shown in detail if the student has asked for it, or has begun it by editing or running it. The others are only named.
        // ReadLab reads a lab's settings, without the scenarios of any part (A, B, ...) that the course has dropped.
        var labsByIsShown = (chosen is null ? CourseOrder.Of(Catalog) : [Catalog.Require(chosen)])
            .Select(name => new LabStatus(Catalog, DroppedParts.ReadLab(Catalog, name)))
            .ToLookup(lab => lab.IsBegun || chosen is not null);
        var edits = new CourseEdits(Catalog);
        // Warn first if 'labs update' was interrupted, because the repository may then mix files of two releases.
        if (edits.Interruption is { } interruption) Context.Print($"{interruption}{Environment.NewLine}");
        foreach (var lab in labsByIsShown[true])
        {
            Context.Cancel.ThrowIfCancellationRequested();
            Context.Print(string.Join(Environment.NewLine, lab.Lines().Append("")));
        }

        // Name the course's files, such as tests, that the student has edited, added or removed.
        foreach (string line in edits.EditWarnings(labsByIsShown.SelectMany(group => group).Select(lab => lab.Name)))
            Context.Print(line);
        if (labsByIsShown[false].Any())
            Context.Print($"Not begun: {string.Join(", ", labsByIsShown[false].Select(lab => lab.Name))}");
        if (!labsByIsShown[true].Any())
            Context.Print($"  next: choose a lab in labs/README.md, and run {ShellWord.Launcher} watch LAB");
        return ExitStatus.Passed;
    }
}
