using System.CommandLine;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary><c>labs replay LAB</c>: runs one trial again and prints its events.</summary>
internal sealed class ReplayCommand
{
    private readonly Argument<string> _lab = Inputs.Lab();
    private readonly Option<string> _scenario = Inputs.ScenarioName("The scenario's name (default: the one in the schedule)");
    private readonly Option<ulong?> _seed = Inputs.Seed("The trial's own seed, as shown in a report (default: the one in the schedule)");
    private readonly Option<string?> _release = Inputs.Release();
    private readonly Option<string?> _submission = Inputs.Submission();
    private readonly Option<string[]> _withReference = Inputs.WithReference();
    private readonly Option<string?> _schedule = new("--schedule")
    {
        HelpName = "FILE",
        Description = "Inject only the faults listed in this file, which 'labs shrink' wrote",
    };

    private readonly Option<string?> _plan = PlanInput.Option("Run the steps of a search in this file, which you can edit");
    private readonly Option<string?> _trace = new("--trace") { HelpName = "FILE", Description = "Write the events to this file, one JSON object on each line" };
    private readonly Option<string?> _html = Inputs.Html();
    private readonly Option<string?> _server = new("--server")
    {
        HelpName = "0,2",
        Description = "Print only the events of these servers, and faults",
    };

    private readonly Option<int?> _last = Inputs.Count("--last", "Print only the last N lines of events", 1_000_000);
    private readonly CommandContext _context;

    private ReplayCommand(CommandContext context)
    {
        _context = context;
        _scenario.Required = false;
    }

    public static Command Make(CommandContext context)
    {
        var replay = new ReplayCommand(context);
        var command = new Command("replay", "Repeats one trial and shows its events.")
        {
            replay._lab, replay._scenario, replay._seed, replay._release, replay._submission, replay._withReference,
            replay._schedule, replay._plan, replay._trace, replay._html, replay._server, replay._last,
        };
        command.Validators.Add(result => PlanInput.RequireTrial(result, [replay._schedule, replay._plan], replay._scenario, replay._seed));
        command.SetAction(replay.Run);
        return command;
    }

    private static (string Name, object? Value)[] Fields(TraceEvent happened, LoadedSubmission submission) =>
    [
        ("id", happened.Id), ("cause", happened.Cause), ("call", happened.Call), ("incarnation", happened.Incarnation),
        ("peer", happened.Peer), ("type", happened.Type), ("size", happened.Size),
        ("state", happened.State is { } state ? TraceText.State(state) : null),
        ("source", happened.Source is { } line ? submission.FromHere(line.ToString()) : null),
    ];

    private int Run(ParseResult parsed)
    {
        var trace = _context.PathOf(parsed.GetValue(_trace));
        if (trace is not null) OutputFile.Check(trace);
        var html = _context.PathOf(parsed.GetValue(_html));
        if (html is not null) OutputFile.Check(html);
        var catalog = LabCatalog.Find(_context);
        var scenarios = new ScenarioSource(catalog, catalog.Open(parsed.GetRequiredValue(_lab)), _context.Cancel);
        var plan = PlanInput.Read(parsed, _context, _plan, scenarios, _scenario, _seed, _schedule);
        var schedule = _context.PathOf(parsed.GetValue(_schedule)) is { } file
            ? ScheduleInput.Read(file, scenarios, parsed.GetValue(_scenario), parsed.GetValue(_seed))
            : null;
        var attempt = plan?.Plan.Attempt ?? schedule?.Attempt;
        string name = plan?.Plan.Scenario ?? schedule?.Scenario ?? parsed.GetRequiredValue(_scenario);
        var scenario = scenarios.Find(name);
        ulong seed = attempt?.Seed ?? parsed.GetRequiredValue(_seed)!.Value;
        var choice = new SubmissionChoice(catalog, _context.PathOf(parsed.GetValue(_submission)), parsed.GetValue(_withReference) ?? []);
        var submission = scenarios.Load(choice);

        // Runs the trial as it was graded, then in another process with events. The result must be the same.
        using var pool = new WorkerPool(size: 1, WorkerLimits.Default);
        var order = attempt is null ? new TrialOrder(scenario.Name, 0, seed) : TrialOrder.For(scenario, attempt);
        var graded = pool.RunAlone(submission.Job, order, _context.Cancel);
        plan?.Check(graded);
        order = order with { KeepTrace = true, Schedule = order.Schedule ?? Schedule.Everything };
        // A trial that the grader had to end has no events.
        var traced = HostEnded.Is(graded) ? graded : pool.RunAlone(submission.Job, order, _context.Cancel);

        var report = new ReplayReport(
            _context.Output, new EventLines(parsed.GetValue(_server), parsed.GetValue(_last)), submission.FromHere);
        report.Print(scenario, graded, traced);
        string? doubt = new RecordedTrial(scenario, name, plan?.Plan.Release ?? parsed.GetValue(_release), schedule)
        {
            IsPlan = plan is not null,
        }.Doubt(graded, CourseRelease.Of(catalog.Root));
        if (plan is not null) report.PrintUnreached(graded);
        if (schedule is not null) report.PrintComparison(schedule, graded, isOtherRelease: doubt is not null);
        if (doubt is not null) _context.Print($"\n{doubt}");
        if (trace is not null)
            OutputFile.Write(trace, stream => TraceFile.Write(stream, traced.Run.Trace.Select(happened =>
                (happened.At, happened.Node, happened.Kind, submission.FromHere(happened.Text), Fields(happened, submission)))));
        if (html is not null)
        {
            string again = plan is not null
                ? submission.Replay.Plan(plan.Path.Shown)
                : submission.Replay.For(scenario.Name, seed, parsed.GetValue(_schedule));
            var page = new RunPage(scenario.Title, traced) { Replays = [again], PathFor = submission.FromHere };
            OutputFile.Write(html, (page with { SourceFolder = _context.Folder }).Write);
            report.PrintPicture(html.Shown);
        }

        new ShownTrials(catalog.Root).Show(ShownTrial.Of(scenarios.Lab, scenario, traced, attempt) with { Picture = html?.Full });
        bool isSame = graded.Verdict == traced.Verdict && graded.Run.TraceHash == traced.Run.TraceHash;
        if (graded.Verdict != Verdict.Passed || !isSame) return ExitStatus.PointsLost;
        return doubt is null ? ExitStatus.Passed : ExitStatus.Undecided;
    }
}
