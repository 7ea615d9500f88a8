namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Catches a primary that keeps clients waiting for its backup, although in asynchronous mode (part C) it should answer at
/// once.</summary>
/// <remarks>
/// <para>Under random faults, a correct solution is often slow too. So this class fails an operation only if no fault excuses the
/// delay:</para>
/// <list type="number">
/// <item>At 3.0 s, primary A answers a client's put. So the client knows where to send its next request.</item>
/// <item>At 3.1 s, the link from A to its backup is cut. That is no excuse, because A needs only the client.</item>
/// <item>At 3.2 s, the client begins a get. If A is still the primary and hasn't answered by 4.2 s (the limit is 1 s), the trial
/// fails.</item>
/// </list>
/// <para>There are two excuses. First, the client may be searching for the primary. So the get isn't judged if a fault has come between the
/// client and A since the put began. Second, a primary may stop answering when another server tells it of a newer <i>view</i>, which is the
/// view service's choice of a primary and a backup. So the time limit restarts with each new view, and doesn't run while a fault keeps the
/// primary from learning that view.</para>
/// <para>Report each fault's start and end to <see cref="RecordFaultChange"/>. After each poll of the view service, call
/// <see cref="RecordView"/> and then <see cref="Check"/>. Narrowing an excuse can fail correct solutions.</para>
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
                // Any fault of the client counts. Of the server's faults, a crash counts here, and a cut link through CanReach. A pause
                // would have to count too, but part C never pauses servers.
                var isDirectlyAffected = node == client.Node || (node == server && harm == Harm.Crash);
                if (isDirectlyAffected || !CanReach(client.Node, server))
                    _lastDisturbedAt[(client.Node, server)] = World.Now;
            }
        }
    }

    /// <summary>Fails the run if a pending operation is overdue, although its client knows the primary and can reach it.</summary>
    /// <param name="primary">The primary of the current view.</param>
    /// <param name="solePrimarySince">The time from which all earlier primaries know that they were replaced, and so answer nobody.</param>
    /// <param name="stillPrimaryAt">The last time at which the primary certainly had its role. Delays are measured up to then.</param>
    public void Check(SimulatedNode primary, TimeSpan solePrimarySince, TimeSpan stillPrimaryAt)
    {
        foreach (var operation in service.History.Operations.Skip(_operationsSeen))
            _lastTwoOperations[operation.Client] = (_lastTwoOperations.GetValueOrDefault(operation.Client).Latest, operation);
        _operationsSeen = service.History.Operations.Count;

        // ApplyIn returns the rule's time limit for one operation. Grace is the extra time that all waits get in a trial with much data.
        var limit = Rules.Operation.ApplyIn(service.Cluster.World) + service.Cluster.Grace;
        foreach (var (previous, latest) in _lastTwoOperations.Values)
        {
            var isLate = latest is { Returned: null }
                && stillPrimaryAt - latest.Called > limit && stillPrimaryAt - _excusedUntil > limit;
            // If the previous answer came after solePrimarySince, it came from this primary, so the client knows where to ask.
            if (isLate && previous?.Returned >= solePrimarySince && IsUndisturbedSince(previous, primary))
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
        // 1. Account for the past: if the primary couldn't learn the view at the previous call, excuse all the time since then.
        if (_cannotLearnView)
            _excusedUntil = World.Now;
        // 2. Decide whether the time until the next call is excused.
        var primary = service.Servers.FirstOrDefault(server => server.Address == _view.Primary?.Address);
        var isInContact = primary is null || (!service.ViewService.IsPaused && World.Network.IsConnected(primary, service.ViewService));
        // Now - _excusedUntil is how long the primary has had to learn the view. After Pace.Death (five pings), it knows the view, so
        // losing contact is no excuse. If step 1 applied, that time is zero, so the excuse lasts for as long as there is no contact.
        _cannotLearnView = !isInContact && World.Now - _excusedUntil < Pace.Death;
        // 3. If an excuse begins with this call, restart the time limit.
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
