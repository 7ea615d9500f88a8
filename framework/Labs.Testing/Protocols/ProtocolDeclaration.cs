using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Holds everything that a lab's author has declared in a <see cref="Protocol{TServer}"/>, in a form that doesn't depend on the
/// server's type, and generates the lab's scenarios and rules from it.</summary>
/// <remarks>
/// <para>A <i>protocol</i> is a lab with servers but no clients, such as broadcast. Its author declares <i>requests</i> (calls from the
/// tests to a server), the faults, and the <i>properties</i> that the servers' events must have. Each generated scenario takes random
/// steps, and records them as a <i>plan</i> that can be replayed and edited. A <i>rule</i> is a requirement that the lab's README
/// states.</para>
/// <para>The author's constructor fills a new instance for each use. One instance is asked to <see cref="Describe"/> the lab. Each trial
/// then has its own, which also holds that trial's servers, recorded events and unfinished requests.</para>
/// <para>The base class has the settings, such as <c>GroupSizes</c> and <c>Faults</c>. Its <c>Require</c> rejects a mistaken declaration,
/// whereas <c>Properties.Require</c> judges the student's servers.</para>
/// </remarks>
internal sealed class ProtocolDeclaration : DeclaredSystem
{
    private const string FaultHints = "The other rules must hold under these faults. A call returns `null` if no reply came, and a call without a timeout can\nwait for 10 s.";

    private readonly List<ProtocolEvent> _unreturnedRequests = [];

    public ProtocolDeclaration(Cluster cluster, Trial trial, string path)
        : base(cluster, trial.Servers, path)
    {
        Recorder = new EventRecorder(trial.World);
        Properties = new ProtocolProperties(this, trial.Part);
        OtherServer = StepWord.Number(0, trial.Servers - 1) with { Name = "SERVER" };
        // After each run of a server's code, record any change in the values that the server exposes (its views), such as its leader.
        trial.World.AddInvariant(Recorder.ReadViews);
    }

    public override string Noun => "protocol";

    public EventRecorder Recorder { get; }

    public ProtocolProperties Properties { get; }

    public List<ProtocolRequest> Requests { get; } = [];

    // A StepWord generates an input of a request. ProtocolCallGenerator recognizes NewNumber and OtherServer by reference and supplies
    // their values. A plan contains only the words "a new number", so editing or repeating a step can never produce the same number twice.
    public StepWord<int> NewNumber { get; } = StepWord.Choice("NUMBER", [0], _ => "a new number");

    public StepWord<int> OtherServer { get; }

    /// <summary>Maps a group size to the number of servers that may stop for good; null for the default, a minority.</summary>
    public Func<int, int>? MayStop { get; set; }

    /// <summary>How many requests may be unfinished at one server at the same time.</summary>
    public int RequestsAtOnce { get; set; } = 1;

    /// <summary>Whether any kind of request returns a task. Such a task must complete in time once the faults have ended.</summary>
    public bool AwaitsRequests { get; set; }

    /// <summary>Whether the servers are given reliable FIFO links, instead of calling each other directly.</summary>
    public bool HasFifoLinks { get; set; }

    /// <summary>The number of requests that the servers have received in this trial.</summary>
    public int RequestCount { get; private set; }

    /// <summary>The liveness properties: the lab's own, and "every request returns" if <see cref="AwaitsRequests"/> is set.</summary>
    /// <remarks>Only with that setting does <see cref="FaultModelRule"/> return a rule with a time limit.</remarks>
    public IReadOnlyList<Goal> Goals =>
        FaultModelRule() is TimeRule rule ? [new Goal(rule, RequireReturns), .. Properties.Goals] : Properties.Goals;

    /// <summary>Whether the steps of a stress test have added a grace period to the time limits.</summary>
    public bool HasGracePeriod => Cluster.Grace > TimeSpan.Zero;

    protected override int ServersMax => 50;

