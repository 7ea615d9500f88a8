using System.CommandLine;
using System.CommandLine.Parsing;
using Labs.Grader.Grading;
using Labs.Grader.Terminal;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs shrink</c>, which makes a failure easier to understand by finding a smaller run that fails in the same
/// way.</summary>
/// <remarks>
/// <para><see cref="ShrinkSession"/> repeats the trial with fewer and fewer of its faults, delays and steps. The smallest run is then
/// printed, drawn, and saved in a file for <c>labs replay</c>.</para>
/// <para>The user names the failing trial in one of three ways:</para>
/// <list type="bullet">
/// <item><c>--plan FILE</c>. A <i>plan</i> lists the steps of one trial of a randomized scenario, which the help calls a
/// <i>search</i>.</item>
/// <item><c>--scenario</c> and <c>--seed</c>.</item>
/// <item>None of these options. The command then takes the <i>last failure</i>, which an earlier command has shown and saved.</item>
/// </list>
/// <para>The exit status says whether shrinking worked, so it is "passed" although the trial fails.</para>
/// </remarks>
internal sealed class ShrinkCommand(CommandContext context) : LabsCommand(
    context, "shrink", "Shrinks a failing trial: removes the faults that it doesn't need, and describes the run that remains.")
{
    private readonly Argument<string> _lab = Inputs.Lab(context, " (default: that of the last failure)", isOptional: true);
    private readonly Option<string?> _scenario = Inputs.ScenarioName("The scenario's name (default: the last failure)");
    private readonly Option<ulong?> _seed = Inputs.Seed("The failing trial's own seed, as shown in a report");
    private readonly Option<string?> _plan = Inputs.Value(
        "--plan", "FILE", "Shrink the plan (a list of steps) in this file, instead of the trial that --seed names");
    private readonly Option<string?> _release = Inputs.Release();
    private readonly Option<string?> _out = Inputs.Value(
        "--out",
        "FILE",
        $"The file for the shrunk run (default: a file in .labs/). A search is saved as a list of steps ({PlanFile.Format}), and any "
        + $"other scenario as a list of faults ({ScheduleFile.Schema}). To get the list of faults for a search, end the name with .json");

    private readonly Option<int?> _jobs = Inputs.Jobs("runs to try");
    private readonly Option<TimeSpan?> _timeLimit = Inputs.TimeLimit("The longest time for the search", TimeLimits.Shrink);
    private readonly Option<string?> _html = Inputs.Html();

    protected override Symbol[] Symbols =>
        [_lab, _scenario, _seed, _plan, _release, SubmissionOption, ReferenceOption, ModelOption, _out, _jobs, _timeLimit, _html];

    // Runs during parsing. It rejects a trial that is named only in part, so Run can rely on GetRequiredValue.
    protected override void Validate(CommandResult result) => Inputs.RequireTrial(result, _lab, files: [_plan], _scenario, _seed);

    protected override int Run(ParseResult parsed)
    {
        // At most one of "last" and "plan" is not null. If both are null, --scenario and --seed name the trial.
        var last = Inputs.FirstGiven(parsed, _scenario, _plan) is null ? LastFailure.Read(Catalog, parsed.GetValue(_lab)) : null;
        var scenarios = new ScenarioLoader(Catalog, Catalog.LoadSuite(last?.Lab ?? parsed.GetRequiredValue(_lab)), Context.Cancel);
        // A plan has its own scenario and seed, so Read throws if --scenario or --seed is given too.
        var plan = PlanInput.Read(parsed, Context, _plan, scenarios, _scenario, _seed);
        string name = plan?.Plan.Scenario ?? last?.Scenario ?? parsed.GetRequiredValue(_scenario)!;
        // Find also compiles the student's own tests if the name is not one of the lab's. It must therefore precede LoadSubmission.
        var scenario = scenarios.Find(name);
        // Some scenarios of a suite only replay a plan file. No seed generates their steps, so the user must name the file itself.
        if (scenario.Plan is { } savedPlan)
            throw new InputException($"{name} is a plan; write --plan {ShellWord.Quote(savedPlan.Path)}");
        ulong seed = plan?.Plan.Attempt.Seed ?? last?.Attempt.Seed ?? parsed.GetRequiredValue(_seed)!.Value;
        // An Attempt holds the inputs that determine a run. Schedule.Everything allows all of the seed's faults, as in an ordinary trial.
        var failing = plan?.Plan.Attempt ?? last?.Attempt ?? new Attempt(seed, scenario.ServersOf(seed), Schedule.Everything);
        // OutputOf and OutputFile.Check throw if a file can't be written, so that a bad path fails before the slow shrinking.
        var (html, outPath) = (OutputOf(parsed, _html), OutputOf(parsed, _out));
        // Shrink the last failure on the same code that it ran on, unless the options choose other code.
        var submission = scenarios.LoadSubmission(ChoiceOf(parsed).WithDefaultsFrom(last, Context.Print));
        var report = new ShrinkReport(Screen.Open(Context));
        var session = new ShrinkSession(Catalog, submission, scenario, report);
        var path = outPath ?? session.Files.DefaultPath(seed);
        OutputFile.Check(path);

        // If another release recorded the trial, its seed may give a different run today. Warn about that, and exit as undecided.
        string? release = plan?.Plan.Release ?? parsed.GetValue(_release);
        string? caveat = new ReplayCaveats(scenario, recordedName: name, release) { IsPlan = plan is not null }.CaveatBeforeRun();
        if (caveat is not null) Context.Print($"{caveat}\n");

        var timeLimit = parsed.GetValue(_timeLimit) ?? TimeLimits.Shrink;
        // Shrink throws if the trial passes. The callback gets the result of the unshrunk trial, and throws if the plan has an invalid
        // step. That can't be checked earlier, because the steps are parsed only as they run.
        var shrunk = session.Shrink(failing, Inputs.JobsIn(parsed, _jobs), timeLimit, Context.Cancel, original => plan?.Check(original));
        var shown = session.PrintAndSave(shrunk, path, isNamedByUser: outPath is not null);
        var picture = Draw(shown, html);
        report.PrintPicture(picture?.Printed);
        // Make the shrunk run the "last failure", which a debugger and later commands use by default.
        shown.SaveForDebugger(picture?.Stored);
        // Best is the smallest failing run.
        report.PrintSaved(path.Shown, session.Files.CommandFor(shrunk.Shrinker.Best, path));

        // A run that failed in a different way during shrinking may show a second bug, so save it too: as x.other.json beside x.json.
        if (shrunk.Shrinker.OtherFailure is { } other)
        {
            var otherPath = session.Files.Beside(path);
            report.PrintMoved(session.Files.Save(other, otherPath, isNamedByUser: false));
            report.PrintOther(other, otherPath.Shown, session.Files.CommandFor(other, otherPath), shown.Report.PathFor);
        }

        // Ctrl-C only ends the shrinking early. Throw for it now, after the smallest run so far has been saved.
        Context.Cancel.ThrowIfCancellationRequested();
        return caveat is null ? ExitStatus.Passed : ExitStatus.Undecided;
    }

    // Writes the picture (an HTML diagram of the run) to --html, or else to its default place in the repository. Returns its path in two
    // forms: to print, and to store with the last failure. Returns null if there is no picture.
    private static (string Printed, string Stored)? Draw(ShownFailure shown, UserPath? html)
    {
        if (html is null)
        {
            // SavePicture also sets Report.Picture, to the path as the user should see it.
            string? drawn = shown.SavePicture();
            return drawn is null ? null : (shown.Report.Picture!, drawn);
        }

        if (shown.RenderPage() is not { } page) return null;
        OutputFile.Write(html, page);
        return (html.Shown, html.Full);
    }
}
