using System.CommandLine;
using System.CommandLine.Parsing;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs replay</c>, which runs one trial again and prints its events, so that a student can see how it
/// failed.</summary>
/// <remarks>
/// <para>The trial comes from one of these sources:</para>
/// <list type="bullet">
/// <item><c>--scenario</c> and <c>--seed</c>.</item>
/// <item><c>--schedule</c>: a file that lists the only faults and delays that may happen. It comes from <i>shrinking</i>, which removes
/// those that a failure doesn't need.</item>
/// <item><c>--plan</c>: a file with the steps of a randomized scenario (a <i>search</i>), as editable text.</item>
/// <item>Without any of these, the failure that a command showed last.</item>
/// </list>
/// <para>The trial runs twice: as in a grade, for the verdict (<c>graded</c>), and with tracing, for the events (<c>traced</c>). The runs
/// can differ, for example if the student's logging has side effects, and the exit status then reports a failure.</para>
/// </remarks>
internal sealed class ReplayCommand(CommandContext context) : LabsCommand(context, "replay", "Repeats one trial and shows its events.")
{
    private readonly Argument<string> _lab = Inputs.Lab(context, " (default: that of the last failure)", isOptional: true);
    private readonly Option<string?> _scenario =
        Inputs.ScenarioName("The scenario's name (default: read from the --schedule file; without one, the scenario that failed last)");
    private readonly Option<ulong?> _seed =
        Inputs.Seed("The trial's own seed, as shown in a report (default: read from the --schedule file)");
    private readonly Option<string?> _release = Inputs.Release();
    private readonly Option<string?> _schedule = Inputs.Value(
        "--schedule", "FILE", "Inject only the faults listed in this file, which 'labs shrink' wrote");

    private readonly Option<string?> _plan = Inputs.Value(
        "--plan",
        "FILE",
        "Run the plan in this file. A plan is a list of steps that you can edit; 'labs search' and 'labs shrink' write such files");
    private readonly Option<string?> _trace = Inputs.Value(
        "--trace", "FILE", "Write the events to this file, one JSON object on each line");
    private readonly Option<string?> _html = Inputs.Html();
    private readonly Option<string?> _server = Inputs.Value(
        "--server",
        "0,2",
        "Leave out the events of all other nodes, except for faults. The chosen servers are shown in more detail, with their calls "
        + "to an earlier lab's code");

    private readonly Option<string?> _field = Inputs.Value(
        "--field", "NAME", "Print only the faults, and the changes of one field or key in your code, such as _table, _table.k1 or k1");

    private readonly Option<int?> _last = Inputs.Count(
        "--last",
        "Print only the last N lines of events. By default, a terminal shows the last few before the failure, and a file or pipe gets all",
        1_000_000);

    private readonly Option<bool> _verbose = Inputs.Flag("--verbose", "Print all evidence of the failure, with its events and code");

    protected override Symbol[] Symbols =>
    [
        _lab, _scenario, _seed, _release, SubmissionOption, ReferenceOption, ModelOption, _schedule, _plan, _trace, _html, _server,
        _field, _last, _verbose,
    ];

    // Rejects a command line that names a trial only in part, such as a seed without a scenario.
    protected override void Validate(CommandResult result) =>
        Inputs.RequireTrial(result, _lab, files: [_schedule, _plan], _scenario, _seed);

    // An event's optional JSON fields in the --trace file. The writer keeps only non-zero integers and non-empty strings, and silently
    // drops values of any other type.
    private static (string Name, object? Value)[] TraceFileFields(TraceEvent happened, LoadedSubmission submission) =>
    [
        ("id", happened.Id), ("cause", happened.Cause), ("call", happened.Call), ("incarnation", happened.Incarnation),
        ("peer", happened.Peer), ("type", happened.Type), ("size", happened.Size),
        ("state", happened.State is { } state ? TraceText.State(state) : null),
        ("source", happened.Source is { } line ? submission.ToTerminalPaths(line.ToString()) : null),
    ];

