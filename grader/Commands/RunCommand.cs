using System.CommandLine;
using Labs.Grader.Grading;
using Labs.Grader.Running;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs run LAB</c>, which runs a submission outside the simulator, as real processes with real time and
/// disks.</summary>
/// <remarks>
/// <para>This class validates the options, compiles the submission, and starts a mode. The suite's <see cref="Deployment"/> describes how
/// to run the lab's servers and clients, and which faults they must survive. The first mode that applies is used:</para>
/// <list type="number">
/// <item><c>--input</c>: a batch job on files (in <c>RunCommand.Jobs.cs</c>, with its options).</item>
/// <item><c>--scenario</c>: one of the suite's scenarios.</item>
/// <item>Several <c>--reads</c>: a load test for each way of answering reads, and a comparison.</item>
/// <item>Any of <see cref="LoadTestOptions"/>: a load test.</item>
/// <item>Otherwise, a prompt at which the user types operations.</item>
/// </list>
/// <para>Each mode refuses the options that don't apply to it. So besides <see cref="Symbols"/>, a new option usually belongs in
/// <see cref="LoadTestOptions"/> or <see cref="ServiceOptions"/>.</para>
/// </remarks>
internal sealed partial class RunCommand(CommandContext context)
    : LabsCommand(context, "run", "Runs a submission as real processes, with a prompt or with a load test.")
{
    private const int PromptClients = 8;
    private const int LoadClientsDefault = 10;

    // The clients are started before the scenario runs, so this must be at least as many as any scenario uses.
    private const int ScenarioClients = 16;

    private static readonly TimeSpan DurationDefault = TimeSpan.FromSeconds(10);

    private readonly Option<int?> _servers = Inputs.Count("--servers", "The number of servers (default: 3, or what the lab needs)", max: 9);
    private readonly Option<string?> _data = Inputs.Value("--data", "DIR", "Keep the servers' disks in this folder for the next run");
    private readonly Option<int?> _clients =
        Inputs.Count("--clients", "Run a load test with this number of clients instead of the prompt (default: 10)", max: 100);

    private readonly Option<TimeSpan?> _duration =
        Inputs.Duration("--duration", "The duration of the load test, such as 60s or 5m (default: 10s)");
    private readonly Option<string?> _faults = Inputs.Value(
        "--faults", "kill,pause,cut,members", "Inject faults of these kinds into the servers during the load test");

    private readonly Option<string?> _history = Inputs.Value(
        "--history", "FILE", "Write the clients' history of the load test to this file; 'labs history' checks it");

    private readonly Option<string?> _json = Inputs.Value("--json", "FILE", "Write the figures of the load test to this file, for scripts");
    private readonly Option<string?> _scenario = Inputs.Value(
        "--scenario", "NAME", "Run a scenario of the suite on the real servers; only wrong answers count, not how long something takes");

    private readonly Option<ulong?> _seed = Inputs.Seed("The seed from which the scenario draws its faults; 'random' draws one");

    private readonly Option<int?> _gets =
        Inputs.Count("--gets", "The percentage of gets among the operations of the load test (default: about half)", max: 100, min: 0);

    private readonly Option<string?> _reads = Inputs.Value(
        "--reads",
        "MODES",
        "The servers' method for answering reads, if the lab offers a choice, such as 'log', 'index' or 'lease'. With several "
        + "methods, separated by commas, run a load test of each and compare them");

    protected override Symbol[] Symbols =>
    [
        LabArgument, SubmissionOption, ReferenceOption, _servers, _data, _clients, _duration, _faults, _history, _json, _gets, _reads,
        _scenario, _seed, _input, _workers, _output,
    ];

    private Option[] LoadTestOptions => [_clients, _duration, _faults, _history, _json, _gets];

    // The options of the prompt and of load tests, which a job and a scenario refuse.
    private Option[] ServiceOptions => [_servers, _data, .. LoadTestOptions, _reads];

    protected override int Run(ParseResult parsed)
    {
        var suite = OpenLab(parsed);
        if (PathOf(parsed, _input) is { } input) return RunJob(parsed, suite, input);
        if (Inputs.FirstGiven(parsed, _workers, _output) is { } jobOption)
            throw new InputException($"{jobOption.Name} needs --input, the folder with the files that the workers read");
        var deployment = BuiltSuite.LoadDeployment(suite.Files) ?? throw new InputException(NoServiceMessage(suite));
        if (parsed.GetValue(_scenario) is { } name) return RunScenario(parsed, suite, deployment, name);
        if (parsed.GetResult(_seed) is not null) throw new InputException("--seed needs --scenario: only a scenario draws its faults from a seed");

        string lab = suite.Suite.Lab.Name;
        var service = new ServiceChoice(suite, deployment, Servers(parsed, lab, deployment), ReadModesOf(parsed, lab, deployment));
        bool isLoadTest = service.ReadModes.Length > 1 || Inputs.FirstGiven(parsed, LoadTestOptions) is not null;
        return isLoadTest ? RunLoadTest(parsed, service) : RunPrompt(parsed, service);
    }

    private int RunPrompt(ParseResult parsed, ServiceChoice service)
    {
        var choice = ChoiceWithoutModels(parsed);
        // The folder for the servers' disks is locked against other runs. Without --data, it is temporary.
        using var disks = DiskFolder.Open(PathOf(parsed, _data), service.Lab, service.Servers);
        using var prompt = new Prompt(Compile(service, choice, PromptClients, mayChangeMembers: true), disks, Context);
        return prompt.Run();
    }

    private int RunLoadTest(ParseResult parsed, ServiceChoice service)
    {
        var plan = LoadPlanOf(parsed, service.Lab, service.Deployment);
        var choice = ChoiceWithoutModels(parsed);
        using var disks = DiskFolder.Open(PathOf(parsed, _data), service.Lab, service.Servers);
        // Number counts the runs on these disks, including this one. Data from earlier runs would make correct answers look wrong. A load
        // test normally avoids that data by using fresh keys, which works only if each of the service's operations has a string key
        // (HasOnlyNewKeys).
        if (disks.Number > 1 && service.Deployment is ServiceDeployment { HasOnlyNewKeys: false })
            throw new InputException($"the answers of {service.Lab} depend on all earlier operations, so its load test needs empty disks; leave out --data, or name a new folder");

        // Spares are extra servers that can join the group later: with 3 servers, they have the numbers 3 to 5. Clients try the spares too,
        // so a load test gets spares only if it changes the membership, or if an earlier run on these disks may have done so.
        bool hasDisksOfSpares = Enumerable.Range(service.Servers, service.Servers).Select(Deployment.ServerAddress).Any(disks.Has);
        bool mayChangeMembers = plan.Faults.Contains(FaultKind.Members) || hasDisksOfSpares;
        var request = Compile(service, choice, parsed.GetValue(_clients) ?? LoadClientsDefault, mayChangeMembers);
        var test = new LoadTest(Context, plan);
        if (service.ReadModes.Length > 1) return test.CompareReads(request, service.ReadModes);
        return test.Run(request, disks, PathOf(parsed, _json));
    }

    private RunRequest Compile(ServiceChoice service, SubmissionChoice choice, int clients, bool mayChangeMembers)
    {
        var submission = LoadedSubmission.Load(service.Suite, choice, Context.Cancel, isSimulated: false);
        // Deployment.Faults has the faults that the lab supports. Members stands for changes of the membership.
        bool hasSpares = mayChangeMembers && service.Deployment.Faults.ContainsKey(FaultKind.Members);
        return new RunRequest(service.Suite, service.Deployment, submission, service.Servers, clients)
        {
            Spares = hasSpares ? service.Servers : 0,
            Reads = service.ReadModes.FirstOrDefault(),
            // The run refuses a submission that doesn't implement all of these modes.
            Required = service.ReadModes,
        };
    }

    // Says which code to compile. By default, a course may replace earlier labs with fakes (models). A real run never uses those, and the
    // empty list overrides that default.
    private SubmissionChoice ChoiceWithoutModels(ParseResult parsed) => ChoiceOf(parsed) with { WithModel = [] };

    // The scenario itself still runs in the simulator, but its operations and faults are forwarded to the real processes. So the seed
    // repeats the scenario's choices, but not the timing. Virtual time keeps pace with real time.
    private int RunScenario(ParseResult parsed, BuiltSuite suite, Deployment deployment, string name)
    {
        if (Inputs.FirstGiven(parsed, ServiceOptions) is { } other)
            throw new InputException($"{other.Name} can't be used with --scenario: the scenario says what happens");
        var scenario = ScenarioChoice.Find(suite.Suite, name);
        if (!deployment.Scenarios.Contains(scenario.Name))
            throw new InputException(OnlySimulatedMessage(suite.Suite.Lab.Name, scenario.Name, deployment));
        var choice = ChoiceWithoutModels(parsed);
        using var disks = DiskFolder.Open(given: null, suite.Suite.Lab.Name, scenario.Servers);
        var request = new RunRequest(
            suite, deployment, LoadedSubmission.Load(suite, choice, Context.Cancel), scenario.Servers, ScenarioClients);
        // This starts all processes and waits until they are ready. "ended" would receive the finished operations of a load test.
        using var service = new RunningService(request, disks, Context.Print, printLeader: _ => { }, ended: (_, _) => { }, Context.Cancel);
        ulong seed = parsed.GetValue(_seed) ?? 1;
        var result = new RealRun(deployment, service).Run(scenario, seed, Context.Cancel);
        Context.Cancel.ThrowIfCancellationRequested();
        // Throws if the machine has killed one of the processes, because the verdict then says nothing about the submission.
        service.ThrowIfMachineFault();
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

    private static string OnlySimulatedMessage(string lab, string scenario, Deployment deployment) => deployment.Scenarios.Count == 0
        ? $"{lab} has no scenario that runs on real servers; use 'labs grade {lab} --scenario {scenario}'"
        : $"{scenario} runs only in the simulation; on real servers run one of these: {string.Join(", ", deployment.Scenarios)}";

    private LoadPlan LoadPlanOf(ParseResult parsed, string lab, Deployment deployment)
    {
        if (!deployment.HasOperations) throw new InputException($"{lab} has no clients, so it has no load test; use the prompt of 'labs run {lab}'");
        var history = OutputOf(parsed, _history);
        // Only checks that the file can be written, before the test begins.
        OutputOf(parsed, _json);
        return new LoadPlan(
            parsed.GetValue(_duration) ?? DurationDefault,
            ParseFaults(parsed.GetValue(_faults), lab, deployment),
            history,
            parsed.GetValue(_gets));
    }

    private static List<FaultKind> ParseFaults(string? given, string lab, Deployment deployment)
    {
        var faults = new List<FaultKind>();
        var all = Enum.GetValues<FaultKind>();
        foreach (string name in given?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [])
        {
            int at = Array.FindIndex(all, kind => SimulatedFaults.Name(kind) == name);
            if (at < 0) throw new InputException($"unknown fault '{name}'; {DidYouMean.Hint(name, all.Select(SimulatedFaults.Name))}");
            // Throws if the lab's service doesn't have to survive this fault.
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

    private string[] ReadModesOf(ParseResult parsed, string lab, Deployment deployment)
    {
        if (parsed.GetValue(_reads) is not { } given) return [];
        if (deployment.ReadModes.Count == 0) throw new InputException($"{lab} has only one way to answer gets; leave out --reads");
        string[] modes = given.Split(',', StringSplitOptions.TrimEntries);
        if (modes.FirstOrDefault(mode => !deployment.ReadModes.Contains(mode)) is { } unknown)
            throw new InputException($"unknown read mode '{unknown}'; {lab} has {string.Join(", ", deployment.ReadModes)}");
        if (modes.Length > 1 && Inputs.FirstGiven(parsed, _data, _history, _json) is { } other)
            throw new InputException($"{other.Name} is for a single load test; name only one mode in --reads");
        return modes;
    }

    private string NoServiceMessage(BuiltSuite suite)
    {
        string lab = suite.Suite.Lab.Name;
        if (BuiltSuite.LoadJobDeployment(suite.Files) is not null) return $"{lab} works on files; name a folder of text files with --input";
        string[] laterLabs = [.. Catalog.Labs().Where(other => Catalog.LabOf(other).BuildsOn.Contains(lab))];
        string hint = laterLabs.Length == 0 ? "" : $"; run a lab that builds on it: {string.Join(", ", laterLabs)}";
        return $"{lab} has no service for clients{hint}";
    }

    // The settings that the prompt and a load test share. ReadModes has the values of --reads, and is empty for the lab's default.
    private sealed record ServiceChoice(BuiltSuite Suite, Deployment Deployment, int Servers, string[] ReadModes)
    {
        public string Lab => Suite.Suite.Lab.Name;
    }
}
