namespace Labs.ShardKvLab.Tests;

/// <summary>A time limit for the clients' gets and puts while shards move, which applies until it is disposed. A change may take longer
/// than an operation. So if the two overlap, the operation's time begins when the change returns.</summary>
internal sealed class OperationWatch : IDisposable
{
    private const string What = "an operation to return";

    // A client's own wait can't start again. It gets a limit that no trial reaches, because a trial without that wait has other events.
    private static readonly TimeSpan Unreached = 3600.Seconds();

    private readonly ShardCluster _cluster;
    private readonly TimeRule _rule;
    private readonly TimeRule? _patienceBefore;
    private Task? _change;
    private TimeSpan _endOfChange;
    private ClerkCall? _oldest;
    private bool _isOver;

    public OperationWatch(ShardCluster cluster, TimeRule rule)
    {
        (_cluster, _rule, _patienceBefore) = (cluster, rule, cluster.PatienceRule);
        if (_patienceBefore is not null)
            cluster.Patience = Unreached;
        rule.ApplyIn(cluster.World);
        cluster.World.AddInvariant(_ => Check());
    }

    /// <summary>Stops the time until a change has returned.</summary>
    public void AllowFor(Task change) => _change = change;

    public void Dispose()
    {
        FollowChange();
        ForgetReturnedCall();
        _isOver = true;
        _cluster.PatienceRule = _patienceBefore;
    }

    private void Check()
    {
        if (_isOver || _cluster.IsReal)
            return;
        FollowChange();
        ForgetReturnedCall();
        _oldest ??= _cluster.Clients.Select(client => client.OpenCall).OfType<ClerkCall>().MinBy(call => call.Began);
        if (_oldest is null || !_cluster.IsLate(_rule, StartOf(_oldest)))
            return;
        _cluster.World.NoteLate(_oldest.Result);
        throw _cluster.TimedOutSince(_rule, StartOf(_oldest), $"{What} ({_oldest})");
    }

    private void FollowChange()
    {
        if (_change is null)
            return;
        _endOfChange = _cluster.World.Now;
        if (_change.IsCompleted)
            _change = null;
    }

    private void ForgetReturnedCall()
    {
        if (_oldest is not { Result.IsCompleted: true })
            return;
        _cluster.NoteReturn(_rule, StartOf(_oldest), $"{What}, after any change");
        _oldest = null;
    }

    private TimeSpan StartOf(ClerkCall call) => call.Began > _endOfChange ? call.Began : _endOfChange;
}