    protected override int Run(ParseResult parsed)
    {
        // OutputOf also checks that the file can be written, so that a bad path fails before the trial runs.
        var trace = OutputOf(parsed, _trace);
        var html = OutputOf(parsed, _html);
        var last = Inputs.FirstGiven(parsed, _scenario, _schedule, _plan) is null ? LastFailure.Read(Catalog, parsed.GetValue(_lab)) : null;
        var suite = Catalog.LoadSuite(last?.Lab ?? parsed.GetRequiredValue(_lab));
        var scenarios = new ScenarioLoader(Catalog, suite, Context.Cancel);
        var trial = ChooseTrial(parsed, scenarios, last);
        var scenario = scenarios.Find(trial.Name);
        // The last failure is replayed on the same code as before, unless an option such as --submission chooses other code. This must
        // follow Find, which may load the student's own tests.
        var submission = scenarios.LoadSubmission(ChoiceOf(parsed).WithDefaultsFrom(last, Context.Print));

        var (graded, traced) = RunTwice(trial, scenario, submission);

        var events = new EventLines(parsed.GetValue(_server), parsed.GetValue(_last));
        // Tells the report how to show source paths, and which command to suggest for repeating this run.
        var destination = submission.InTerminal(Catalog).WithCommand(ReplayCommandFor(parsed, trial, scenario, submission.Commands));
        var report = new ReplayReport(Screen.Open(Context), events, destination)
        {
            IsVerbose = parsed.GetValue(_verbose),
            Rules = suite.Suite.Rules,
            IsOnScreen = Context.WindowWidth is not null,
        };
        // Despite its name, a ShownFailure also explains and draws a run that has passed.
        var shown = ShownFailure.OfRun(scenario, traced, destination, new RunOrigin(trial.Attempt));
        report.Print(scenario, graded, traced, shown, parsed.GetValue(_field));
        string? caveat = CaveatAbout(parsed, trial, scenario, graded);
        PrintDifferences(report, trial, graded, caveat);

        if (trace is not null) WriteTrace(trace, traced, submission);
        if (html is not null) WritePicture(html, shown, report);
        // Print the result again if the events have pushed it off the screen.
        report.PrintReminder();
        // Save the trial, so that a debugger or a later command can repeat it without being told its seed.
        shown.SaveForDebugger(html?.Full);
        return StatusOf(scenario, graded, traced, caveat);
    }

    // "last" is the failure that was shown last; null if the command line names a trial.
    private ChosenTrial ChooseTrial(ParseResult parsed, ScenarioLoader scenarios, ShownTrial? last)
    {
        if (last is not null)
        {
            // A trial that was shrunk or came from a file has Keys, which list the faults, delays and steps that are allowed, possibly
            // none. Null allows all of them, as in an ordinary trial.
            bool isShrunk = last.Attempt.Schedule.Keys is not null;
            return new ChosenTrial(last.Scenario, last.Attempt.Seed, isShrunk ? last.Attempt : null) { IsLastShrunk = isShrunk };
        }

        var plan = PlanInput.Read(parsed, Context, _plan, scenarios, _scenario, _seed, _schedule);
        if (plan is not null) return new ChosenTrial(plan.Plan.Scenario, plan.Plan.Attempt.Seed, plan.Plan.Attempt) { Plan = plan };
        if (PathOf(parsed, _schedule) is { } file)
        {
            var schedule = ScheduleInput.Read(file, scenarios, parsed.GetValue(_scenario), parsed.GetValue(_seed));
            return new ChosenTrial(schedule.Scenario, schedule.Attempt.Seed, schedule.Attempt) { Schedule = schedule };
        }

        return new ChosenTrial(parsed.GetRequiredValue(_scenario)!, parsed.GetRequiredValue(_seed)!.Value, Attempt: null);
    }

