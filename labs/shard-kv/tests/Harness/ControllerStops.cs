namespace Labs.ShardKvLab.Tests;

/// <summary>Stops a change, and then a recovery, before and after each of its calls to the store. Another controller takes over each
/// time.</summary>
/// <remarks><see cref="ChangeHistory"/> checks each configuration. The last client should be idle.</remarks>
internal sealed class ControllerStops
{
    // A controller that keeps renewing a lease has no last call. A change of the reference has 10 places.
    private const int PlacesMax = 30;

    // In this time, a usual controller has stored its plan, and has frozen the shard.
    private static readonly TimeSpan Beginning = 20.Milliseconds();

    private readonly ShardCluster _cluster;
    private readonly Controller _successor;
    private readonly ChangeHistory _changes;
    private readonly Controller _stopped;
    private readonly Dice _dice;
    private readonly StoreBreakpoint _breakpoint = new();

    private ControllerStops(ShardCluster cluster, Controller successor, Configuration start)
    {
        _cluster = cluster;
        _successor = successor;
        _changes = new ChangeHistory(cluster, start);
        _stopped = cluster.AddController(_breakpoint);
        _dice = new Dice(cluster.World.RandomFor("stops"));
    }

    /// <summary>Crashes the controller at each place. The service needs two groups, and no change may be under way.</summary>
    public static async Task CrashAtEachCallAsync(ShardCluster cluster)
    {
        var stops = await CreateAsync(cluster);
        await stops.AtEachCallAsync(stops.CrashAsync);
    }

    /// <summary>Pauses the controller at each place. The service needs three groups, and no change may be under way.</summary>
    public static async Task PauseAtEachCallAsync(ShardCluster cluster)
    {
        var stops = await CreateAsync(cluster);
        await stops.AtEachCallAsync(stops.PauseAsync);
    }

    /// <summary>Lets another controller begin a move at each place of a change, and then loses the next request to the store. The first two
    /// groups must have joined, and no change may be under way.</summary>
    public static async Task OvertakeAtEachCallAsync(ShardCluster cluster)
    {
        var stops = await CreateAsync(cluster);
        await stops.SweepAsync(
            () => Task.CompletedTask, () => stops._changes.MakeAsync(stops._stopped, stops.MoveOf(shard: 0)), stops.OvertakeAsync);
    }

    private static async Task<ControllerStops> CreateAsync(ShardCluster cluster)
    {
        var successor = cluster.AddController();
        return new ControllerStops(cluster, successor, await successor.QueryAsync());
    }

    private async Task AtEachCallAsync(Func<Task, Task> stop)
    {
        await MakeAsync(new Change.Join(_cluster.Groups[1]));
        await SweepAsync(() => AbandonMoveAsync(shard: 0), () => _changes.RecoverAsync(_stopped), stop);
        var nextChange = _dice.OneOf(() => MoveOf(shard: 0), () => MoveOf(shard: 0), JoinOrLeave);
        await SweepAsync(() => Task.CompletedTask, () => _changes.MakeAsync(_stopped, nextChange()), stop);
    }

    private async Task SweepAsync(Func<Task> prepare, Func<Task> begin, Func<Task, Task> stop)
    {
        int place = 1;
        while (place <= PlacesMax)
        {
            var start = _cluster.World.Now;
            await prepare();
            _breakpoint.Set(_stopped.Node, place);
            var work = _cluster.RunAsync(() => ControllerScenarios.UnlessItCrashesAsync(begin()));
            await _cluster.UntilAsync(Rules.Change, "a change of the configuration", $"{_stopped}", () => IsStoppedOrDone(work));
            if (!_breakpoint.IsHit)
                break;
            _cluster.World.Tell($"{_stopped} is stopped {(place % 2 == 1 ? "before" : "after")} its call {_breakpoint.Calls} to the store");
            await stop(work);
            await RecoverAsync();

            // The next move could hide that a shard has stayed frozen.
            await _cluster.GetByLastClientAsync(ShardCluster.Keys.DistinctBy(Shards.Of).Take(2));
            place += 1 + PlacesToSkip(_cluster.World.Now - start);
        }

        _breakpoint.Clear();
    }

