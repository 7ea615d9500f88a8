namespace Labs.ShardKvLab.Tests;

/// <summary>Tests that a controller can safely be interrupted before or after any of its calls to the configuration store.</summary>
/// <remarks>
/// <para>A typical controller first writes the next configuration, its <i>plan</i>, to the store. It then moves each shard (freeze at the
/// old owner, install at the new owner, delete), and finally marks the change as complete. Another controller can <i>recover</i> an
/// unfinished change from the plan.</para>
/// <para>The positions around the store calls are the <i>points</i> of a <see cref="StoreBreakpoint"/>: point 1 is before the first call,
/// point 2 after its reply, and so on. A <i>sweep</i> runs one round per point: the <i>victim</i> controller begins a change or a recovery,
/// stops at the point, and suffers a fault there. A second controller, the <i>successor</i>, then recovers, and the cluster's last client,
/// which should be idle, checks that the shards are served.</para>
/// <para>All changes go through <see cref="ChangeHistory"/>, which checks each resulting configuration. It silently skips a change that
/// contradicts one under way. So while the victim is paused in its work on shard 0, the successor moves only shard 1.</para>
/// </remarks>
internal sealed class ControllerStops
{
    // Bounds a sweep, because a controller that keeps renewing a lease has no last call. A change by the reference solution has 10 points.
    private const int PointsMax = 30;

    // Long enough for a typical controller to store its plan and freeze the shard.
    private static readonly TimeSpan TimeToFreeze = 20.Milliseconds();

    private readonly ShardCluster _cluster;
    private readonly Controller _successor;
    private readonly ChangeHistory _changes;
    private readonly Controller _victim;
    private readonly Dice _dice;
    private readonly StoreBreakpoint _breakpoint = new();

    private ControllerStops(ShardCluster cluster, Controller successor, Configuration start)
    {
        _cluster = cluster;
        _successor = successor;
        _changes = new ChangeHistory(cluster, start);
        _victim = cluster.AddController(_breakpoint);
        _dice = new Dice(cluster.World.RandomFor("stops"));
    }

    /// <summary>Crashes the victim at each point. The cluster needs two groups, and no change may be under way.</summary>
    public static async Task CrashAtEachCallAsync(ShardCluster cluster)
    {
        var sweeper = await CreateAsync(cluster);
        await sweeper.SweepRecoveryAndChangeAsync(sweeper.CrashAsync);
    }

    /// <summary>Pauses the victim at each point. The cluster needs three groups, and no change may be under way.</summary>
    /// <remarks>The victim may let the last group join and leave, while the successor moves a shard between the first two.</remarks>
    public static async Task PauseAtEachCallAsync(ShardCluster cluster)
    {
        var sweeper = await CreateAsync(cluster);
        await sweeper.SweepRecoveryAndChangeAsync(sweeper.PauseAsync);
    }

    /// <summary>Lets the successor overtake the victim at each point of a move, and drops the victim's next request to the store.</summary>
    /// <remarks>The first two groups must have joined, and no change may be under way.</remarks>
    public static async Task OvertakeAtEachCallAsync(ShardCluster cluster)
    {
        var sweeper = await CreateAsync(cluster);
        await sweeper.SweepAsync(
            () => Task.CompletedTask,
            () => sweeper._changes.MakeAsync(sweeper._victim, sweeper.NextMoveOf(shard: 0)),
            sweeper.OvertakeAsync);
    }

    private static async Task<ControllerStops> CreateAsync(ShardCluster cluster)
    {
        var successor = cluster.AddController();
        return new ControllerStops(cluster, successor, await successor.QueryAsync());
    }

    private async Task SweepRecoveryAndChangeAsync(Func<Task, Task> injectFault)
    {
        // Moves need the second group. If it has already joined, this changes nothing.
        await ChangeBySuccessorAsync(new Change.Join(_cluster.Groups[1]));

        // First sweep: the victim recovers a move that the successor has abandoned.
        await SweepAsync(() => AbandonMoveAsync(shard: 0), () => _changes.RecoverAsync(_victim), injectFault);

        // Second sweep: the victim makes changes of its own. Their kind is chosen once, and a move is listed twice to double its odds.
        var nextChange = _dice.OneOf(() => NextMoveOf(shard: 0), () => NextMoveOf(shard: 0), NextJoinOrLeave);
        await SweepAsync(() => Task.CompletedTask, () => _changes.MakeAsync(_victim, nextChange()), injectFault);
    }

    // Runs rounds until the victim's work ends without reaching the breakpoint. Each round calls prepare, starts the victim with beginWork,
    // and passes the task of the stopped work to injectFault. injectFault must clear the breakpoint and wait for that task.
    private async Task SweepAsync(Func<Task> prepare, Func<Task> beginWork, Func<Task, Task> injectFault)
    {
        int point = 1;
        while (point <= PointsMax)
        {
            var start = _cluster.World.Now;
            await prepare();
            _breakpoint.Set(_victim.Node, point);
            var work = _cluster.RunAsync(() => ControllerScenarios.UnlessItCrashesAsync(beginWork()));
            await _cluster.UntilAsync(Rules.Change, "a change of the configuration", $"{_victim}", () => IsStoppedOrDone(work));
            if (!_breakpoint.IsHit)
                break;
            _cluster.World.Tell($"{_victim} is stopped {(point % 2 == 1 ? "before" : "after")} its call {_breakpoint.Calls} to the store");
            await injectFault(work);
            await RecoverBySuccessorAsync();

            // Read from shards 0 and 1 (Keys is ordered by shard), before the next round's move can hide that a shard was left frozen.
            await _cluster.GetByLastClientAsync(ShardCluster.Keys.DistinctBy(Shards.Of).Take(2));
            point += 1 + PointsToSkip(_cluster.World.Now - start);
        }

        _breakpoint.Clear();
    }

