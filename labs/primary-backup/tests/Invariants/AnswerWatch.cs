namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Checks that a primary in asynchronous mode (part C) answers clients in time, whatever happens to the other servers and to the
/// view service. This catches a primary that waits for its backup.</summary>
/// <remarks>
/// <para>Under random faults, a correct solution can also be slow, for example while a client is looking for the primary. So an operation
/// is judged only if its client certainly knows the primary: that primary answered the client's previous operation, and no fault has come
/// between the two nodes since that previous operation began.</para>
/// <para>A primary that hears of a newer view from another server may stop answering until it has learned that view. So the time limit
/// restarts with each new view, and doesn't run while a fault keeps the primary from learning the view.</para>
/// </remarks>
internal sealed class AnswerWatch(Service service)
{
    private readonly Dictionary<NodeHandle, (ClientOperation? Previous, ClientOperation? Latest)> _lastTwoOperations = [];

    // For each client and server, the last time at which a fault was known to disturb their communication.
    private readonly Dictionary<(SimulatedNode Client, SimulatedNode Server), TimeSpan> _lastFaults = [];

    private int _operationsSeen;
    private View _view = View.None;

    // The last time at which a correct primary may not have known the current view. An operation's time limit starts no earlier.
    private TimeSpan _excusedUntil;

    // Whether the primary lost contact with the view service before it had time to learn the current view, and still has no contact.
    private bool _cannotLearnView;

    private World World => service.Cluster.World;

    /// <summary>Records a view that the tests got by polling the view service.</summary>
    public void NoteView(View view)
    {
        if (view != _view)
            (_view, _excusedUntil) = (view, World.Now);
        UpdateExcuse();
    }

    /// <summary>Records that a fault of a node has begun or ended.</summary>
    public void NoteFault(Harm harm, SimulatedNode node)
    {
        UpdateExcuse();
        foreach (var client in service.Clients)
        {
            foreach (var server in service.Servers)
            {
                var isDirectlyAffected = node == client.Node || (node == server && harm == Harm.Crash);
                if (isDirectlyAffected || !CanReach(client.Node, server))
                    _lastFaults[(client.Node, server)] = World.Now;
            }
        }
    }

    /// <summary>Fails the run if a pending operation is overdue, although its client knows the primary and can reach it.</summary>
    /// <param name="primary">The primary of the current view.</param>
    /// <param name="from">The time from which no other server can have answered a client.</param>
    /// <param name="to">The last time at which the primary certainly had its role. Delays are measured up to this time.</param>
    public void Check(SimulatedNode primary, TimeSpan from, TimeSpan to)
    {
        foreach (var operation in service.History.Operations.Skip(_operationsSeen))
            _lastTwoOperations[operation.Client] = (_lastTwoOperations.GetValueOrDefault(operation.Client).Latest, operation);
        _operationsSeen = service.History.Operations.Count;

        // Grace is the extra time that all waits get in a trial with much data.
        var limit = Rules.Operation.ApplyIn(service.Cluster.World) + service.Cluster.Grace;
        foreach (var (previous, latest) in _lastTwoOperations.Values)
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

    // Keeps moving _excusedUntil forward while the primary can't learn the current view. Call it whenever the view or the faults change. A
    // primary that has been able to ping for Pace.Death knows the view, so losing contact after that is no excuse.
    private void UpdateExcuse()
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