    private bool IsStoppedOrDone(Task work)
    {
        if (_breakpoint.IsHit || work.IsCompleted)
            return true;
        _cluster.World.NoteLate(work);
        return false;
    }

    // If each stop costs a wait for a lease, a trial visits only some places, and other trials visit the others. On average, a second
    // of waiting skips one place. So a sweep takes about as long with a long lease as with a short one.
    private int PlacesToSkip(TimeSpan timeOfStop)
    {
        int seconds = (int)(timeOfStop.Ticks / TimeSpan.TicksPerSecond);
        return _dice.Between(0, 2 * seconds);
    }

    private Task CrashAsync(Task work)
    {
        _stopped.Crash();
        _breakpoint.Clear();
        _stopped.Restart();
        return work;
    }

    // The controller resumes when its change is complete, or after later ones, of which the last may still be under way.
    private async Task PauseAsync(Task work)
    {
        _stopped.Node.Pause();
        _breakpoint.Clear();
        await RecoverAsync();
        for (int left = _dice.OneOf(0, 1, 1, 2); left > 0; left--)
            await MakeAsync(MoveOf(shard: 1));
        if (_dice.Chance(30))
            await AbandonMoveAsync(shard: 1);
        _stopped.Node.Resume();
        await _cluster.FinishAsync($"{_stopped}", work);
    }

    // If the lost request is a put, it returns Maybe, although the store has the other controller's plan.
    private async Task OvertakeAsync(Task work)
    {
        _stopped.Node.Pause();
        _breakpoint.Clear();
        await AbandonMoveAsync(shard: 1, UntilFirstCommandAsync);
        _cluster.Network.Cut(_stopped.Node, _cluster.Store);
        long calls = _stopped.Node.Calls;
        _stopped.Node.Resume();
        await _cluster.PassUntilAsync(Limits.Change, () => work.IsCompleted || _stopped.Node.Calls > calls);
        _cluster.Network.Heal();

        // The controller must complete the abandoned move. It has lost a message, so it gets the time of a slow change.
        var takesOver = Rules.TakesOver.Plus(Rules.SlowChange.Limit - Rules.TakesOver.Limit);
        await _cluster.WithinAsync(takesOver, "a change of the configuration", $"{_stopped}", work);
    }

    // A new controller must first find the group's leader, as a clerk does in an operation.
    private Task UntilFirstCommandAsync()
    {
        int applied = _cluster.Groups.Sum(group => group.AppliedIndex);
        return _cluster.PassUntilAsync(Limits.UndisturbedOperation, () => _cluster.Groups.Sum(group => group.AppliedIndex) > applied);
    }

    private Task AbandonMoveAsync(int shard) => AbandonMoveAsync(shard, () => _cluster.PassAsync(Beginning));

    // A controller begins a move, can't reach the new owner, and crashes.
    private async Task AbandonMoveAsync(int shard, Func<Task> waitBeforeCrash)
    {
        var move = MoveOf(shard);
        foreach (var server in move.Group.Servers)
            _cluster.Network.Cut(_successor.Node, server.Node);
        var work = _cluster.RunAsync(() => ControllerScenarios.UnlessItCrashesAsync(_changes.MakeAsync(_successor, move)));
        await waitBeforeCrash();
        _successor.Crash();
        await work;
        _cluster.Network.Heal();
        _successor.Restart();
    }

    private Task MakeAsync(Change change) => _cluster.ChangedAsync($"{_successor}", _changes.MakeAsync(_successor, change));

    private Task RecoverAsync() => _cluster.ChangedAsync($"{_successor}", _changes.RecoverAsync(_successor));

    // The shard goes back and forth between the first two groups.
    private Change.Move MoveOf(int shard) => new(shard, _cluster.Groups.First(group => group.Id != _changes.Known.Owners[shard]));

    private Change JoinOrLeave()
    {
        var group = _cluster.Groups[^1];
        return _changes.IsMember(group) ? new Change.Leave(group) : new Change.Join(group);
    }
}
