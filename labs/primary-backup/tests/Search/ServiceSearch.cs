namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Tests the whole primary/backup key/value service with random operations and faults, in synchronous mode (part B of the lab) or
/// asynchronous mode (part C).</summary>
/// <remarks>
/// <para>Each operation, fault or wait is a <i>step</i>, and is recorded as a line of text. A trial's lines form its <i>plan</i>, which can
/// be replayed, minimized and edited by hand. A trial runs in this order:</para>
/// <list type="number">
/// <item>The constructor declares which faults are allowed, and defines the lab's own steps and checks.</item>
/// <item>The base class replays a saved plan, or calls <see cref="Draw"/> to generate one. The generator is in ServiceSearch.Drawing.cs,
/// and its attacks on replication are in ServiceSearch.Copies.cs.</item>
/// <item><see cref="ServiceEndings"/> ends all faults, reads each key, and checks all answers.</item>
/// </list>
/// <para>No crash excuses a wrong answer. But servers have no disk, so crashes can stop even a correct service forever. The final checks
/// therefore demand answers only if the last view's primary has never crashed. The checks must be fair for any plan, however it was edited,
/// so they can't rely on how the steps are chosen.</para>
/// <para>Students save plans as text, so don't change the text or the effect of a released step. Keep the order of the definitions, too: if
/// a saved line fits several steps, the first one wins.</para>
/// </remarks>
internal sealed partial class ServiceSearch : KvSearch
{
    private readonly Service _service;

    // In part C, a primary answers before its backup has the operation, so a failover may lose writes. These checks judge which losses and
    // delays are allowed. The field is null in part B, so "is null" means synchronous mode throughout this class.
    private readonly AsynchronousWatch? _partCChecks;

    // Calling a step records it in the plan and runs it. In part C, _enableFaultLimitsStep keeps its empty default.
    private readonly Action<TimeSpan> _awaitViewStep;
    private readonly Action _enableFaultLimitsStep = () => { };

    // Polls the view service in the background for the whole trial, to learn which servers are the primary and the backup.
    private readonly ViewObserver _views;

    // The final checks. Some trials also get a stricter one, an "ending", such as progress while one server stays away.
    private readonly ServiceEndings _endings;

    private ServiceSearch(Service service, ReplicationMode mode)
        : base(service.Cluster, service.Servers, service.Clients, service.History)
    {
        _service = service;
        // The durations of random faults are spread around the time after which a silent server counts as dead.
        RandomFaults.Timeout = Pace.Death;
        // Faults.Allow lists the faults that nodes may suffer in any plan. Harm.Jump changes a node's time of day, and Harm.Messages loses,
        // delays or duplicates messages of the calls that the node makes. The view service never crashes.
        if (mode == ReplicationMode.Synchronous)
        {
            Faults.Allow(Harm.All, [.. service.Servers, .. Clients.Select(client => client.Node)]);
            Faults.Allow(Harm.All & ~Harm.Crash, service.ViewService);
        }
        else
        {
            // A write that a failover has lost must stay lost, but an old copy of its request would make even a correct solution execute it
            // again. So clients' requests are never late or duplicated, and servers don't pause, which would keep a request waiting.
            Faults.Allow(Harm.Crash | Harm.Cut | Harm.Messages | Harm.Jump, service.Servers);
            Faults.Allow(Harm.Crash | Harm.Cut | Harm.Lose | Harm.Jump, Clients);
            Faults.Allow(Harm.Pause | Harm.Cut | Harm.Jump, service.ViewService);
            _partCChecks = new AsynchronousWatch(service);
            // Check the history even if the trial times out, so that a timeout can't hide a wrong answer.
            World.AtAnyEnd(_partCChecks.Check);
            // Faults can excuse a slow answer (Answers) or a lagging backup, so report each fault's start and end, except for clocks.
            Faults.Changed = (harm, node, _) =>
            {
                _partCChecks.Answers.RecordFaultChange(harm, node);
                // For a lagging backup: report whether an excuse remains. Faults of clients, and servers that stay down, are no excuse.
                if (!IsClient(node))
                    _partCChecks.RecordFaultChange(
                        isAnyLeft: Faults.InForce.Any(fault => fault.Harm != Harm.Crash && !IsClient(fault.Node)));
            };
        }

        _views = new ViewObserver(service, _partCChecks);
        // A passive step calls no node. Its text is its line in a plan, with the argument in place of {}.
        _awaitViewStep = Steps.Passive.Define("wait for the next view, at most {}", StepWord.Time, time =>
        {
            var before = _views.Newest;
            Time.WaitUntil(time, () => _views.Newest != before);
        });
        _ = service.Cluster.RunAsync(_views.RunAsync);
        // The exhaustive search runs these fixed steps, and tries every placement of a few more faults among them.
        DefineStart("a client appends, and its primary is cut off", () =>
        {
            Time.Wait(Pace.Ping);
            Append(Clients[0], "[1]", "k");
            AwaitView();
            Time.Wait(3 * Pace.Ping);
            Append(Clients[0], "[2]", "k");
            Faults.CutOff(Primary ?? service.Servers[0], SearchFaults.Forever);
            AwaitView();
        });
        // Coverage goals: "labs soak" reports how often trials reach these situations. They never fail a trial. Incarnation counts a
        // node's starts.
        Sometimes("the service has had five views", _ => _views.Newest.Number >= 5);
        Sometimes("a request of a client reaches a replaced primary", point => point?.Message is { IsReply: false } message
            && IsClient(message.From) && service.Servers.Contains(message.To) && message.To != Primary && _views.Newest.Number > 2);
        Sometimes("a server that has restarted is the primary", _ =>
            Primary is { Incarnation: > 1, IsUp: true } && _views.Newest.Number > 4);

        _endings = new ServiceEndings(service, _views, _partCChecks, () => Operations, ReadAllAsync);
        _endings.Define(Endings);
        // This step makes the final checks inject one fault at a time, and test the limits that the README sets for synchronous mode.
        if (_partCChecks is null)
            _enableFaultLimitsStep =
                Steps.Passive.Define("at the end, the limits under single faults must hold", _endings.EnableFaultLimitChecks);
        // Lets some trials grow into stress tests. This call must come last, because it defines steps from the nodes and settings so far.
        Scale.Allow(Dimensions.All, ServiceOdds.LargeTrialPercent);
    }

    // The servers of the last view that the observer has seen, which may be out of date; null if that view has no such server.
    private SimulatedNode? Primary => NodeOf(_views.Newest.Primary);

    private SimulatedNode? Backup => NodeOf(_views.Newest.Backup);

    /// <summary>Starts a service with four clients, and runs one trial of the search on it.</summary>
    public static Task RunAsync(PbCluster cluster, ReplicationMode mode)
    {
        var service = cluster.NewService(mode);
        service.AddServers(cluster.Size);
        service.AddClients(4);
        return new ServiceSearch(service, mode).RunAsync();
    }

    protected override Task FinishAsync() => _endings.FinishAsync(Repair);

    private void AwaitView() => _awaitViewStep(Rules.NextView.Limit);

    private bool IsClient(SimulatedNode node) => Clients.Any(client => client.Node == node);

    private SimulatedNode? NodeOf(ServerId? server) => _views.NodeOf(server);
}
