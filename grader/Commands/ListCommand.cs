using System.CommandLine;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs list [LAB]</c>, which lists the labs, or one lab's parts and scenarios.</summary>
/// <remarks>An instructor can drop a part of a lab by removing it from <c>lab.json</c>. Both lists leave out the scenarios of such parts
/// (see <see cref="DroppedParts"/>).</remarks>
internal sealed class ListCommand(CommandContext context) : LabsCommand(context, "list", "Lists the labs, or the scenarios of one lab.")
{
    private readonly Argument<string> _lab = Inputs.Lab(context, " (default: list the labs instead of scenarios)", isOptional: true);

    protected override Symbol[] Symbols => [_lab];

    protected override int Run(ParseResult parsed)
    {
        var report = new ListReport(Screen.Open(Context));
        if (parsed.GetValue(_lab) is { } name)
        {
            var suite = Catalog.LoadSuite(name).Suite;
            report.Print(suite);
            foreach (string line in DroppedParts.Describe(Catalog, suite)) Context.Print(line);
        }
        else
        {
            report.Print([.. Catalog.Labs().Select(lab => DroppedParts.ReadLab(Catalog, lab))]);
        }

        return ExitStatus.Passed;
    }
}
