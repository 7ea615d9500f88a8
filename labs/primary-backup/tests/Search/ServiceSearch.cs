namespace Labs.PrimaryBackupLab.Tests;

/// <summary>The search (randomized test) of the whole key/value service, in synchronous mode (part B) or asynchronous mode (part
/// C).</summary>
/// <remarks>
/// <para>A trial runs random operations and faults, and records these <i>steps</i> as a <i>plan</i>, which can be replayed, minimized and
/// edited by hand. The constructor defines the allowed faults and the lab's own steps. The base class then replays a plan, or calls
/// <see cref="Draw"/> to generate one. Last come <see cref="FinishAsync"/> and the other checks of <see cref="ServiceEndings"/>.</para>
/// <para>No crash excuses a wrong answer. But servers have no disk, so crashes can stop even a correct service forever. The final checks
/// therefore demand answers only if the last view's primary has never crashed. The checks must be fair for any plan, however it was edited,
/// so they can't rely on how the steps are chosen.</para>
/// <para>Students save plans as text, so don't change the text or the effect of a step that has been released.</para>
/// </remarks>
internal sealed partial class ServiceSearch : KvSearch
{
    private readonly Service _service;

    // The checks of part C, in which a primary answers before its backup has the operation. It is null in part B, so it also tells the two
    // modes apart.
    private readonly AsynchronousWatch? _asynchronous;

    // Calling a step records it in the plan and runs it. The second step exists only in part B.
    private readonly Action<TimeSpan> _awaitViewStep;
    private readonly Action _checkFaultsAtEndStep = () => { };

    private readonly ViewObserver _views;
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
            // Servers don't pause here, and clients' requests are never late or duplicated. Such a request, or one that waits at a paused
            // server, could make even a correct solution execute a lost operation again.
            Faults.Allow(Harm.Crash | Harm.Cut | Harm.Messages | Harm.Jump, service.Servers);
            Faults.Allow(Harm.Crash | Harm.Cut | Harm.Lose | Harm.Jump, Clients);
            Faults.Allow(Harm.Pause | Harm.Cut | Harm.Jump, service.ViewService);
            _asynchronous = new AsynchronousWatch(service);
            // Check the history even if the trial times out, so that a timeout can't hide a wrong answer.
            World.AtAnyEnd(_asynchronous.Check);
            // Called when a fault begins or ends, except for faults of clocks. The checks need to know when faults excuse a slow answer or
            // a lagging backup.
            Faults.Changed = (harm, node, _) =>
            {
                _asynchronous.Answers.RecordFaultChange(harm, node);
                // Faults of clients, and servers that stay down, don't excuse a primary from updating its backup.
                if (!IsClient(node))
                    _asynchronous.RecordFaultChange(Faults.InForce.Any(fault => fault.Harm != Harm.Crash && !IsClient(fault.Node)));
            };
        }

        _views = new ViewObserver(service, _asynchronous);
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
        // Coverage goals: "labs soak" reports how often trials reach these situations. They never fail a trial. A "point" is a moment in
        // the middle of a step, and has a Message if that message is about to arrive. Incarnation counts a node's starts.
        Sometimes("the service has had five views", _ => _views.Newest.Number >= 5);
        Sometimes("a request of a client reaches a replaced primary", point => point?.Message is { IsReply: false } message
            && IsClient(message.From) && service.Servers.Contains(message.To) && message.To != Primary && _views.Newest.Number > 2);
        Sometimes("a server that has restarted is the primary", _ =>
            Primary is { Incarnation: > 1, IsUp: true } && _views.Newest.Number > 4);

        _endings = new ServiceEndings(service, _views, _asynchronous, () => Operations, ReadAllAsync);
        _endings.Define(Endings);
        if (_asynchronous is null)
            _checkFaultsAtEndStep =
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
