namespace Labs.ShardKvLab.Tests;

/// <summary>Enforces a time limit on the clients' gets and puts while shards move, from its creation until it is disposed.</summary>
/// <remarks>
/// <para>A configuration change (a join, leave or move) may take longer than an operation is allowed to, and an operation may have to wait
/// for it. So if the two overlap, the operation's time starts when the change returns.</para>
/// <para>The cluster's usual limit for operations can't be restarted like that. This class suspends that limit, and instead registers an
/// invariant, which runs after every event in which a node's code ran. The usual limit is <c>Patience</c>. It is suspended and restored
/// only if it was set through <c>PatienceRule</c>.</para>
/// <para>Only the oldest pending call is watched, because it is the first that can be late.</para>
/// </remarks>
internal sealed class OperationWatch : IDisposable
{
    private const string What = "an operation to return";

    // Replaces Patience, so that the usual limit never fires. Setting Patience to null would remove each client's timed wait, which would
    // change the events, and so the trials of stored seeds.
    private static readonly TimeSpan UnreachableLimit = 3600.Seconds();

    private readonly ShardCluster _cluster;
    private readonly TimeRule _rule;
    private readonly TimeRule? _patienceBefore;

    // The change that is under way, if any. Until it returns, _endOfChange keeps moving up to the current time.
    private Task? _change;
    private TimeSpan _endOfChange;

    private ClerkCall? _oldestCall;
    private bool _isDisposed;

    public OperationWatch(ShardCluster cluster, TimeRule rule)
    {
        (_cluster, _rule, _patienceBefore) = (cluster, rule, cluster.PatienceRule);
        if (_patienceBefore is not null)
            cluster.Patience = UnreachableLimit;
        // Only bookkeeping: Labs' own tests compare the limits that each scenario applies with a stored list.
        rule.ApplyIn(cluster.World);
        cluster.World.AddInvariant(_ => Check());
    }

    /// <summary>Suspends the limit until a change returns, and then restarts it for all pending operations.</summary>
    /// <remarks>Only the most recently passed change counts.</remarks>
    public void AllowFor(Task change) => _change = change;

    public void Dispose()
    {
        UpdateEndOfChange();
        ForgetReturnedCall();
        _isDisposed = true;
        _cluster.PatienceRule = _patienceBefore;
    }

    private void Check()
    {
        // An invariant can't be unregistered, so it turns itself off. IsReal means real processes, to which time limits don't apply.
        if (_isDisposed || _cluster.IsReal)
            return;
        UpdateEndOfChange();
        ForgetReturnedCall();
        _oldestCall ??= _cluster.Clients.Select(client => client.OpenCall).OfType<ClerkCall>().MinBy(call => call.Began);
        if (_oldestCall is null || !_cluster.IsLate(_rule, StartOf(_oldestCall)))
            return;
        // Tell the report which operation to show, and fail the trial.
        _cluster.World.NoteLate(_oldestCall.Result);
        throw _cluster.CreateTimeoutFailure(_rule, StartOf(_oldestCall), $"{What} ({_oldestCall})");
    }

    private void UpdateEndOfChange()
    {
        if (_change is null)
            return;
        _endOfChange = _cluster.World.Now;
        if (_change.IsCompleted)
            _change = null;
    }

    private void ForgetReturnedCall()
    {
        if (_oldestCall is not { Result.IsCompleted: true })
            return;
        // Only statistics: records how close the call came to the limit.
        _cluster.RecordTimeMargin(_rule, StartOf(_oldestCall), $"{What}, after any change");
        _oldestCall = null;
    }

    private TimeSpan StartOf(ClerkCall call) => call.Began > _endOfChange ? call.Began : _endOfChange;
}