    public int StopsMaxFor(int servers) => MayStop?.Invoke(servers) ?? (servers - 1) / 2;

    /// <summary>Creates another handle for each server.</summary>
    /// <remarks>A generated scenario allows one request at a time per handle, so concurrent requests at a server need several
    /// handles.</remarks>
    public NodeHandle[] NewHandles() => HandlesOf(Servers);

    /// <summary>Declares a kind of request, and returns its log. <see cref="ProtocolRequest"/> explains the parameters.</summary>
    /// <param name="when">Whether the server with the given number may get the request now; null means always.</param>
    public EventLog<T> AddRequest<T>(
        string name, IStepParameter[] words, Func<object?[], T> join, Func<object, T, Task> call, Func<int, bool>? when)
    {
        CheckCommandName("a request", name);
        Require(!Requests.Exists(other => other.Name == name), $"two requests are named '{name}'; rename one");
        Require(!words.Any(word => word.IsCaller), "StepWord.Caller is only for a service; each event of a protocol has its Server");
        // Several inputs form a tuple, whose text already has parentheses.
        var log = new EventLog<T>(shown => words.Length switch
        {
            0 => $"gets the request {name}()",
            1 => $"gets the request {name}({shown})",
            _ => $"gets the request {name}{shown}",
        });
        Requests.Add(new ProtocolRequest(
            name,
            words,
            log,
            IsAllowed: when ?? (_ => true),
            Join: inputs => join(inputs),
            Record: (node, value) => Recorder.Record(log, node, (T)value!),
            CallAsync: (server, value) => call(server, (T)value!)));
        return log;
    }

    /// <summary>Records a request and makes it on the server's node. The task completes when the request has returned.</summary>
    /// <remarks>The request is skipped if its condition is false by the time that the node gets to run it.</remarks>
    public Task MakeRequestAsync(NodeHandle server, ProtocolRequest request, object? value) =>
        server.Node.InvokeAsync(async (object program) =>
    {
        bool isAllowed = false;
        // The condition is the author's code. SuiteCode.Run runs it outside the node, so an exception isn't blamed on the student.
        Cluster.World.SuiteCode.Run(() => isAllowed = request.IsAllowed(server.Id));
        if (!isAllowed)
            return;
        RequestCount++;
        var requestEvent = request.Record(server.Node, value);
        // Make the trace show the request as the cause of what the server does next.
        Cluster.World.Kernel.Trace.Causes.BeginSegment(requestEvent.TraceEventNumber);
        _unreturnedRequests.Add(requestEvent);
        // RequireTask throws if the student's method has returned null instead of a task.
        await SimulatedNode.RequireTask(request.CallAsync(program, value));
        _unreturnedRequests.Remove(requestEvent);
    });

    /// <summary>Checks the declaration, and returns its scenarios and rules.</summary>
    /// <exception cref="DeclarationException">The declaration has a mistake.</exception>
    public GeneratedScenarios Describe()
    {
        CheckSettings();
        Require(Properties.Rules.Count > 0, "the protocol has no property, so any solution would pass; call Always or Eventually");
        Require(RequestsAtOnce is >= 1 and <= 10, $"RequestsAtOnce is {RequestsAtOnce}; write a number from 1 to 10");
        Require(MayStop is null || Faults.HasFlag(Harm.Stop), "MayStop is set, but no server may stop; allow Harm.Stop in AddServers");
        Require(GroupSizes.All(size => StopsMaxFor(size) >= 0 && StopsMaxFor(size) < size),
            "MayStop must return 0 or more, and leave one server");
        Require(
            !Faults.HasFlag(Harm.Stop) || StopsMaxFor(GroupSizes[0]) > 0,
            $"Harm.Stop is allowed, but none of {GroupSizes[0]} servers may stop; set MayStop, or begin GroupSizes with a larger number");
        Require(
            !Properties.HasCutRules || (Faults.HasFlag(Harm.Cut) && GroupSizes.Max() > 1),
            "WhileCut needs a link that can be cut; allow Harm.Cut in AddServers, and have at least two servers");
        // The ladder is the list of generated scenarios, from no faults to all. The lambda runs one trial, and must use that trial's own
        // declaration instead of this one.
        var ladder = new ScenarioLadder(
            this, (declared, profile) => new ProtocolSearch(((IDeclaredProtocol)declared).Declaration, profile).RunAsync());
        // Each lab's lab.json lists the scenarios by name, so renaming or adding a scenario breaks existing labs.
        ladder.AddWithoutFaults("The_protocol_works_without_faults", clients: 1);
        if (Requests.Count > 0)
            ladder.AddWithoutFaults("The_protocol_works_with_concurrent_requests");
        return ladder.Build([FaultModelRule(), .. Properties.Rules]);
    }

