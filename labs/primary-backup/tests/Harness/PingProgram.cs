namespace Labs.PrimaryBackupLab.Tests;

/// <summary>The program of a server in part A. It only pings, as the scenario tells it, and lives until the next crash.</summary>
internal sealed class PingProgram
{
    private readonly INode _node;
    private readonly IPeer _viewService;
    private readonly Pinger _pinger;

    // The numbers that Known has had, in order. A server can miss a view, and must not name that one in a ping.
    private readonly List<long> _knownNumbers = [View.None.Number];

    public PingProgram(INode node, string viewService, Pinger pinger)
    {
        (_node, _pinger) = (node, pinger);
        _viewService = node.Connect(viewService);
        Id = new ServerId(pinger.Node.Address, node.Random.NextInt64());
        pinger.Begin(Id);
        node.Start(PingIfToldAsync);
        node.Every(Pace.Ping, () => node.Start(PingIfToldAsync));
    }

    /// <summary>The server's identity in this life.</summary>
    public ServerId Id { get; }

    /// <summary>The newest view that the server was told.</summary>
    public View Known { get; private set; } = View.None;

    private async Task PingIfToldAsync()
    {
        if (!_pinger.IsPinging)
            return;
        var ping = new Ping(Id, _pinger.IsAcknowledging ? Known.Number : _knownNumbers.FindLast(number => number <= _pinger.Frozen));
        var (floor, asked) = (_pinger.Watch.Pings(ping), _pinger.Node.World.Now);
        if (await _viewService.CallAsync(ping, 1.Seconds()) is { } view)
        {
            _pinger.Watch.Lives.Answered(ping, asked);
            _pinger.Watch.Told(view, floor, asked, _pinger.Node.Address);
            if (view.Number > Known.Number)
            {
                Known = view;
                _knownNumbers.Add(view.Number);
            }
        }
    }
}
