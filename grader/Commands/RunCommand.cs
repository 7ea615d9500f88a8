using System.CommandLine;
using Labs.Checking;
using Labs.Grader.Grading;
using Labs.Grader.Running;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary><c>labs run LAB</c>: runs a submission as a real service, with a prompt or under load.</summary>
/// <remarks>The first of these modes that applies is run: a job on files (<c>--input</c>); a scenario (<c>--scenario</c>); a comparison of
/// load tests (several <c>--reads</c>); a load test (any of <see cref="LoadOptions"/>); or the prompt.</remarks>
internal sealed partial class RunCommand(CommandContext context)
    : LabsCommand(context, "run", "Runs a submission as real processes, with a prompt or with a load test.")
{
    private const int PromptClients = 8;
    private const int LoadClientsDefault = 10;

    // No scenario has more clients.
    private const int ScenarioClients = 16;

    private static readonly TimeSpan DurationDefault = TimeSpan.FromSeconds(10);

    private readonly Option<int?> _servers = Inputs.Count("--servers", "The number of servers (default: 3, or what the lab needs)", 9);
    private readonly Option<string?> _data = Inputs.Value("--data", "DIR", "Keep the servers' disks in this folder for the next run");
    private readonly Option<int?> _clients =
        Inputs.Count("--clients", "Run a load test with this number of clients instead of the prompt (default: 10)", 100);

    private readonly Option<TimeSpan?> _duration = Inputs.Duration("--duration", "The duration of the load test, such as 60s or 5m (default: 10s)");
    private readonly Option<string?> _faults = Inputs.Value(
        "--faults", "kill,pause,cut,members", "Inject faults of these kinds into the servers during the load test");

    private readonly Option<string?> _history = Inputs.Value(
        "--history", "FILE", "Write the clients' history of the load test to this file; 'labs history' checks it");

    private readonly Option<string?> _json = Inputs.Value("--json", "FILE", "Write the figures of the load test to this file, for scripts");
    private readonly Option<string?> _scenario = Inputs.Value(
        "--scenario", "NAME", "Run a scenario of the suite on the real servers; only wrong answers count, not how long something takes");

    private readonly Option<ulong?> _seed = Inputs.Seed("The seed from which the scenario draws its faults; 'random' draws one");

    protected override Symbol[] Symbols =>
    [
        LabArgument, SubmissionOption, ReferenceOption, _servers, _data, _clients, _duration, _faults, _history, _json, _gets, _reads,
        _scenario, _seed, _input, _workers, _output,
    ];

    private Option[] LoadOptions => [_clients, _duration, _faults, _history, _json, _gets];

    // The options of the prompt and of load tests, which a job and a scenario refuse.
    private Option[] ServiceOptions => [_servers, _data, .. LoadOptions, _reads];

    protected override int Run(ParseResult parsed)
    {
        var suite = OpenLab(parsed);
        if (PathOf(parsed, _input) is { } input) return RunJob(parsed, suite, input);
        if (Inputs.FirstGiven(parsed, _workers, _output) is { } jobOption)
            throw new InputException($"{jobOption.Name} needs --input, the folder with the files that the workers read");
        var deployment = BuiltSuite.LoadDeployment(suite.Files) ?? throw new InputException(NoService(suite));
        if (parsed.GetValue(_scenario) is { } name) return RunScenario(parsed, suite, deployment, name);
        if (parsed.GetResult(_seed) is not null) throw new InputException("--seed needs --scenario: only a scenario draws its faults from a seed");
        return RunService(parsed, suite, deployment);
    }

    private int RunService(ParseResult parsed, BuiltSuite suite, Deployment deployment)
    {
        int servers = Servers(parsed, suite.Suite.Lab.Name, deployment);
        string[] modes = ReadModes(parsed, suite.Suite.Lab.Name, deployment);
        bool isLoad = modes.Length > 1 || Inputs.FirstGiven(parsed, LoadOptions) is not null;
        var plan = isLoad ? Plan(parsed, suite.Suite.Lab.Name, deployment) : null;
        var choice = ChoiceOf(parsed) with { WithModel = [] };
        using var disks = DiskFolder.Open(PathOf(parsed, _data), suite.Suite.Lab.Name, servers);
        if (plan is not null && disks.Number > 1 && deployment is ServiceDeployment { HasOnlyNewKeys: false })
            throw new InputException($"the answers of {suite.Suite.Lab.Name} depend on all earlier operations, so its load test needs empty disks; leave out --data, or name a new folder");
        var request = new RunRequest(
            suite,
            deployment,
            LoadedSubmission.Load(suite, choice, Context.Cancel, isSimulated: false),
            servers,
            plan is null ? PromptClients : parsed.GetValue(_clients) ?? LoadClientsDefault)
        {
            Spares = NeedsSpares(deployment, plan, disks, servers) ? servers : 0,
            Reads = modes.FirstOrDefault(),
            Required = modes,
        };
        if (modes.Length > 1) return CompareReads(request, plan!, modes);
        if (plan is not null) return RunLoadTest(request, plan, disks, PathOf(parsed, _json)).Status;
        using var prompt = new Prompt(request, disks, Context);
        return prompt.Run();
    }

    // Clerks also try the spares, so a load has them only if the members change, or may have changed in an earlier run.
    private static bool NeedsSpares(Deployment deployment, LoadPlan? plan, DiskFolder disks, int servers) =>
        deployment.Faults.ContainsKey(FaultKind.Members)
        && (plan is null || plan.Faults.Contains(FaultKind.Members)
            || Enumerable.Range(servers, servers).Select(Deployment.ServerAddress).Any(disks.Has));

    private int RunScenario(ParseResult parsed, BuiltSuite suite, Deployment deployment, string name)
    {
        if (Inputs.FirstGiven(parsed, ServiceOptions) is { } other)
            throw new InputException($"{other.Name} can't be used with --scenario: the scenario says what happens");
        var scenario = ScenarioChoice.Find(suite.Suite, name);
        if (!deployment.Scenarios.Contains(scenario.Name))
            throw new InputException(OnlySimulated(suite.Suite.Lab.Name, scenario.Name, deployment));
        var choice = ChoiceOf(parsed) with { WithModel = [] };
        using var disks = DiskFolder.Open(null, suite.Suite.Lab.Name, scenario.Servers);
        var request = new RunRequest(
            suite, deployment, LoadedSubmission.Load(suite, choice, Context.Cancel), scenario.Servers, ScenarioClients);
        using var service = new RunningService(request, disks, Context.Print, _ => { }, (_, _) => { }, Context.Cancel);
        ulong seed = parsed.GetValue(_seed) ?? 1;
        var result = new RealRun(deployment, service).Run(scenario, seed, Context.Cancel);
        Context.Cancel.ThrowIfCancellationRequested();
        service.CheckMachine();
        var (word, status) = result.Verdict switch
        {
            Verdict.Passed => ("OK", ExitStatus.Passed),
            Verdict.Failed => ("FAILED", ExitStatus.PointsLost),
            _ => ("UNDECIDED", ExitStatus.Undecided),
        };
        string? reason = result.Run.Failure?.Reason ?? result.Run.Inconclusive;
        Context.Print(
            $"{word}: {scenario.Title}, seed {Seeds.Format(seed)}, on {scenario.Servers} real servers, in {result.Run.VirtualTime.TotalSeconds:0.0} s");
        if (reason is not null) Context.Print($"  {PlainText.Line(reason)}");
        return status;
    }

    private static string OnlySimulated(string lab, string scenario, Deployment deployment) => deployment.Scenarios.Count == 0
        ? $"{lab} has no scenario that runs on real servers; use 'labs grade {lab} --scenario {scenario}'"
        : $"{scenario} runs only in the simulation; on real servers run one of these: {string.Join(", ", deployment.Scenarios)}";

    private (int Status, LoadResult Result) RunLoadTest(RunRequest request, LoadPlan plan, DiskFolder disks, UserPath? json)
    {
        var history = plan.History ?? (UserPath)Path.Combine(disks.Path, "history.jsonl");
        var report = new LoadReport(Screen.Open(Context), request, plan);
        var result = RecordLoad(request, plan, disks, report, history);
        if (result.Record.Problem is { } problem) throw new InputException(problem);

        bool hasStarted = result.Time != TimeSpan.Zero;
        if (hasStarted) report.Print(result);
        int verdict = hasStarted ? CheckHistory(request, history) : ExitStatus.Undecided;
        if (json is not null) OutputFile.Write(json, stream => LoadFile.Write(stream, request, plan, result, verdict));
        if (!hasStarted) return (Fail(result), result);

        int status = result.Failure is null ? verdict : Fail(result);
        if (status == ExitStatus.PointsLost) PrintNextSteps(request, plan, disks, history);
        return (status, result);
    }

    private void PrintNextSteps(RunRequest request, LoadPlan plan, DiskFolder disks, UserPath path)
    {
        if (plan.History is null)
        {
            // Without --history, the file is in the folder of the disks. If that is temporary, it must not be deleted.
            path = disks.Keep(path);
            Context.Print($"The history is in {path}.");
        }

        if (request.Deployment is ServiceDeployment or { Model: SequentialModel })
            Context.Print($"To see it as a picture: {ShellWord.Launcher} history {ShellWord.Quote(path.Shown)} --html history.html");
        foreach (string line in SimulatedFaults.Lines(request, plan.Faults)) Context.Print(line);
    }

    // The history of a long load can be too large to read. Its figures are right anyway.
    private int CheckHistory(RunRequest request, UserPath path)
    {
        try
        {
            var history = HistoryText.Read(path, Context.Cancel);
            return HistoryModel.Of(request.Deployment).Check(history, null, TimeLimits.History, Context);
        }
        catch (InputException error)
        {
            Context.Print($"UNKNOWN: {error.Message}");
            return ExitStatus.Undecided;
        }
    }

    // The stack trace was already printed.
    private int Fail(LoadResult result)
    {
        Context.Print($"FAILED: {result.Failure!.Split('\n')[0]}");
        return ExitStatus.PointsLost;
    }

    private LoadResult RecordLoad(RunRequest request, LoadPlan plan, DiskFolder disks, LoadReport report, UserPath path)
    {
        using var record = new LoadRecord(File.Create(path), request.Deployment.Model, report.PrintLine) { Changed = report.PrintLine };
        return report.Watch(
            record, () => new LoadRun(request, plan, disks, record, report.PrintLine, report.Update).Run(Context.Cancel));
    }

    private LoadPlan Plan(ParseResult parsed, string lab, Deployment deployment)
    {
        if (!deployment.HasOperations) throw new InputException($"{lab} has no clients, so it has no load test; use the prompt of 'labs run {lab}'");
        var history = OutputOf(parsed, _history);
        OutputOf(parsed, _json);
        return new LoadPlan(
            parsed.GetValue(_duration) ?? DurationDefault,
            Faults(parsed.GetValue(_faults), lab, deployment),
            history,
            parsed.GetValue(_gets));
    }

    private static List<FaultKind> Faults(string? given, string lab, Deployment deployment)
    {
        var faults = new List<FaultKind>();
        var all = Enum.GetValues<FaultKind>();
        foreach (string name in given?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [])
        {
            int at = Array.FindIndex(all, kind => SimulatedFaults.Name(kind) == name);
            if (at < 0) throw new InputException($"unknown fault '{name}'; {Nearest.Hint(name, all.Select(SimulatedFaults.Name))}");
            SimulatedFaults.Check(lab, deployment, all[at]);
            faults.Add(all[at]);
        }

        return faults;
    }

    private int Servers(ParseResult parsed, string lab, Deployment deployment)
    {
        int servers = parsed.GetValue(_servers) ?? deployment.ServersDefault;
        return servers <= deployment.ServersMax
            ? servers
            : throw new InputException($"{lab} can run on at most {deployment.ServersMax} server{(deployment.ServersMax == 1 ? "" : "s")}, not {servers}");
    }

    private string NoService(BuiltSuite suite)
    {
        string lab = suite.Suite.Lab.Name;
        if (BuiltSuite.LoadJobDeployment(suite.Files) is not null) return $"{lab} works on files; name a folder of text files with --input";
        string[] others = [.. Catalog.Labs().Where(other => Catalog.LabOf(other).BuildsOn.Contains(lab))];
        string hint = others.Length == 0 ? "" : $"; run a lab that builds on it: {string.Join(", ", others)}";
        return $"{lab} has no service for clients{hint}";
    }
}
