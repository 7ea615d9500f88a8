namespace Labs.MapReduceLab.Tests;

/// <summary>Checks, in a test with random faults, that the coordinator gives a task to another worker neither too early nor too
/// late.</summary>
/// <remarks>
/// <para>A task that isn't done after 10 s (<c>Pace.TaskTimeout</c>) must be reassigned. But the tests can't read a solution's messages, so
/// they don't see when a worker gets a task. They see only when it begins an <i>attempt</i>, by calling the application (the map or reduce
/// function). A fault can put any delay in between, so each check applies only where it can't fail a correct solution.</para>
/// <para>Too early: two attempts at a task must not begin much less than a timeout apart, and no map may begin well after the first reduce.
/// Only workers that have never had a fault count.</para>
/// <para>Too late: while all faults have been crashes, the job may stall only until its lost tasks time out. One stall can span several
/// timeouts:</para>
/// <list type="number">
/// <item>Worker 0 begins the last map, and crashes.</item>
/// <item>Worker 1 asks for a task. The coordinator keeps that request waiting, and worker 1 crashes too.</item>
/// <item>After 10 s, the coordinator answers the request. The map is lost again, and the tests have seen nothing.</item>
/// <item>After 20 s, worker 2 begins the map. That is correct, so the limit grows with the number of crashes.</item>
/// </list>
/// </remarks>
internal sealed class AttemptWatch(JobCluster cluster, JobPlan plan)
{
    private readonly HashSet<SimulatedNode> _workersWithFaults = [];

    // A RunningTask is a record of worker, incarnation and task name, so all calls of one attempt are equal.
    private readonly HashSet<RunningTask> _attempts = [];

    // The maps whose call of the map function has returned on some worker.
    private readonly HashSet<string> _finishedMaps = [];
    private readonly HashSet<SimulatedNode> _repeatingWorkers = [];

    // For each task, its latest start by a worker that had never had a fault.
    private readonly Dictionary<string, (SimulatedNode Worker, TimeSpan At)> _lastFaultFreeStart = [];

    private TimeSpan? _firstReduceAt;
    private TimeSpan _latencyMax = 1.Milliseconds();
    private TimeSpan _lastCallOrFaultAt;
    private int _crashes;
    private bool _hasNonCrashFaults;

    /// <summary>Set this whenever the latency of file operations changes. The checks allow for the largest latency so far.</summary>
    public TimeSpan Latency
    {
        set => _latencyMax = value > _latencyMax ? value : _latencyMax;
    }

    // A bound on the time from getting a task to the first call of the application. It is a generous heuristic: a second for messages and
    // the worker's own delays, and twice the time for one file operation per input, one per reduce, and one more. A larger bound weakens
    // the checks. A smaller one may fail a correct solution.
    private TimeSpan StartDelayMax => 1.Seconds() + (2 * (plan.Inputs.Count + plan.Reduces + 1) * _latencyMax);

    /// <summary>Records that a fault of a worker begins or ends.</summary>
    /// <remarks>From then on, the worker's attempts are no longer checked for being too early.</remarks>
    public void RecordFaultChange(Harm harm, SimulatedNode worker, bool begins)
    {
        _workersWithFaults.Add(worker);
        _lastCallOrFaultAt = cluster.World.Now;
        _crashes += harm == Harm.Crash && begins ? 1 : 0;
        _hasNonCrashFaults |= harm != Harm.Crash;
    }

    /// <summary>Whether the worker's latest task had already been begun by another worker, or by this worker before a crash.</summary>
    public bool IsRepeatingTask(SimulatedNode worker) => _repeatingWorkers.Contains(worker);

    /// <summary>Records a call of the application as it begins, and checks that it comes neither too late nor too early.</summary>
    public void Check(RunningTask task)
    {
        var now = cluster.World.Now;
        CheckStall(task, now);
        // A reduce makes one call for each key. Only the first call of a task by this incarnation of the worker is a new attempt.
        if (!_attempts.Add(task))
            return;
        if (_attempts.Count(other => other.Name == task.Name) > 1)
            _repeatingWorkers.Add(task.Worker);
        else
            _repeatingWorkers.Remove(task.Worker);
        if (!task.IsMap)
            _firstReduceAt ??= now;
        if (_workersWithFaults.Contains(task.Worker))
            return;

        // Before the first reduce, _firstReduceAt is null, so the comparison is false.
        if (task.IsMap && now > _firstReduceAt + StartDelayMax)
            Fail($"worker {task.Worker.Id} begins {task.Name} after the first reduce, although all maps were done");
        if (_lastFaultFreeStart.TryGetValue(task.Name, out var last) && now - last.At < Pace.TaskTimeout - StartDelayMax)
            Fail($"worker {task.Worker.Id} begins {task.Name} only {TraceText.Seconds(now - last.At)} after worker {last.Worker.Id}");
        _lastFaultFreeStart[task.Name] = (task.Worker, now);
    }

