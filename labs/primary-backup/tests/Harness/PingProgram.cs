namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Stands in for a key/value server in part A, where only the view service is under test: it pings, and has no data.</summary>
/// <remarks>
/// <para>The view service answers a ping with the current <i>view</i>: its numbered choice of a primary and a backup. A server
/// <i>acknowledges</i> a view by putting that number in its pings, and the view service waits for the primary to do so.</para>
/// <para>An instance lasts for one <i>life</i> of its node, from a start to the next crash, so a restarted server has a new identity and
/// knows no view. The scenario's settings survive crashes in the <see cref="Pinger"/>. Every ping and every reply must be reported to the
/// <see cref="ViewWatch"/>, which checks the views against the lab's rules.</para>
/// </remarks>
internal sealed class PingProgram
{
    private readonly INode _node;
    private readonly IPeer _viewService;
    private readonly Pinger _pinger;

    // The numbers of all views that KnownView has held, in ascending order. There can be gaps, because a server can miss a view, and a ping
    // must never name a view that the server has not seen.
    private readonly List<long> _knownNumbers = [View.None.Number];

    public PingProgram(INode node, string viewService, Pinger pinger)
    {
        (_node, _pinger) = (node, pinger);
        _viewService = node.Connect(viewService);
        Id = new ServerId(pinger.Node.Address, node.Random.NextInt64());
        // Tell the scenario this life's identity.
        pinger.Begin(Id);
        node.Start(PingIfEnabledAsync);
        // Each ping is an activity of its own, so that a slow reply doesn't delay the next ping.
        node.Every(Pace.Ping, () => node.Start(PingIfEnabledAsync));
    }

    /// <summary>The server's identity in this life.</summary>
    public ServerId Id { get; }

    /// <summary>The newest view that the view service has returned to this server.</summary>
    public View KnownView { get; private set; } = View.None;

    private async Task PingIfEnabledAsync()
    {
        if (!_pinger.IsPinging)
            return;
        // Normally, acknowledge the newest known view. If the scenario has stopped that, send the newest known number that is at most
        // FrozenViewNumber.
        var ping = new Ping(
            Id, _pinger.IsAcknowledging ? KnownView.Number : _knownNumbers.FindLast(number => number <= _pinger.FrozenViewNumber));
        // RecordPing returns the highest view number seen so far. Views never go back, so the reply can't be older.
        var (lowestValidNumber, sentAt) = (_pinger.Watch.RecordPing(ping), _pinger.Node.World.Now);
        if (await _viewService.CallAsync(ping, 1.Seconds()) is { } view)
        {
            _pinger.Watch.LifeWatch.RecordPingReply(ping, sentAt);
            _pinger.Watch.RecordAndCheckView(view, lowestValidNumber, sentAt, _pinger.Node.Address);
            // Replies can arrive out of order.
            if (view.Number > KnownView.Number)
            {
                KnownView = view;
                _knownNumbers.Add(view.Number);
            }
        }
    }
}
