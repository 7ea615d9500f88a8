using System.CommandLine;
using System.CommandLine.Parsing;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary><c>labs replay LAB</c>: runs one trial again and prints its events.</summary>
internal sealed class ReplayCommand(CommandContext context) : LabsCommand(context, "replay", "Repeats one trial and shows its events.")
{
    private readonly Argument<string> _lab = Inputs.Lab(context, " (default: that of the last failure)", isOptional: true);
    private readonly Option<string?> _scenario =
        Inputs.ScenarioName("The scenario's name (default: the one in the schedule, or the last failure)");
    private readonly Option<ulong?> _seed = Inputs.Seed("The trial's own seed, as shown in a report (default: the one in the schedule)");
    private readonly Option<string?> _release = Inputs.Release();
    private readonly Option<string?> _schedule = Inputs.Value(
        "--schedule", "FILE", "Inject only the faults listed in this file, which 'labs shrink' wrote");

    private readonly Option<string?> _plan = Inputs.Value("--plan", "FILE", "Run the steps of a search in this file, which you can edit");
    private readonly Option<string?> _trace = Inputs.Value(
        "--trace", "FILE", "Write the events to this file, one JSON object on each line");
    private readonly Option<string?> _html = Inputs.Html();
    private readonly Option<string?> _server = Inputs.Value(
        "--server", "0,2", "Print only the events of these servers, with the calls inside them, and faults");

    private readonly Option<string?> _field = Inputs.Value(
        "--field", "NAME", "Print only the changes of this field or key of your code, such as _table, _table.k1 or k1, and faults");

    private readonly Option<int?> _last = Inputs.Count("--last", "Print only the last N lines of events", 1_000_000);
    private readonly Option<bool> _verbose = Inputs.Flag("--verbose", "Print all evidence of the failure, with its events and code");

    protected override Symbol[] Symbols =>
    [
        _lab, _scenario, _seed, _release, SubmissionOption, ReferenceOption, ModelOption, _schedule, _plan, _trace, _html, _server,
        _field, _last, _verbose,
    ];

    protected override void Validate(CommandResult result) => PlanInput.RequireTrial(result, _lab, [_schedule, _plan], _scenario, _seed);

    private static (string Name, object? Value)[] Fields(TraceEvent happened, LoadedSubmission submission) =>
    [
        ("id", happened.Id), ("cause", happened.Cause), ("call", happened.Call), ("incarnation", happened.Incarnation),
        ("peer", happened.Peer), ("type", happened.Type), ("size", happened.Size),
        ("state", happened.State is { } state ? TraceText.State(state) : null),
        ("source", happened.Source is { } line ? submission.FromHere(line.ToString()) : null),
    ];

    protected override int Run(ParseResult parsed)
    {
        var (trace, html) = (OutputOf(parsed, _trace), OutputOf(parsed, _html));
        var last = Inputs.FirstGiven(parsed, _scenario, _schedule, _plan) is null ? LastFailure.In(Catalog, parsed.GetValue(_lab)) : null;
        var scenarios = new ScenarioSource(Catalog, Catalog.Open(last?.Lab ?? parsed.GetRequiredValue(_lab)), Context.Cancel);
        var plan = PlanInput.Read(parsed, Context, _plan, scenarios, _scenario, _seed, _schedule);
        var schedule = PathOf(parsed, _schedule) is { } file
            ? ScheduleInput.Read(file, scenarios, parsed.GetValue(_scenario), parsed.GetValue(_seed))
            : null;
        var shrunk = last?.Attempt.Schedule.Keys is null ? null : last.Attempt;
        var attempt = plan?.Plan.Attempt ?? schedule?.Attempt ?? shrunk;
        string name = plan?.Plan.Scenario ?? schedule?.Scenario ?? last?.Scenario ?? parsed.GetRequiredValue(_scenario)!;
        var scenario = scenarios.Find(name);
        ulong seed = attempt?.Seed ?? last?.Attempt.Seed ?? parsed.GetRequiredValue(_seed)!.Value;
        var submission = scenarios.Load(ChoiceOf(parsed).OnCodeOf(last, Context.Print));

        var order = attempt is null ? new TrialOrder(scenario.Name, 0, seed) : TrialOrder.For(scenario, attempt);
        string? field = parsed.GetValue(_field);
        var withEvents = order with { KeepTrace = true, KeepFields = true, Schedule = order.Schedule ?? Schedule.Everything };
        var (graded, traced) = TrialReplay.Run(submission.Job, order, withEvents, Context.Cancel);
        plan?.Check(graded);

        var events = new EventLines(parsed.GetValue(_server), parsed.GetValue(_last));
        var report = new ReplayReport(Screen.Open(Context), events, submission) { IsVerbose = parsed.GetValue(_verbose) };
        string again = plan is not null
            ? submission.Replay.Plan(plan.Path.Shown)
            : submission.Replay.For(scenario.Name, seed, parsed.GetValue(_schedule));
        var place = submission.InTerminal(Catalog).Offering(shrunk is null ? again : submission.Replay.ForLast("replay"));
        var shown = ShownFailure.OfRun(scenario, traced, place, new RunOrigin(attempt));
        report.Print(scenario, graded, traced, shown, field);
        string? doubt = new RecordedTrial(scenario, name, plan?.Plan.Release ?? parsed.GetValue(_release), schedule)
        {
            IsPlan = plan is not null,
        }.Doubt(graded, CourseRelease.Of(Catalog.Root));
        if (plan is not null) report.PrintUnreached(graded);
        if (schedule is not null) report.PrintComparison(schedule, graded, isOtherRelease: doubt is not null);
        if (doubt is not null) Context.Print($"\n{doubt}");
        if (trace is not null)
            OutputFile.Write(trace, stream => TraceFile.Write(stream, traced.Run.Trace.Select(happened =>
                (happened.At, happened.Node, happened.Kind, submission.FromHere(happened.Text), Fields(happened, submission)))));
        if (html is not null)
        {
            OutputFile.Write(html, shown.Page() ?? throw new GraderException($"the picture {html.Shown} could not be made"));
            report.PrintPicture(html.Shown);
        }

        shown.Keep(html?.Full);
        if (graded.Verdict != Verdict.Passed || !ShownFailure.IsSameRun(scenario, graded, traced)) return ExitStatus.PointsLost;
        return doubt is null ? ExitStatus.Passed : ExitStatus.Undecided;
    }
}
