namespace Labs.PrimaryBackupLab.Tests;

/// <summary>The search in parts B and C. The clocks run, and all nodes can have faults, but the view service never crashes.</summary>
/// <remarks>No crash excuses a wrong answer. But crashes can stop the service forever, so the end of the run demands answers only if the
/// last view's primary has never crashed. That holds for any plan, however it was edited.</remarks>
internal sealed partial class ServiceSearch : KvSearch
{
    private readonly Service _service;
    private readonly AsynchronousWatch? _asynchronous;
    private readonly Action<TimeSpan> _awaitView;
    private readonly Action _checkFaultsAtEnd = () => { };
    private readonly ViewObserver _views;
    private readonly ServiceEndings _endings;

    private ServiceSearch(Service service, ReplicationMode mode)
        : base(service.Cluster, service.Servers, service.Clients, service.History)
    {
        _service = service;
        RandomFaults.Timeout = Pace.Death;
        if (mode == ReplicationMode.Synchronous)
        {
            Faults.Allow(Harm.All, [.. service.Servers, .. Clients.Select(client => client.Node)]);
            Faults.Allow(Harm.All & ~Harm.Crash, service.ViewService);
        }
        else
        {
            // A late request of a client, or one that waits at a paused server, would rightly bring a lost operation back.
            Faults.Allow(Harm.Crash | Harm.Cut | Harm.Messages | Harm.Jump, service.Servers);
            Faults.Allow(Harm.Crash | Harm.Cut | Harm.Lose | Harm.Jump, Clients);
            Faults.Allow(Harm.Pause | Harm.Cut | Harm.Jump, service.ViewService);
            _asynchronous = new AsynchronousWatch(service);
            World.AtAnyEnd(_asynchronous.Check);
            Faults.Changed = (harm, node, _) =>
            {
                _asynchronous.Answers.NoteFault(harm, node);
                if (!IsClient(node))
                    _asynchronous.NoteFaults(Faults.InForce.Any(fault => fault.Harm != Harm.Crash && !IsClient(fault.Node)));
            };
        }

        _views = new ViewObserver(service, _asynchronous);
        _awaitView = Steps.Passive.Define("wait for the next view, at most {}", StepWord.Time, time =>
        {
            var before = _views.Newest;
            Time.WaitUntil(time, () => _views.Newest != before);
        });
        _ = service.Cluster.RunAsync(_views.RunAsync);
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
        Sometimes("the service has had five views", _ => _views.Newest.Number >= 5);
        Sometimes("a request of a client reaches a replaced primary", point => point?.Message is { IsReply: false } message
            && IsClient(message.From) && service.Servers.Contains(message.To) && message.To != Primary && _views.Newest.Number > 2);
        Sometimes("a server that has restarted is the primary", _ =>
            Primary is { Incarnation: > 1, IsUp: true } && _views.Newest.Number > 4);

        _endings = new ServiceEndings(service, _views, _asynchronous, () => Operations, ReadAllAsync);
        _endings.Define(Endings);
        if (_asynchronous is null)
            _checkFaultsAtEnd = Steps.Passive.Define("at the end, the limits under single faults must hold", _endings.CheckFaultsAtEnd);
        Scale.Allow(Dimensions.All, ServiceOdds.Large);
    }

    private SimulatedNode? Primary => Role(_views.Newest.Primary);

    private SimulatedNode? Backup => Role(_views.Newest.Backup);

    /// <summary>Starts a service with four clients, and searches it.</summary>
    public static Task RunAsync(PbCluster cluster, ReplicationMode mode)
    {
        var service = cluster.NewService(mode);
        service.AddServers(cluster.Size);
        service.AddClients(4);
        return new ServiceSearch(service, mode).RunAsync();
    }

    protected override Task FinishAsync() => _endings.FinishAsync(Repair);

    private void AwaitView() => _awaitView(Rules.NextView.Limit);

    private bool IsClient(SimulatedNode node) => Clients.Any(client => client.Node == node);

    private SimulatedNode? Role(ServerId? server) => _views.NodeOf(server);
}
