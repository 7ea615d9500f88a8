using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Turns an author's short description of a lab with servers but no clients, such as broadcast, into that lab's tests and the
/// rules in its README.</summary>
/// <remarks>
/// <para>The author derives a class from <see cref="Protocol{TServer}"/>, which stores everything here, with the server's type erased so
/// that the test generator need not be generic. For example:</para>
/// <code>
/// AddServers(Harm.Lose | Harm.Stop, node => ...);                                  // the faults
/// Offers = Request("offer", NewNumber, (server, n) => server.Offer(n));            // a request: a call from the tests to a server
/// Always("no-creation", "A server shows 0, or a number that was offered.", ...);   // a property: what the tests check
/// </code>
/// <para>This gives scenarios without faults, with lost messages, with stopped servers and with both, all of which make random offers. The
/// README gets one rule that describes the faults, and one for the property.</para>
/// <para>The author's constructor runs anew for each use, so instances have different jobs:</para>
/// <list type="bullet">
/// <item>When the lab is loaded, one instance runs <see cref="Describe"/>, which needs only the declared settings.</item>
/// <item>Each trial gets a fresh instance. It also holds that trial's servers, recorded events and unfinished requests.</item>
/// <item><see cref="ProtocolDeployment"/> creates further instances, to run the servers as real processes.</item>
/// </list>
/// <para>Existing labs list the generated scenarios by name in <c>lab.json</c>, so don't rename one, and read <see cref="ScenarioLadder"/>
/// before you add one. Check a change with <c>ProtocolTests</c>, and with <c>StoredGossipTests</c>, which runs a lab from an earlier
/// release.</para>
/// </remarks>
internal sealed class ProtocolDeclaration : DeclaredSystem
{
    private const string FaultHints = "The other rules must hold under these faults. A call returns `null` if no reply came, and a call without a timeout can\nwait for 10 s.";

    private readonly List<ProtocolEvent> _unreturnedRequests = [];

    /// <param name="path">The author's source file, which the generated scenarios and rules give as their location.</param>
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

    /// <summary>The input "a number that no earlier request had".</summary>
    /// <remarks>The 0 is a dummy. <see cref="ProtocolCallGenerator"/> recognizes this object by reference, and supplies the number when it
    /// makes the request. A saved step says only "a new number", so repeating that step never gives the same number twice.</remarks>
    public StepWord<int> NewNumber { get; } = StepWord.Choice("NUMBER", [0], _ => "a new number");

    /// <summary>The input "any server but the one that gets the request", which is also recognized by reference.</summary>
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

    /// <summary>The liveness properties that a trial checks at its end: the lab's own, and "every request returns" if
    /// <see cref="AwaitsRequests"/> is set.</summary>
    /// <remarks>A failed check must cite a rule of the README. "Every request returns" is a sentence of <see cref="FaultModelRule"/>, which
    /// is a <see cref="TimeRule"/> exactly if it has that sentence.</remarks>
    public IReadOnlyList<Goal> Goals =>
        FaultModelRule() is TimeRule rule ? [new Goal(rule, CheckRequestsHaveReturned), .. Properties.Goals] : Properties.Goals;

    /// <summary>Whether this trial is a stress test, whose extra load has extended all time limits.</summary>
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
    /// <exception cref="DeclarationException">A <c>Require</c> has found a mistake of the author.</exception>
    public GeneratedScenarios Describe()
    {
        CheckSettings();
        Require(Properties.Rules.Count > 0, "the protocol has no property, so any solution would pass; call Always or Eventually");
        Require(RequestsAtOnce is >= 1 and <= 10, $"RequestsAtOnce is {RequestsAtOnce}; write a number from 1 to 10");
        Require(MayStop is null || Faults.HasFlag(Harm.Stop), "MayStop is set, but no server may stop; allow Harm.Stop in AddServers");
        Require(GroupSizes.All(size => StopsMaxFor(size) >= 0 && StopsMaxFor(size) < size),
            "MayStop must return 0 or more, and leave one server");
        // The scenario with stopped servers, like all but the last scenario, runs only on the first group size.
        Require(
            !Faults.HasFlag(Harm.Stop) || StopsMaxFor(GroupSizes[0]) > 0,
            $"Harm.Stop is allowed, but none of {GroupSizes[0]} servers may stop; set MayStop, or begin GroupSizes with a larger number");
        // A cut rule, declared with WhileCut, must hold during a lasting network partition.
        Require(
            !Properties.HasCutRules || (Faults.HasFlag(Harm.Cut) && GroupSizes.Max() > 1),
            "WhileCut needs a link that can be cut; allow Harm.Cut in AddServers, and have at least two servers");
        // The ladder is the list of generated scenarios, from no faults to all. The lambda runs one trial. It gets that trial's fresh
        // instance of the author's class, and must use the declaration in there instead of this one.
        var ladder = new ScenarioLadder(
            this, (ofTrial, profile) => new ProtocolSearch(((IDeclaredProtocol)ofTrial).Declaration, profile).RunAsync());
        // The setting "clients" is shared with labs that have clients. Here, 1 only turns off the requests that are aimed at the middle of
        // other work to provoke races.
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
        // The README groups its rules into tables, and this table applies to all parts of the lab.
        const string Table = ProtocolProperties.CommonTable;
        // The rule's id is "faults". Within replaces {} with the limit; Progress makes a rule without a limit.
        var rule = AwaitsRequests
            ? Rule.Within("faults", Table, text + "After the last fault, each request returns within {}.", ProgressLimit, path: Path)
            : Rule.Progress("faults", Table, text.TrimEnd(), path: Path);
        return rule with { GeneralHints = FaultHints };
    }

    // The check of the liveness property "every request returns", for one server.
    private void CheckRequestsHaveReturned(int server)
    {
        // A request that a crash interrupted stays in the list forever, so count only the requests since the server's latest start.
        var request = _unreturnedRequests.Find(asked => asked.Server == server && asked.Incarnation == Servers.Nodes[server].Incarnation);
        // Unlike the Require in Describe, this one blames the student: the trial fails if a request is still open at the time limit.
        Properties.Require(request is null, "a request has not returned", request);
    }
}

/// <summary>A kind of request, with the types of the server and the value erased.</summary>
/// <param name="Words">The generators of the request's inputs.</param>
/// <param name="Log">The request's <see cref="EventLog{T}"/>, by which a handwritten scenario names this kind of request.</param>
/// <param name="IsAllowed">Whether the server with the given number may get the request now.</param>
/// <param name="Join">Packs the inputs into one value, such as a tuple, for the log and for <paramref name="CallAsync"/>.</param>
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