    /// <summary>Checks, as a map ends, that no worker has stayed idle while that map ran far beyond its timeout.</summary>
    /// <remarks>An idle worker should have been given the same map. Only the first attempt to finish is checked, because the map need not
    /// be reassigned after that. Call this before the end of the call is recorded in <c>Watch.LastWorkTime</c>, which would hide the
    /// stall.</remarks>
    public void CheckCallEnd(RunningTask task)
    {
        // IsAlive is false if the worker has crashed since the call began.
        if (!task.IsMap || !task.IsAlive || !_finishedMaps.Add(task.Name) || _hasNonCrashFaults)
            return;
        var stalled = TimeWithoutActivity(cluster.World.Now);
        // The rule's own limit covers the timeout of this slow map, which no crash has caused. So here every crash may add a timeout.
        // Unlike CheckStall, this check grants no extra time for a large input beyond StartDelayMax.
        var limit = StallLimit(_crashes);
        if (stalled > limit && cluster.Workers.FirstOrDefault(worker => worker is { IsUp: true, IsMapping: false }) is { } idle)
        {
            _ = Rules.NextWorker.Fail(
                cluster.World, $"{idle} was idle for {TraceText.Seconds(stalled)}, while worker {task.Worker.Id} ran {task.Name}");
        }
    }

    /// <summary>Checks that only a few maps were repeated for each crash, if all faults were crashes.</summary>
    /// <remarks>Call it only for a job whose tasks are shorter than their timeout, because slow tasks are rightly repeated.</remarks>
    public void CheckCostOfCrashes()
    {
        if (_hasNonCrashFaults)
            return;
        // The rule against needless work also limits repeats. Its limit is 1, so Times(n) allows n of them: three per crash, or more if a
        // worker runs several tasks at once. Watch.Maps counts the attempts at each input file, and all but the first are repeats.
        Rules.OneWorker.Times(cluster.Watch.MapsPerCrash * _crashes).Check(
            cluster.World,
            cluster.Watch.Maps.Values.Sum() - cluster.Watch.Maps.Count,
            "repeated maps, although all faults were crashes",
            "look for maps that were done again although they were finished");
    }

    // How long the job may stall: the README's limit for reassigning one task, plus a timeout for each time that it may be lost again.
    // ApplyIn also reports the limit to the framework's own tests, which compare all applied limits with a stored list.
    private TimeSpan StallLimit(int extraTimeouts) =>
        Rules.NextWorker.Plus(StartDelayMax + (extraTimeouts * Pace.TaskTimeout)).ApplyIn(cluster.World);

    // The time since a call of the application last began or ended, a file changed, or a fault began or ended.
    private TimeSpan TimeWithoutActivity(TimeSpan now) =>
        now - (_lastCallOrFaultAt > cluster.Watch.LastWorkTime ? _lastCallOrFaultAt : cluster.Watch.LastWorkTime);

    // If all faults were crashes, the only reason for the job to stall is waiting for a lost task to time out.
    private void CheckStall(RunningTask task, TimeSpan now)
    {
        var stalled = TimeWithoutActivity(now);
        _lastCallOrFaultAt = now;
        // Here a crash has lost the task, and the rule's own limit covers that timeout. So only the other crashes may add one. Grace is the
        // extra time that a trial with a large input gets.
        var limit = StallLimit(Math.Max(0, _crashes - 1)) + cluster.Grace;
        if (!_hasNonCrashFaults && stalled > limit)
        {
            _ = Rules.NextWorker.Fail(
                cluster.World, $"worker {task.Worker.Id} begins {task.Name} only after being idle for {TraceText.Seconds(stalled)}");
        }
    }

    // Rule.Fail ends the run by itself. All checks that run inside a call of the application discard the exception that it returns, because
    // the exception would pass through the student's code.
    private void Fail(string what) => _ = Rules.OneWorker.Fail(cluster.World, what);
}
