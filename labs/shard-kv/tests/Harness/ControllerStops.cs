namespace Labs.ShardKvLab.Tests;

/// <summary>Tests that moving data between groups of servers is safe wherever the program in charge (the controller) crashes or
/// stalls.</summary>
/// <remarks>
/// <para>A typical controller writes its plan to the configuration store, moves the shards, and marks the plan as complete. If it stops
/// half-way, another controller must finish the plan ("recover"). So this class stops one controller, the <i>victim</i>, before its first
/// call to the store, next time after that call, then before its second call, and so on. These positions are points 1, 2, 3 and so on, and
/// a pass over them is a <i>sweep</i>. The round for one point goes like this:</para>
/// <list type="number">
/// <item>The victim begins some work, such as moving shard 0, and a breakpoint holds it at the point.</item>
/// <item>The victim suffers a fault. Each public method uses a different fault.</item>
/// <item>A second controller, the <i>successor</i>, recovers.</item>
/// <item>The cluster's last client, which the scenario should leave idle, checks that shards 0 and 1 are served.</item>
/// </list>
/// <para>While the victim is paused, let the successor move only shard 1. <see cref="ChangeHistory"/>, which makes and checks all changes,
/// would silently skip a move of shard 0 to another group than the victim's target, and the round would test less.</para>
/// <para>When their time is up, the cluster's waits whose names begin with <c>Pass</c> just return. Its other waits fail the trial.</para>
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
        var stops = await CreateAsync(cluster);
        await stops.SweepRecoveryAndChangeAsync(stops.CrashAndRestartAsync);
    }

    /// <summary>Pauses the victim at each point. The cluster needs three groups, and no change may be under way.</summary>
    /// <remarks>In some trials, the victim's work is to add or remove the last group. The successor's moves use the first two.</remarks>
    public static async Task PauseAtEachCallAsync(ShardCluster cluster)
    {
        var stops = await CreateAsync(cluster);
        await stops.SweepRecoveryAndChangeAsync(stops.PauseAndResumeAsync);
    }

    /// <summary>At each point of a move, lets the successor begin a competing move, and then drops the victim's next request to the
    /// store.</summary>
    /// <remarks>The first two groups must have joined, and no change may be under way.</remarks>
    public static async Task OvertakeAtEachCallAsync(ShardCluster cluster)
    {
        var stops = await CreateAsync(cluster);
        await stops.SweepAsync(
            prepare: () => Task.CompletedTask,
            beginWork: () => stops._changes.MakeAsync(stops._victim, stops.NextMoveOf(shard: 0)),
            injectFault: stops.OvertakeAsync);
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
            await _cluster.UntilAsync(
                Rules.Change, "a change of the configuration", $"{_victim}", () => IsStoppedOrDoneElseNoteLate(work));
            // Without a hit, the work has completed. It needs no await, because RunAsync fails the trial if the work throws.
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

    private bool IsStoppedOrDoneElseNoteLate(Task work)
    {
        if (_breakpoint.IsHit || work.IsCompleted)
            return true;
        // If the wait times out at this poll, the report should show the calls of this work. Otherwise, the note is forgotten.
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

    private Task CrashAndRestartAsync(Task work)
    {
        _victim.Crash();
        _breakpoint.Clear();
        _victim.Restart();
        return work;
    }

    // Makes the victim's knowledge outdated. Before it resumes, the successor recovers the victim's change, completes up to two moves, and
    // sometimes leaves another move half done.
    private async Task PauseAndResumeAsync(Task work)
    {
        // The breakpoint blocks only one call to the store. The pause takes over from it, and also stops the victim's background tasks.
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

    // Stages this race, which arises if the victim was stopped just before it stores its plan:
    // 1. The successor stores a plan of its own, begins that move, and crashes.
    // 2. The victim's put of its plan is lost. The suite's client library for the store resends the put, and finds the version changed.
    // 3. The library can't tell whether the lost request made that change, so it returns Maybe ("perhaps executed").
    // 4. The victim must not conclude that its plan was stored.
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

        // The rule TakesOver demands that a controller completes any unfinished change that it finds, here the successor's. After a lost
        // message, the README allows the longer time of SlowChange. So report a timeout under TakesOver, but with SlowChange's limit.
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
