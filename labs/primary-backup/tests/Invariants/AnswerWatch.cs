namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Checks that an asynchronous primary answers in time, whatever happens to the other servers and to the view service.</summary>
/// <remarks>It judges only a client that certainly knows the primary: that primary has answered the client's previous operation, and no
/// fault has come between the two nodes since that operation began. A primary that has heard of a newer view may stop until it has learned
/// that view, so this time doesn't count.</remarks>
internal sealed class AnswerWatch(Service service)
{
    private readonly Dictionary<NodeHandle, (ClientOperation? Previous, ClientOperation? Latest)> _operations = [];
    private readonly Dictionary<(SimulatedNode Client, SimulatedNode Server), TimeSpan> _lastFaults = [];
    private int _operationsSeen;
    private View _view = View.None;

    // The last time at which the primary may have lacked the current view without being at fault.
    private TimeSpan _excusedUntil;
    private bool _cannotLearnView;

    private World World => service.Cluster.World;

    /// <summary>Records a view that the observer was told.</summary>
    public void NoteView(View view)
    {
        if (view != _view)
            (_view, _excusedUntil) = (view, World.Now);
        NoteContact();
    }

    /// <summary>Records that a fault of a node has begun or ended.</summary>
    public void NoteFault(Harm harm, SimulatedNode node)
    {
        NoteContact();
        foreach (var client in service.Clients)
        {
            foreach (var server in service.Servers)
            {
                var isHit = node == client.Node || (node == server && harm == Harm.Crash);
                if (isHit || !CanReach(client.Node, server))
                    _lastFaults[(client.Node, server)] = World.Now;
            }
        }
    }

    /// <summary>Checks the operations under way.</summary>
    /// <param name="primary">The primary.</param>
    /// <param name="from">The time from which no other server can have answered a client.</param>
    /// <param name="to">The last time at which the primary certainly had its role.</param>
    public void Check(SimulatedNode primary, TimeSpan from, TimeSpan to)
    {
        foreach (var operation in service.History.Operations.Skip(_operationsSeen))
            _operations[operation.Client] = (_operations.GetValueOrDefault(operation.Client).Latest, operation);
        _operationsSeen = service.History.Operations.Count;

        var limit = Rules.Operation.ApplyIn(service.Cluster.World) + service.Cluster.Grace;
        foreach (var (previous, latest) in _operations.Values)
        {
            var isLate = latest is { Returned: null } && to - latest.Called > limit && to - _excusedUntil > limit;
            if (isLate && previous?.Returned >= from && IsUndisturbedSince(previous, primary))
            {
                var time = TraceText.Seconds(limit);
                service.History.NoteLate(latest!);
                throw Rules.Operation.Fail(
                    World, $"{latest} and has no answer after {time}, although it can reach the primary {primary.Address}");
            }
        }
    }

    // A primary that could ping for half a second knows the view, whatever happens to its link afterwards.
    private void NoteContact()
    {
        if (_cannotLearnView)
            _excusedUntil = World.Now;
        var primary = service.Servers.FirstOrDefault(server => server.Address == _view.Primary?.Address);
        var isInContact = primary is null || (!service.ViewService.IsPaused && World.Network.IsConnected(primary, service.ViewService));
        _cannotLearnView = !isInContact && World.Now - _excusedUntil < Pace.Death;
        if (_cannotLearnView)
            _excusedUntil = World.Now;
    }

    private bool IsUndisturbedSince(ClientOperation operation, SimulatedNode server)
    {
        var client = operation.Client.Node;
        return CanReach(client, server) && _lastFaults.GetValueOrDefault((client, server), TimeSpan.MinValue) < operation.Called;
    }

    private bool CanReach(SimulatedNode client, SimulatedNode server) => server.IsUp && World.Network.IsConnected(client, server);
}