    // The lab's README must state the fault model, and is generated from rules, so the fault model is written as a rule. If requests return
    // tasks, the rule is a TimeRule that also limits how long they may take.
    private Rule FaultModelRule()
    {
        int[] sizes = [.. GroupSizes.Distinct().Order()];
        string text = $"A group has {TraceText.List([.. sizes.Select(size => $"{size}")], "or")} servers. {FaultText.Describe(this)}";
        if (HasFifoLinks)
            text += "Over the FIFO links, faults of the network only delay a message. ";
        string stops =
            TraceText.List([.. sizes.Where(size => StopsMaxFor(size) > 0).Select(size => $"{StopsMaxFor(size)} of {size}")], "or");
        if (Faults.HasFlag(Harm.Stop))
            text += $"Up to {stops} servers can stop for good, and their last messages can be lost. The others are *correct*. ";
        if (Properties.Rules.OfType<TimeRule>().Any())
            text += $"Each time limit begins after the last fault{(Requests.Count > 0 ? ", and the tests' last request" : "")}. ";
        if (Properties.HasCutRules)
            text += "A cut of any links can also last. The rules about such a cut count their time from its start. ";
        const string Table = ProtocolProperties.CommonTable;
        // The rule's id is "faults". Within replaces {} with the limit; Progress makes a rule without a limit.
        var rule = AwaitsRequests
            ? Rule.Within("faults", Table, text + "After the last fault, each request returns within {}.", ProgressLimit, path: Path)
            : Rule.Progress("faults", Table, text.TrimEnd(), path: Path);
        return rule with { GeneralHints = FaultHints };
    }

    // The check of the liveness property "every request returns", for one server.
    private void RequireReturns(int server)
    {
        // A request that a crash interrupted stays in the list forever, so count only the requests since the server's latest start.
        var request = _unreturnedRequests.Find(asked => asked.Server == server && asked.Incarnation == Servers.Nodes[server].Incarnation);
        Properties.Require(request is null, "a request has not returned", request);
    }
}

/// <summary>A kind of request, with the types of the server and the value erased.</summary>
/// <param name="Words">The generators of the request's inputs.</param>
/// <param name="Log">The request's <see cref="EventLog{T}"/>.</param>
/// <param name="IsAllowed">Whether the server with the given number may get the request now.</param>
/// <param name="Join">Combines the inputs into the single value that is logged and passed to <paramref name="CallAsync"/>.</param>
/// <param name="Record">Logs the request, and runs its safety checks.</param>
/// <param name="CallAsync">Calls the student's server, which is the first argument.</param>
internal sealed record ProtocolRequest(
    string Name,
    IStepParameter[] Words,
    object Log,
    Func<int, bool> IsAllowed,
    Func<object?[], object?> Join,
    Func<SimulatedNode, object?, ProtocolEvent> Record,
    Func<object, object?, Task> CallAsync);

/// <summary>Gives access to a <see cref="Protocol{TServer}"/> without knowing its type argument.</summary>
internal interface IDeclaredProtocol : IDeclaresScenarios
{
    ProtocolDeclaration Declaration { get; }
}
