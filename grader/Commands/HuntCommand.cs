using System.CommandLine;
using System.ComponentModel;
using System.Diagnostics;
using Labs.Grader.Questions;
using Labs.Grader.Terminal;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs hunt LAB</c>, a debugging exercise: it plants a bug in a copy of the student's code, shows a run that fails,
/// and asks which line was changed.</summary>
/// <remarks>
/// <para><see cref="Hunt"/> looks for a one-line change that shows only after a fault, such as a crash, and later takes the guesses. A lab
/// is divided into <i>parts</i> (A, B, ...). With <c>--part</c>, the changed code must still pass the earlier parts.</para>
/// <para>This class shows the failing run, as text and as a <i>picture</i> (an HTML diagram). Neither may contain source lines, which could
/// give the answer away. The exit status is 0 only if the student finds the line.</para>
/// </remarks>
internal sealed class HuntCommand(CommandContext context)
    : LabsCommand(context, "hunt", "Plants a bug in a hidden copy of your solution, shows a run that fails, and asks for the line.")
{
    private readonly Option<string?> _part = Inputs.Part();
    private readonly Option<ulong?> _seed = Inputs.Seed("Repeat the hunt with this seed (default: a new hunt)");
    private readonly Option<string?> _html = Inputs.Value(
        "--html", "FILE", "Write the picture of the run to this file, and open no browser (default: a file in .labs/)");

    protected override Symbol[] Symbols => [LabArgument, _part, _seed, SubmissionOption, ReferenceOption, ModelOption, _html];

    // "parts" is the value of --part, or null. hasAvoidedLines says whether the search skipped lines that recent hunts had changed.
    private static string NoBugMessage(string? parts, bool hasAvoidedLines) =>
        $"no {(hasAvoidedLines ? "new " : "")}bug was found that shows only after a fault"
        + (parts is null ? "" : $" of part {parts}, and in no earlier part")
        + (hasAvoidedLines
            ? "; the next hunt may repeat one of your last hunts"
            : "; hunt in a later part, or first solve more of the lab");

    // Opens the file in a browser, but only if a user is at the terminal and has a desktop. Without a desktop, the system might start a
    // text-mode browser in this terminal.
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
        // The choice says which code to run. CheckReferences throws if --with-reference or --with-model is invalid for this lab.
        var choice = ChoiceOf(parsed);
        choice.CheckReferences(suite.Suite.Lab);
        var picture = PathOf(parsed, _html) ?? (UserPath)Path.Combine(Catalog.Root, ".labs", suite.Suite.Lab.Name, "hunt.html");
        if (parsed.GetValue(_html) is null) OutputFile.CreateFolder(Path.GetDirectoryName(picture)!);
        // Fail before the search for a bug if the picture can't be written.
        OutputFile.Check(picture);
        ulong seed = parsed.GetValue(_seed) ?? Seeds.Parse("random");
        var dialogue = Dialogue.FromContext(Context);
        dialogue.Say($"Planting a bug in a copy of your code; your files stay as they are. To repeat this hunt, add --seed {Seeds.Format(seed)}.");

        // A new hunt avoids the lines that recent hunts changed. A hunt that is repeated with --seed avoids the same lines as the first
        // time, so that it finds the same bug in the same code.
        var recentHunts = new LastHunts(Catalog, suite.Suite.Lab.Name);
        var avoidedLines = recentHunts.Avoided(parsed.GetValue(_seed));
        // CompileAndUse compiles the student's code, and provides a sandboxed runner for the search.
        var hunt = QuizTrialRunner.CompileAndUse(suite, choice, runner => Hunt.Plant(runner, scenarios, seed, avoidedLines), Context);
        // Record the changed line for later hunts. If the search found nothing while avoiding lines, record that too, which lets the next
        // hunt use those lines again.
        if (hunt is not null || avoidedLines.Count > 0) recentHunts.Add(seed, hunt?.Change, avoidedLines);
        if (hunt is null) throw new InputException(NoBugMessage(parsed.GetValue(_part), hasAvoidedLines: avoidedLines.Count > 0));
        OutputFile.Write(picture, hunt.WriteDiagram);
        dialogue.Say($"\nOne line was changed, and this run of '{hunt.Failing.Scenario.Title}' now fails:\n");
        // Retell the run in plain sentences. WithoutCode removes source lines and stack frames, as WriteDiagram does for the picture.
        foreach (string line in Story.Of(hunt.Failing.Result.WithoutCode().Run)) dialogue.Say(line);
        dialogue.Say($"\nThe picture of the run: {picture}\n");
        if (parsed.GetValue(_html) is null) Open(picture);
        // Play takes guesses until the student finds the line or gives up. It returns null if the input ends first.
        bool? isFound = hunt.Play(dialogue);
        if (isFound is null) dialogue.Say($"The input has ended. To go on with this hunt, add --seed {Seeds.Format(seed)}.");
        return isFound == true ? ExitStatus.Passed : ExitStatus.PointsLost;
    }
}
