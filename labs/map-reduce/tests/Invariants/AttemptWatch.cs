namespace Labs.MapReduceLab.Tests;

/// <summary>Checks the handout's rules about when a task may be given out again, in a form that holds under any faults.</summary>
/// <remarks>The suite sees only when a worker begins a task, not when it gets it. The two are close only for a worker that has met no
/// fault, so only those count.</remarks>
internal sealed class AttemptWatch(JobCluster cluster, JobPlan plan)
{
    private readonly HashSet<SimulatedNode> _disturbed = [];
    private readonly HashSet<RunningTask> _begun = [];
    private readonly HashSet<string> _mapped = [];
    private readonly HashSet<SimulatedNode> _repeating = [];
    private readonly Dictionary<string, (SimulatedNode Worker, TimeSpan At)> _lastCalm = [];
    private TimeSpan? _firstReduce;
    private TimeSpan _latencyMax = 1.Milliseconds();
    private TimeSpan _lastChange;
    private int _crashes;
    private bool _hasOtherFaults;

    /// <summary>The time of an operation on a file, from now on.</summary>
    public TimeSpan Latency
    {
        set => _latencyMax = value > _latencyMax ? value : _latencyMax;
    }

    // The time from getting a task to the first call of the application.
    private TimeSpan Slack => 1.Seconds() + (2 * (plan.Inputs.Count + plan.Reduces + 1) * _latencyMax);

    /// <summary>Notes that a fault of a worker begins or ends.</summary>
    public void Disturb(Harm harm, SimulatedNode worker, bool begins)
    {
        _disturbed.Add(worker);
        _lastChange = cluster.World.Now;
        _crashes += harm == Harm.Crash && begins ? 1 : 0;
        _hasOtherFaults |= harm != Harm.Crash;
    }

    /// <summary>Whether a worker's latest task had been begun before.</summary>
    public bool IsRepeating(SimulatedNode worker) => _repeating.Contains(worker);

    /// <summary>Checks a call of the application.</summary>
    public void Check(RunningTask task)
    {
        var now = cluster.World.Now;
        CheckStandstill(task, now);
        if (!_begun.Add(task))
            return;
        if (_begun.Count(other => other.Name == task.Name) > 1)
            _repeating.Add(task.Worker);
        else
            _repeating.Remove(task.Worker);
        if (!task.IsMap)
            _firstReduce ??= now;
        if (_disturbed.Contains(task.Worker))
            return;

        if (task.IsMap && now > _firstReduce + Slack)
            Fail($"worker {task.Worker.Id} begins {task.Name} after the first reduce, although all maps were done");
        if (_lastCalm.TryGetValue(task.Name, out var last) && now - last.At < Pace.TaskTimeout - Slack)
            Fail($"worker {task.Worker.Id} begins {task.Name} only {TraceText.Seconds(now - last.At)} after worker {last.Worker.Id}");
        _lastCalm[task.Name] = (task.Worker, now);
    }

    /// <summary>Checks a call of the application that ends: if it took too long, an idle worker must have got its map, too.</summary>
    public void CheckEnd(RunningTask task)
    {
        if (!task.IsMap || !task.IsAlive || !_mapped.Add(task.Name) || _hasOtherFaults)
            return;
        var still = StillFor(cluster.World.Now);
        var limit = LimitAfter(_crashes);
        if (still > limit && cluster.Workers.FirstOrDefault(worker => worker is { IsUp: true, IsMapping: false }) is { } idle)
        {
            _ = Rules.NextWorker.Fail(
                cluster.World, $"{idle} was idle for {TraceText.Seconds(still)}, while worker {task.Worker.Id} ran {task.Name}");
        }
    }

    /// <summary>Checks the number of all maps of a job whose tasks are short, if all faults were crashes.</summary>
    public void CheckCostOfCrashes()
    {
        if (_hasOtherFaults)
            return;
        Rules.OneWorker.Times(cluster.Watch.MapsPerCrash * _crashes).Check(
            cluster.World,
            cluster.Watch.Maps.Values.Sum() - cluster.Watch.Maps.Count,
            "repeated maps, although all faults were crashes",
            "look for maps that were done again although they were finished");
    }

    private TimeSpan LimitAfter(int crashes) => Rules.NextWorker.Plus(Slack + (crashes * Pace.TaskTimeout)).ApplyIn(cluster.World);

    private TimeSpan StillFor(TimeSpan now) => now - (_lastChange > cluster.Watch.LastWork ? _lastChange : cluster.Watch.LastWork);

    // If all faults were crashes, the job stands still only while the time of a lost task runs out.
    private void CheckStandstill(RunningTask task, TimeSpan now)
    {
        var still = StillFor(now);
        _lastChange = now;
        // A request of a crashed worker may wait at the coordinator, and take that task once more.
        var limit = LimitAfter(Math.Max(0, _crashes - 1)) + cluster.Grace;
        if (!_hasOtherFaults && still > limit)
        {
            _ = Rules.NextWorker.Fail(
                cluster.World, $"worker {task.Worker.Id} begins {task.Name} only after being idle for {TraceText.Seconds(still)}");
        }
    }

    // Throws no exception, because it would pass through the student's code.
    private void Fail(string what) => _ = Rules.OneWorker.Fail(cluster.World, what);
}