    private bool IsStoppedOrDone(Task work)
    {
        if (_breakpoint.IsHit || work.IsCompleted)
            return true;
        // In case the wait times out now, mark the work as late, so that the report shows its calls. The mark expires when time moves on.
        _cluster.World.NoteLate(work);
        return false;
    }

    // If the submission uses leases, each round may have to wait for a lease to expire. So skip, on average, one point per second that the
    // round took, and leave those points to other trials. A sweep then takes about as long with a long lease as with a short one.
    private int PointsToSkip(TimeSpan roundTime)
    {
        int seconds = (int)(roundTime.Ticks / TimeSpan.TicksPerSecond);
        return _dice.Between(0, 2 * seconds);
    }

    private Task CrashAsync(Task work)
    {
        _victim.Crash();
        _breakpoint.Clear();
        _victim.Restart();
        return work;
    }

    // The victim resumes with outdated knowledge. By then, the successor has recovered the victim's change, completed up to two moves, and
    // sometimes left another move half done.
    private async Task PauseAsync(Task work)
    {
        _victim.Node.Pause();
        _breakpoint.Clear();
        await RecoverBySuccessorAsync();
        for (int movesLeft = _dice.OneOf(0, 1, 1, 2); movesLeft > 0; movesLeft--)
            await ChangeBySuccessorAsync(NextMoveOf(shard: 1));
        if (_dice.Chance(30))
            await AbandonMoveAsync(shard: 1);
        _victim.Node.Resume();
        await _cluster.FinishAsync($"{_victim}", work);
    }

    // The successor begins a competing move and crashes, and then the victim loses one request to the store. If that request was to write
    // the victim's plan, the resend finds the successor's plan. The write then returns Maybe ("perhaps executed"), and the victim must not
    // conclude that its own plan was stored.
    private async Task OvertakeAsync(Task work)
    {
        _victim.Node.Pause();
        _breakpoint.Clear();
        await AbandonMoveAsync(shard: 1, UntilFirstCommandAsync);

        // Keep the victim cut off from the store just until it has sent one more request.
        _cluster.Network.Cut(_victim.Node, _cluster.Store);
        long callsBefore = _victim.Node.Calls;
        _victim.Node.Resume();
        await _cluster.PassUntilAsync(Limits.Change, () => work.IsCompleted || _victim.Node.Calls > callsBefore);
        _cluster.Network.Heal();

        // The victim must complete the abandoned move. Because it lost a message, TakesOver is extended to the limit of SlowChange.
        var takesOver = Rules.TakesOver.Plus(Rules.SlowChange.Limit - Rules.TakesOver.Limit);
        await _cluster.WithinAsync(takesOver, "a change of the configuration", $"{_victim}", work);
    }

    // Waits until some group executes a command, normally the successor's freeze. The successor must first find the group's leader, as a
    // client must, so the wait is bounded by the time limit of a client's operation.
    private Task UntilFirstCommandAsync()
    {
        int appliedBefore = _cluster.Groups.Sum(group => group.AppliedIndex);
        return _cluster.PassUntilAsync(Limits.UndisturbedOperation, () => _cluster.Groups.Sum(group => group.AppliedIndex) > appliedBefore);
    }

    private Task AbandonMoveAsync(int shard) => AbandonMoveAsync(shard, () => _cluster.PassAsync(TimeToFreeze));

    // Leaves a move half done: the successor begins it while cut off from the new owner, and then crashes and restarts.
    private async Task AbandonMoveAsync(int shard, Func<Task> waitBeforeCrash)
    {
        var move = NextMoveOf(shard);
        foreach (var server in move.Group.Servers)
            _cluster.Network.Cut(_successor.Node, server.Node);
        var work = _cluster.RunAsync(() => ControllerScenarios.UnlessItCrashesAsync(_changes.MakeAsync(_successor, move)));
        await waitBeforeCrash();
        _successor.Crash();
        await work;
        _cluster.Network.Heal();
        _successor.Restart();
    }

    private Task ChangeBySuccessorAsync(Change change) =>
        _cluster.ChangedAsync($"{_successor}", _changes.MakeAsync(_successor, change));

    private Task RecoverBySuccessorAsync() => _cluster.ChangedAsync($"{_successor}", _changes.RecoverAsync(_successor));

    // Chooses the first group that doesn't own the shard, so repeated moves send it back and forth between the first two groups.
    private Change.Move NextMoveOf(int shard) =>
        new(shard, _cluster.Groups.First(group => group.Id != _changes.LatestConfiguration.Owners[shard]));

    private Change NextJoinOrLeave()
    {
        var group = _cluster.Groups[^1];
        return _changes.IsMember(group) ? new Change.Leave(group) : new Change.Join(group);
    }
}
