using System.CommandLine;
using System.ComponentModel;
using System.Diagnostics;
using Labs.Grader.Questions;
using Labs.Grader.Terminal;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary><c>labs hunt LAB</c>: plants a bug in a copy of the student's code, and asks for its line.</summary>
internal sealed class HuntCommand(CommandContext context)
    : LabsCommand(context, "hunt", "Plants a bug in a hidden copy of your solution, shows a run that fails, and asks for the line.")
{
    private readonly Option<string?> _part = Inputs.Part();
    private readonly Option<ulong?> _seed = Inputs.Seed("Repeat the hunt with this seed (default: a new hunt)");
    private readonly Option<string?> _html = Inputs.Value(
        "--html", "FILE", "Write the picture of the run to this file, and open no browser (default: a file in .labs/)");

    protected override Symbol[] Symbols => [LabArgument, _part, _seed, SubmissionOption, ReferenceOption, ModelOption, _html];

    private static string NoBug(string? parts, bool hasAvoided) =>
        $"no {(hasAvoided ? "new " : "")}bug was found that shows only after a fault"
        + (parts is null ? "" : $" of part {parts}, and in no earlier part")
        + (hasAvoided ? "; the next hunt may repeat one of your last hunts" : "; hunt in a later part, or first solve more of the lab");

    // Without a desktop, the system might start a browser in this terminal.
    private void Open(string path)
    {
        bool hasDesktop = !OperatingSystem.IsLinux()
            || ((string[])["DISPLAY", "WAYLAND_DISPLAY"]).Any(name => Context.Variable(name) is { Length: > 0 });
        if (!Context.IsInteractive || !hasDesktop) return;
        try
        {
            Process.Start(new ProcessStartInfo(path) { UseShellExecute = true })?.Dispose();
        }
        catch (Win32Exception)
        {
            // The path was printed, so the student can open the file.
        }
    }

    protected override int Run(ParseResult parsed)
    {
        var suite = OpenLab(parsed);
        var scenarios = ScenarioChoice.Choose(suite.Suite, parsed.GetValue(_part), patterns: null);
        var choice = ChoiceOf(parsed);
        choice.CheckReferences(suite.Suite.Lab);
        var picture = PathOf(parsed, _html) ?? (UserPath)Path.Combine(Catalog.Root, ".labs", suite.Suite.Lab.Name, "hunt.html");
        if (parsed.GetValue(_html) is null) OutputFile.CreateFolder(Path.GetDirectoryName(picture)!);
        OutputFile.Check(picture);
        ulong seed = parsed.GetValue(_seed) ?? Seeds.Parse("random");
        var dialogue = Dialogue.On(Context);
        dialogue.Say($"Planting a bug in a copy of your code; your files stay as they are. To repeat this hunt, add --seed {Seeds.Format(seed)}.");

        var last = new LastHunts(Catalog, suite.Suite.Lab.Name);
        var avoided = last.Avoided(parsed.GetValue(_seed));
        var hunt = Runner.Use(suite, choice, runner => Hunt.Plant(runner, scenarios, seed, avoided), Context);
        if (hunt is not null || avoided.Count > 0) last.Add(seed, hunt?.Change, avoided);
        if (hunt is null) throw new InputException(NoBug(parsed.GetValue(_part), hasAvoided: avoided.Count > 0));
        OutputFile.Write(picture, hunt.Draw);
        dialogue.Say($"\nOne line was changed, and this run of '{hunt.Failing.Scenario.Title}' now fails:\n");
        foreach (string line in Story.Of(hunt.Failing.Result.WithoutCode().Run)) dialogue.Say(line);
        dialogue.Say($"\nThe picture of the run: {picture}\n");
        if (parsed.GetValue(_html) is null) Open(picture);
        bool? isFound = hunt.Play(dialogue);
        if (isFound is null) dialogue.Say($"The input has ended. To go on with this hunt, add --seed {Seeds.Format(seed)}.");
        return isFound == true ? ExitStatus.Passed : ExitStatus.PointsLost;
    }
}