    private (TrialResult Graded, TrialResult Traced) RunTwice(ChosenTrial trial, Scenario scenario, LoadedSubmission submission)
    {
        var request = trial.Attempt is null
            ? new TrialRequest(scenario.Name, Number: 0, trial.Seed)
            : TrialRequest.For(scenario, trial.Attempt);
        // Schedule.Everything leaves the run as it is, but makes it record its faults and delays. KeepFields records the values of the
        // fields in the student's objects.
        var asTraced = request with { KeepTrace = true, KeepFields = true, Schedule = request.Schedule ?? Schedule.Everything };
        var (graded, traced) = TrialReplay.Run(submission.Job, request, asTraced, Context.Cancel);
        // Throws if the search couldn't parse one of the plan's steps, which only a run can reveal.
        trial.Plan?.Check(graded);
        return (graded, traced);
    }

    private string ReplayCommandFor(ParseResult parsed, ChosenTrial trial, Scenario scenario, SuggestedCommands commands)
    {
        if (trial.IsLastShrunk) return commands.ForLastTrial("replay");
        return trial.Plan is { } plan
            ? commands.ReplayPlan(plan.Path.Shown)
            : commands.ReplayTrial(scenario.Name, trial.Seed, parsed.GetValue(_schedule));
    }

    // Returns a warning if the trial was recorded by another release of Labs or of the course, and may run differently today; otherwise
    // null.
    private string? CaveatAbout(ParseResult parsed, ChosenTrial trial, Scenario scenario, TrialResult graded)
    {
        string? release = trial.Plan?.Plan.Release ?? parsed.GetValue(_release);
        var caveats = new ReplayCaveats(scenario, trial.Name, release, trial.Schedule) { IsPlan = trial.Plan is not null };
        return caveats.CaveatAfterRun(graded, CourseRelease.Of(Catalog.Root));
    }

    // Says how the run differs from its file: the plan's steps that were never reached, or whether the schedule's failure came back.
    private static void PrintDifferences(ReplayReport report, ChosenTrial trial, TrialResult graded, string? caveat)
    {
        if (trial.Plan is not null) report.PrintUnreached(graded);
        if (trial.Schedule is not null) report.PrintComparison(trial.Schedule, graded, isOtherRelease: caveat is not null);
        if (caveat is not null) report.PrintCaveat(caveat);
    }

    private static void WriteTrace(UserPath path, TrialResult traced, LoadedSubmission submission) =>
        OutputFile.Write(path, stream => TraceFile.Write(stream, traced.Run.Trace.Select(happened =>
            (happened.At, happened.Node, happened.Kind, submission.ToTerminalPaths(happened.Text),
                TraceFileFields(happened, submission)))));

    // The picture is an HTML page with a diagram of the run.
    private static void WritePicture(UserPath path, ShownFailure shown, ReplayReport report)
    {
        OutputFile.Write(path, shown.RenderPage() ?? throw new GraderException($"the picture {path.Shown} could not be made"));
        report.PrintPicture(path.Shown);
    }

    private static int StatusOf(Scenario scenario, TrialResult graded, TrialResult traced, string? caveat)
    {
        if (graded.Verdict != Verdict.Passed || !ShownFailure.IsSameRun(scenario, graded, traced)) return ExitStatus.PointsLost;
        // With a caveat, a pass proves nothing: this may not be the run that once failed.
        return caveat is null ? ExitStatus.Passed : ExitStatus.Undecided;
    }

    /// <summary>The trial that the command line names: by a seed, by a file, or as the last failure.</summary>
    /// <param name="Name">The scenario's name as it was given. It may be a former name, which can reveal the release that recorded the
    /// trial.</param>
    /// <param name="Attempt">The faults or steps to replay; null if the seed alone decides them.</param>
    private sealed record ChosenTrial(string Name, ulong Seed, Attempt? Attempt)
    {
        public PlanInput? Plan { get; init; }

        public ScheduleFile? Schedule { get; init; }

        /// <summary>Whether this is the last failure after shrinking has removed faults from it. Its seed alone would then give a different
        /// run.</summary>
        public bool IsLastShrunk { get; init; }
    }
}
