namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Checks that a primary in asynchronous mode (part C) answers clients in time, whatever happens to the other servers and to the
/// view service. This catches a primary that waits for its backup.</summary>
/// <remarks>
/// <para>The view service names the primary in a <i>view</i>, which servers learn from the replies to their pings. The tests poll that view
/// during a trial with random faults, and call <see cref="RecordView"/> and then <see cref="Check"/> with the results.</para>
/// <para>A correct solution can also be slow, for example while a client is looking for the primary. So an operation is judged only if its
/// client certainly knows the primary: that primary answered the client's previous operation, and no fault has disturbed the two nodes'
/// communication since that previous operation began.</para>
/// <para>A primary that hears of a newer view from another server may stop answering until it has learned that view. So the time limit
/// restarts with each new view, and doesn't run while a fault keeps the primary from learning the view.</para>
/// </remarks>
internal sealed class AnswerWatch(Service service)
{
    // By client. A client does one operation at a time, so only Latest can be the one that it is waiting for.
    private readonly Dictionary<NodeHandle, (ClientOperation? Previous, ClientOperation? Latest)> _lastTwoOperations = [];

    // For each client and server, the last time at which a fault was known to disturb their communication.
    private readonly Dictionary<(SimulatedNode Client, SimulatedNode Server), TimeSpan> _lastDisturbedAt = [];

    private int _operationsSeen;
    private View _view = View.None;

    // The last time at which a correct primary may not have known the current view. An operation's time limit starts no earlier.
    private TimeSpan _excusedUntil;

    // Whether the primary lost contact with the view service before it had time to learn the current view, and still has no contact.
    private bool _cannotLearnView;

    private World World => service.Cluster.World;

    /// <summary>Records a view that the tests got by polling the view service.</summary>
    public void RecordView(View view)
    {
        if (view != _view)
            (_view, _excusedUntil) = (view, World.Now);
        UpdateExcuse();
    }

    /// <summary>Records that a fault of a node has begun or ended.</summary>
    public void RecordFaultChange(Harm harm, SimulatedNode node)
    {
        UpdateExcuse();
        foreach (var client in service.Clients)
        {
            foreach (var server in service.Servers)
            {
                // Any fault of the client counts, but of the server's faults only a crash. CanReach covers cut links.
                var isDirectlyAffected = node == client.Node || (node == server && harm == Harm.Crash);
                if (isDirectlyAffected || !CanReach(client.Node, server))
                    _lastDisturbedAt[(client.Node, server)] = World.Now;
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

        // ApplyIn returns the rule's time limit for one operation. Grace is the extra time that all waits get in a trial with much data.
        var limit = Rules.Operation.ApplyIn(service.Cluster.World) + service.Cluster.Grace;
        foreach (var (previous, latest) in _lastTwoOperations.Values)
        {
            var isLate = latest is { Returned: null } && to - latest.Called > limit && to - _excusedUntil > limit;
            // If the previous answer came after "from", it came from this primary, so the client knows where to ask.
            if (isLate && previous?.Returned >= from && IsUndisturbedSince(previous, primary))
            {
                var time = TraceText.Seconds(limit);
                // Makes the report show the operation's remote calls.
                service.History.NoteLate(latest!);
                throw Rules.Operation.Fail(
                    World, $"{latest} and has no answer after {time}, although it can reach the primary {primary.Address}");
            }
        }
    }

    // Keeps moving _excusedUntil forward while the primary can't learn the current view. Call it whenever the view or the faults change.
    private void UpdateExcuse()
    {
        // The time since the previous call is excused, even if the contact has just been restored.
        if (_cannotLearnView)
            _excusedUntil = World.Now;
        var primary = service.Servers.FirstOrDefault(server => server.Address == _view.Primary?.Address);
        var isInContact = primary is null || (!service.ViewService.IsPaused && World.Network.IsConnected(primary, service.ViewService));
        // A primary that has been able to ping for Pace.Death (five pings) knows the view, so losing contact after that is no excuse.
        _cannotLearnView = !isInContact && World.Now - _excusedUntil < Pace.Death;
        if (_cannotLearnView)
            _excusedUntil = World.Now;
    }

    private bool IsUndisturbedSince(ClientOperation operation, SimulatedNode server)
    {
        var client = operation.Client.Node;
        return CanReach(client, server) && _lastDisturbedAt.GetValueOrDefault((client, server), TimeSpan.MinValue) < operation.Called;
    }

    private bool CanReach(SimulatedNode client, SimulatedNode server) => server.IsUp && World.Network.IsConnected(client, server);
}
