using System.CommandLine;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary><c>labs shrink LAB</c>: shrinks a failing trial and prints its events.</summary>
internal sealed class ShrinkCommand
{
    private const int JobsMax = 1024;

    private readonly Argument<string> _lab = Inputs.Lab();
    private readonly Option<string> _scenario = Inputs.ScenarioName();
    private readonly Option<ulong?> _seed = Inputs.Seed("The failing trial's own seed, as shown in a report");
    private readonly Option<string?> _plan = PlanInput.Option("Shrink the plan of a search in this file, instead of a seed's trial");
    private readonly Option<string?> _release = Inputs.Release();
    private readonly Option<string?> _submission = Inputs.Submission();
    private readonly Option<string[]> _withReference = Inputs.WithReference();
    private readonly Option<string?> _out = new("--out")
    {
        HelpName = "FILE",
        Description = $"The file for the shrunk run: {ScheduleFile.Schema}, or for a search {PlanFile.Format} (default: a file in .labs/)",
    };

    private readonly Option<int?> _jobs = Inputs.Count(
        "--jobs", "The number of runs to try at the same time (default: one for each processor)", JobsMax);

    private readonly Option<TimeSpan?> _timeLimit = Inputs.TimeLimit("The longest time for the search", TimeLimits.Shrink);

    private readonly Option<string?> _html = Inputs.Html();
    private readonly CommandContext _context;

    private ShrinkCommand(CommandContext context)
    {
        _context = context;
        _scenario.Required = false;
    }

    public static Command Make(CommandContext context)
    {
        var shrink = new ShrinkCommand(context);
        var command = new Command("shrink", "Shrinks a failing trial: removes the faults that it doesn't need, and describes the run that remains.")
        {
            shrink._lab, shrink._scenario, shrink._seed, shrink._plan, shrink._release, shrink._submission, shrink._withReference,
            shrink._out, shrink._jobs, shrink._timeLimit, shrink._html,
        };
        command.Validators.Add(result => PlanInput.RequireTrial(result, [shrink._plan], shrink._scenario, shrink._seed));
        command.SetAction(shrink.Run);
        return command;
    }

    private int Run(ParseResult parsed)
    {
        var catalog = LabCatalog.Find(_context);
        var scenarios = new ScenarioSource(catalog, catalog.Open(parsed.GetRequiredValue(_lab)), _context.Cancel);
        var plan = PlanInput.Read(parsed, _context, _plan, scenarios, _scenario, _seed);
        string name = plan?.Plan.Scenario ?? parsed.GetRequiredValue(_scenario);
        var scenario = scenarios.Find(name);
        ulong seed = plan?.Plan.Attempt.Seed ?? parsed.GetRequiredValue(_seed)!.Value;
        var failing = plan?.Plan.Attempt ?? new Attempt(seed, scenario.ServersOf(seed), Schedule.Everything);
        var html = _context.PathOf(parsed.GetValue(_html));
        if (html is not null) OutputFile.Check(html);
        if (_context.PathOf(parsed.GetValue(_out)) is { } given) OutputFile.Check(given);
        var choice = new SubmissionChoice(catalog, _context.PathOf(parsed.GetValue(_submission)), parsed.GetValue(_withReference) ?? []);
        var submission = scenarios.Load(choice);
        var files = new ShrunkFiles(catalog, scenario, submission.Replay);
        var path = _context.PathOf(parsed.GetValue(_out)) ?? files.DefaultPath(seed);
        OutputFile.Check(path);

        string? release = plan?.Plan.Release ?? parsed.GetValue(_release);
        string? doubt = new RecordedTrial(scenario, name, release) { IsPlan = plan is not null }.Doubt();
        if (doubt is not null) _context.Print($"{doubt}\n");
        var report = new ShrinkReport(Screen.Open(_context), submission.FromHere);
        var run = new ShrinkRun(
            submission.Job,
            scenario,
            parsed.GetValue(_jobs) ?? Environment.ProcessorCount,
            parsed.GetValue(_timeLimit) ?? TimeLimits.Shrink);
        Shrinker shrinker = null!;
        report.Watch(scenario, seed, () => shrinker = run.Run(failing, report.Progressed, _context.Cancel, first => plan?.Check(first)));

        report.Print(scenario, shrinker, run);
        string replay = files.Save(run.Smallest(shrinker), path);
        var passing = run.FindPassing(shrinker.Best.Attempt, _context.Cancel);
        var page = new RunPage(scenario.Title, run.Traced!) { Replays = [replay], Passing = passing, PathFor = submission.FromHere };
        if (files.Show(shrinker, run.Traced!, page, html) is { } picture) report.PrintPicture(picture);
        report.PrintSaved(path.Shown, replay);

        if (shrinker.Other is { } other)
            report.PrintOther(other, files.Beside(path).Shown, files.Save(other, files.Beside(path)));

        _context.Cancel.ThrowIfCancellationRequested();
        return doubt is null ? ExitStatus.Passed : ExitStatus.Undecided;
    }
}
