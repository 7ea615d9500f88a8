using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The content of a <see cref="Protocol{TServer}"/>, with the servers and the events of one trial.</summary>
internal sealed class ProtocolDeclaration : DeclaredSystem
{
    private const string FaultHints = "The other rules must hold under these faults. A call returns `null` if no reply came, and a call without a timeout can\nwait for 10 s.";

    private readonly List<ProtocolEvent> _pending = [];

    public ProtocolDeclaration(Cluster cluster, Trial trial, string path)
        : base(cluster, trial.Servers, path)
    {
        Recorder = new EventRecorder(trial.World);
        Properties = new ProtocolProperties(this, trial.Part);
        OtherServer = StepWord.Number(0, trial.Servers - 1) with { Name = "SERVER" };
        trial.World.AddInvariant(Recorder.ReadViews);
    }

    public override string Noun => "protocol";

    public EventRecorder Recorder { get; }

    public ProtocolProperties Properties { get; }

    public List<ProtocolRequest> Requests { get; } = [];

    // A plan doesn't state the number, so that no edit or repetition of a step can give it twice.
    public StepWord<int> NewNumber { get; } = StepWord.Choice("NUMBER", [0], _ => "a new number");

    public StepWord<int> OtherServer { get; }

    public Func<int, int>? MayStop { get; set; }

    public int RequestsAtOnce { get; set; } = 1;

    public bool AwaitsRequests { get; set; }

    public bool HasFifoLinks { get; set; }

    /// <summary>The number of requests that the servers have got.</summary>
    public int RequestCount { get; private set; }

    /// <summary>What must hold eventually: the end of each request, and the lab's own properties.</summary>
    public IReadOnlyList<Goal> Goals =>
        FaultRule() is TimeRule rule ? [new Goal(rule, RequireReturns), .. Properties.Goals] : Properties.Goals;

    /// <summary>Whether the steps of a large trial have added grace to the time limits.</summary>
    public bool HasGrown => Cluster.Grace > TimeSpan.Zero;

    protected override int ServersMax => 50;

    public int StopsOf(int servers) => MayStop?.Invoke(servers) ?? (servers - 1) / 2;

    /// <summary>Creates another handle for each server. A search gives each handle one request at a time.</summary>
    public NodeHandle[] NewHandles() => HandlesOf(Servers);

    public EventLog<T> AddRequest<T>(
        string name, IStepWord[] words, Func<object?[], T> join, Func<object, T, Task> call, Func<int, bool>? when)
    {
        CheckCommand("a request", name);
        Demand(!Requests.Exists(other => other.Name == name), $"two requests are named '{name}'; rename one");
        Demand(!words.Any(word => word.IsCaller), "StepWord.Caller is only for a service; each event of a protocol has its Server");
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

    /// <summary>Gives a server a request, unless the request's condition is false when the server's turn comes.</summary>
    public Task BeginAsync(NodeHandle server, ProtocolRequest request, object? value) => server.Node.InvokeAsync(async (object program) =>
    {
        bool isAllowed = false;
        Cluster.World.SuiteCode.Run(() => isAllowed = request.IsAllowed(server.Id));
        if (!isAllowed)
            return;
        RequestCount++;
        var asked = request.Record(server.Node, value);
        Cluster.World.Kernel.Trace.Causes.BeginSegment(asked.Traced);
        _pending.Add(asked);
        await SimulatedNode.NotNull(request.CallAsync(program, value));
        _pending.Remove(asked);
    });

    /// <summary>Checks the declaration, and returns its scenarios and rules.</summary>
    /// <exception cref="DeclarationException">The declaration has a mistake.</exception>
    public OwnScenarios Describe()
    {
        CheckSettings();
        Demand(Properties.Rules.Count > 0, "the protocol has no property, so any solution would pass; call Always or Eventually");
        Demand(RequestsAtOnce is >= 1 and <= 10, $"RequestsAtOnce is {RequestsAtOnce}; write a number from 1 to 10");
        Demand(MayStop is null || Faults.HasFlag(Harm.Stop), "MayStop is set, but no server may stop; allow Harm.Stop in AddServers");
        Demand(GroupSizes.All(size => StopsOf(size) >= 0 && StopsOf(size) < size), "MayStop must return 0 or more, and leave one server");
        Demand(
            !Faults.HasFlag(Harm.Stop) || StopsOf(GroupSizes[0]) > 0,
            $"Harm.Stop is allowed, but none of {GroupSizes[0]} servers may stop; set MayStop, or begin GroupSizes with a larger number");
        Demand(
            !Properties.HasCutRules || (Faults.HasFlag(Harm.Cut) && GroupSizes.Max() > 1),
            "WhileCut needs a link that can be cut; allow Harm.Cut in AddServers, and have at least two servers");
        var ladder = new Ladder(this, (declared, rung) => new ProtocolSearch(((IDeclaredProtocol)declared).Declaration, rung).RunAsync());
        ladder.AddWithoutFaults("The_protocol_works_without_faults", clients: 1);
        if (Requests.Count > 0)
            ladder.AddWithoutFaults("The_protocol_works_with_concurrent_requests");
        return ladder.Complete([FaultRule(), .. Properties.Rules]);
    }

    // The handout must state the fault model, so it is a rule.
    private Rule FaultRule()
    {
        int[] sizes = [.. GroupSizes.Distinct().Order()];
        string text = $"A group has {TraceText.List([.. sizes.Select(size => $"{size}")], "or")} servers. {FaultText.Of(this)}";
        if (HasFifoLinks)
            text += "Over the FIFO links, faults of the network only delay a message. ";
        string stops = TraceText.List([.. sizes.Where(size => StopsOf(size) > 0).Select(size => $"{StopsOf(size)} of {size}")], "or");
        if (Faults.HasFlag(Harm.Stop))
            text += $"Up to {stops} servers can stop for good, and their last messages can be lost. The others are *correct*. ";
        if (Properties.Rules.OfType<TimeRule>().Any())
            text += $"Each time limit begins after the last fault{(Requests.Count > 0 ? ", and the tests' last request" : "")}. ";
        if (Properties.HasCutRules)
            text += "A cut of any links can also last. The rules about such a cut count their time from its start. ";
        const string Table = ProtocolProperties.CommonTable;
        var rule = AwaitsRequests
            ? Rule.Within("faults", Table, text + "After the last fault, each request returns within {}.", ProgressLimit, path: Path)
            : Rule.Progress("faults", Table, text.TrimEnd(), path: Path);
        return rule with { GeneralHints = FaultHints };
    }

    private void RequireReturns(int server)
    {
        var open = _pending.Find(asked => asked.Server == server && asked.Incarnation == Servers.Nodes[server].Incarnation);
        Properties.Require(open is null, "a request has not returned", open);
    }
}

/// <summary>A kind of request, whatever the type of its value. <c>Join</c> makes that value from the inputs.</summary>
internal sealed record ProtocolRequest(
    string Name,
    IStepWord[] Words,
    object Log,
    Func<int, bool> IsAllowed,
    Func<object?[], object?> Join,
    Func<SimulatedNode, object?, ProtocolEvent> Record,
    Func<object, object?, Task> CallAsync);

/// <summary>A <see cref="Protocol{TServer}"/> of any type.</summary>
internal interface IDeclaredProtocol : IDeclaresScenarios
{
    ProtocolDeclaration Declaration { get; }
}
