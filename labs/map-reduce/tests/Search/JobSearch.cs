namespace Labs.MapReduceLab.Tests;

/// <summary>Runs a random MapReduce job, and injects faults right after individual actions of the workers, such as a write or a
/// rename.</summary>
/// <remarks>
/// <para>The constructor chooses a job and starts it. <see cref="Draw"/> then lets it run, in one or more <i>steps</i>. Just before a
/// message arrives, and just after a worker's action, there is a <i>point</i> at which <see cref="DrawAt"/> may inject a fault. A trial
/// might go: let the job run for 60 s; after worker 0's second write, crash it for 15 s. The output is checked throughout. The coordinator
/// never crashes, and one worker always remains. The numbers behind all random choices are in <see cref="Odds"/>.</para>
/// <para>There are four kinds of trial, which exclude each other. In all of them, <see cref="FinishAsync"/> demands that the job
/// ends.</para>
/// <list type="bullet">
/// <item>Ordinary: a small job, perhaps with unusual text or hundreds of keys, gets time to finish while faults occur.</item>
/// <item>Early stop (parts B and C): the steps end in the middle of such a job, and <see cref="DefineEndings"/> may demand the rest.</item>
/// <item>Busy job: a long job outlasts the faults. All workers must then be busy again, and few maps may have been repeated.</item>
/// <item>Stress test: a large input, or in part C many lost messages or a long wait. Time limits grow with the input.</item>
/// </list>
/// <para>The steps and faults are recorded as the trial's <i>plan</i> (unrelated to <see cref="JobPlan"/>). A replay of a plan calls
/// neither <see cref="Draw"/> nor <see cref="DrawAt"/>, so no check may depend on what only those two set. Saved plans name steps by their
/// texts, so don't reword those.</para>
/// </remarks>
internal sealed class JobSearch : PlanSearch
{
    // The requests that each task may cost, however short it is. They don't count toward the limit on the request rate.
    private const int RequestsPerTask = 10;

    // The longest one-way delay in the ending in which one worker keeps a slow link.
    private static readonly TimeSpan BadLinkDelayMax = 2.Seconds();

    private readonly JobCluster _cluster;
    private readonly JobPlan _job;
    private readonly Action<TimeSpan> _runStep;
    private readonly AttemptWatch _attempts;
    private readonly bool _stopsEarly;

    // The step that records a special input in the plan; null for the usual input.
    private Action? _inputStep;

    // _isBusyJob selects checks, so in a replay it is taken from the plan. Only DrawAt reads _hasManyKeys, so a replay never needs it.
    private bool _isBusyJob;
    private bool _hasManyKeys;

    // An attempt is one worker's run of a task. Some trials crash a series of attempts: these fields say how many more will crash, and
    // whether they crash at a write rather than at a call of the application (the map or reduce function).
    private int _attemptCrashesLeft;
    private bool _crashesAttemptsAtWrite;

    // The number of points until DrawAt lets an old attempt interfere with a new one. Zero or less means that this isn't scheduled.
    private int _pointsUntilReturn;

    /// <summary>Starts a job for a search whose workers may suffer the given kinds of fault: none in part A, crashes in part B, and also
    /// pauses, cuts and faults of messages in part C.</summary>
    public JobSearch(JobCluster cluster, Harm harms)
        : base(cluster)
    {
        _cluster = cluster;
        cluster.DemandsEndOfWorkers = true;
        // Decide whether this trial is a stress test. Scale.Drawn then says of which kind: a large input (Lengths), many lost messages in a
        // row (Losses), or a long wait (Durations). The choice of the input depends on that, so this comes before the job starts.
        Scale.Allow(
            harms.HasFlag(Harm.Lose) ? Dimensions.Lengths | Dimensions.Losses | Dimensions.Durations : Dimensions.Lengths,
            harms switch
            {
                Harm.None => Odds.LargeWithoutFaultsPercent,
                Harm.Crash => Odds.LargeWithCrashesPercent,
                _ => Odds.LargeWithAllFaultsPercent
            });
        var job = _job = ChooseInput(DrawJob(new Dice(World.RandomFor("job")), hasSlowTasks: harms != Harm.None), harms);
        World.Tell($"the job has {job.Inputs.Count} input files and {job.Reduces} reduces");
        cluster.Start(job, pollInterval: 500.Milliseconds());
        // AttemptWatch fails the trial if a task is reassigned too early or too late. It must learn of every call and every fault.
        _attempts = new AttemptWatch(cluster, job);
        cluster.Watch.OnCallEnd = _attempts.CheckCallEnd;
        // Make each call of the application a point, named "map" or "reduce". The framework adds the other points, such as "write".
        cluster.Watch.OnCallBegin = task =>
        {
            _attempts.Check(task);
            Reach(task.Worker, task.IsMap ? "map" : "reduce");
        };

        // The fault model. Jump makes a node's time of day jump, and may also hit the coordinator. Permits can veto a fault, and Changed
        // runs when a fault begins or ends. The durations of random faults are drawn below, around and above Timeout.
        Faults.Allow(harms, cluster.Workers);
        Faults.Allow(harms == Harm.None ? Harm.None : Harm.Jump, World.Nodes);
        (Faults.Permits, Faults.Changed) = (KeepsJobFinishable, _attempts.RecordFaultChange);
        RandomFaults.Timeout = Pace.TaskTimeout;
        // Define returns a delegate that runs the step and records it in the plan, with its argument in place of {}. Passive only labels a
        // step that calls no node.
        _runStep = Steps.Passive.Define("let the job run for {}", StepWord.Time, time => Time.WaitUntil(time, () => cluster.IsDone));
        // This step is never drawn. It is defined so that saved plans which contain it can be replayed.
        Steps.Define("each operation on a file takes {}", StepWord.Time, time =>
            _attempts.Latency = cluster.Files.Latency = TimeSpan.FromTicks(Math.Clamp(time.Ticks, 1, 500.Milliseconds().Ticks)));
        // The rest concerns faults, which part A doesn't have.
        if (harms == Harm.None)
            return;
        // An exhaustive search doesn't draw. It replays this small situation again and again, with every placement of a few faults.
        DefineStart("a job of one map and two reduces", () => _runStep(Rules.Job.Limit));
        DefineCoverageGoals();
        // This affects only the length of the last step and the chances of the endings. A replay takes both from its plan, so it doesn't
        // matter what is drawn here in a replay.
        _stopsEarly = !_isBusyJob && Scale.Drawn == Dimensions.None && new Dice(World.RandomFor("length")).Chance(Odds.EarlyStopPercent);
        DefineEndings();
    }

    protected override void Draw()
    {
        _inputStep?.Invoke();
        // Let the workers of a busy job finish some maps before the first fault.
        if (_isBusyJob)
            _runStep(Dice.Between(TimeSpan.Zero, Odds.BusyJobWarmUpMax));
        // DrawStyle draws the trial's weights for the random faults, and lets them happen at points from now on. PerMille is the chance of
        // a fault at an average point, and Left is how many faults may follow.
        RandomFaults.DrawStyle();
        (RandomFaults.PerMille, RandomFaults.Left) = (Dice.Pick(Odds.FaultsPerMille), Dice.Pick(Odds.Faults));
        // In a stress test of durations, the framework inserts a long time between two steps. Short steps give it places to do so in the
        // middle of the job.
        for (int run = 0; run < Odds.ShortRunCount && Scale.Drawn == Dimensions.Durations; run++)
            _runStep(Odds.ShortRunTime);
        if (Faults.Allowed != Harm.None && !_isBusyJob && Dice.Chance(Odds.CrashSeriesPercent))
            DrawFailingAttempts();
        else if (Faults.Allowed != Harm.None && Dice.Chance(Odds.FaultAtAnyTimePercent))
            DrawFaultAtAnyTime();
        _runStep(_isBusyJob || _stopsEarly
            ? Dice.Magnitude(Odds.StopMillisecondsMin, Odds.StopMillisecondsMax).Milliseconds()
            : Rules.Job.Limit);
    }

    // Adds two patterns to the default random faults:
    // - A series of crashes. While _attemptCrashesLeft is positive, every repeated attempt crashes, and a first attempt sometimes does.
    // - A late worker. Any other repeated attempt starts a countdown of points. When that hits 0, a worker that seemed dead comes back.
    protected override void DrawAt(SearchPoint point)
    {
        bool isApplicationCall = point.What is "map" or "reduce";
        // Each key's reduce call is a point. Skip most of them, or they would use up the faults before the task writes anything.
        if (isApplicationCall && _hasManyKeys && !Dice.Chance(Odds.FaultAtKeyPercent))
            return;
        base.DrawAt(point);
        // An idle point belongs to a message that only repeats an earlier one, as in polling.
        if (point.IsIdle)
            return;
        bool isCrashPoint = _crashesAttemptsAtWrite ? point.What == "write" : isApplicationCall;
        if (isCrashPoint && _attemptCrashesLeft > 0
            && (_attempts.IsRepeatingTask(point.Node) || Dice.Chance(Odds.FirstAttemptCrashPercent)))
            CrashAttempt(point.Node);
        else if (isApplicationCall && _attempts.IsRepeatingTask(point.Node))
            _pointsUntilReturn = Dice.Between(1, Odds.PointsUntilReturnMax);
        // The countdown keeps falling below 0, so it fires only once each time that it is set.
        if (--_pointsUntilReturn != 0)
            return;

        // Let an old attempt interfere with the new one, in the first way that is possible:
        // - Resume a paused worker. If this point follows a node's action, perhaps pause that node, so that the two attempts overlap.
        // - Deliver the oldest message that a fault is holding back.
        // - Perhaps pause this point's node, so that it becomes a late worker itself.
        if (Faults.InForce.FirstOrDefault(fault => fault.Harm == Harm.Pause).Node is { } paused)
        {
            Faults.Recover(paused);
            if (Dice.Chance(Odds.PauseAtReturnPercent) && point.Message is null)
                Faults.Pause(point.Node, Dice.Between(1.Milliseconds(), Dice.Pick(Odds.PauseMillisecondsMax).Milliseconds()));
        }
        else if (Messages.Held is [var held, ..])
        {
            Messages.Deliver(held);
        }
        else if (_cluster.Workers.Count > 1 && Faults.Allows(Harm.Pause, point.Node) && Dice.Chance(Odds.RepeaterPausePercent))
        {
            Faults.Pause(point.Node, Dice.Between(Odds.RepeaterPauseTime.Min, Odds.RepeaterPauseTime.Max));
        }
    }

    // Checks the speed where the README promises one, waits for the job to end, and then checks the amount of work. Repair ends all faults,
    // including the permanent ones, and may be called repeatedly.
    protected override async Task FinishAsync()
    {
        // Only a saved plan can make the folder slower than its default of 1 ms.
        bool isFolderFast = _cluster.Files.Latency <= 1.Milliseconds(), isFaultFree = isFolderFast && Faults.Allowed == Harm.None;
        // A busy job checks that the workers are back to full speed once the faults have ended, so it must do that before the job is over.
        // Any other job without faults must be done if it has already run for its whole time limit. Grace is the extra time for a large
        // input.
        if (_isBusyJob && isFolderFast)
        {
            Repair();
            await BusyJob.CheckAsync(_cluster, _job, hadFaults: !isFaultFree);
        }
        else if (isFaultFree && World.Now >= Rules.Job.Limit + _cluster.Grace)
        {
            Rules.Job.Check(_cluster.IsDone, $"the job has not ended after {TraceText.Seconds(World.Now)}: {_cluster.Describe()}");
        }

        // Wait for the temporary faults to expire. The job must then finish despite the permanent ones, such as workers that never restart.
        // The bound only keeps this loop from being endless: if temporary faults outlast it, all faults are repaired.
        while (!_cluster.IsDone && Faults.InForce.Any(fault => fault.Duration != SearchFaults.Forever) && World.Now < 20 * Rules.Job.Limit)
            await _cluster.PassAsync(1.Seconds());
        if (Faults.InForce.Any(fault => fault.Duration != SearchFaults.Forever))
            Repair();
        // A slow folder earns extra time. Each combination of a map and a reduce has a file, which is written, renamed and read. Eight
        // operations for each file leave room for repeated tasks.
        var extraTimeForFiles = isFolderFast ? TimeSpan.Zero : 8 * _job.Inputs.Count * _job.Reduces * _cluster.Files.Latency;
        // The job must end within the rule's limit while the permanent faults last. Then bring all workers back, and demand that they end.
        await _cluster.UntilAsync(Rules.JobWithFaults.Plus(extraTimeForFiles), "the job to finish", "IsDone", () => _cluster.IsDone);
        Repair();
        await _cluster.FinishAsync(Rules.Job, extraTimeForFiles);

        // Last, the limits on requests and on repeated work.
        if (Faults.Allowed == Harm.None)
            CheckRequests();
        // Count repeated work only in trials without faults and in busy jobs, whose tasks are sure to be short. Elsewhere, a task may
        // outlast its timeout and rightly be repeated.
        if (isFaultFree && _cluster.Watch.HasReduced)
            _cluster.CheckDoneOnce();
        else if (_isBusyJob && isFolderFast)
            _attempts.CheckCostOfCrashes();
    }

    // Defines the extra checks for a trial that stops early. At most one of them runs, before FinishAsync. The framework repairs all
    // faults, sets up a condition, and runs the callback, which demands the rest of the job. The conditions are:
    // - Quiet: no faults at all.
    // - WithoutMinority: as many workers as the lambda allows stay down, paused or cut off. Here that is all but one.
    // - OverBadLinks: the links of one worker stay slow or lossy.
    private void DefineEndings()
    {
        SimulatedNode[] workers = [.. _cluster.Workers.Select(worker => worker.Node)];
        Endings.Quiet(
            ShareIfStoppingEarly(Odds.QuietEndingPercent),
            () => FinishJobAsync(Rules.Job, "the rest of the job after the end of all faults"));
        Endings.WithoutMinority(
            ShareIfStoppingEarly(Odds.AbsentWorkersEndingPercent),
            workers,
            unavailable => unavailable.Count < workers.Length,
            _ => FinishJobAsync(Rules.JobWithFaults, "the rest of the job while workers stay away"));
        // The README promises nothing if the only worker keeps a bad link, and part B has a reliable network.
        if (workers.Length == 1 || !Faults.Allowed.HasFlag(Harm.Lose))
            return;
        Endings.OverBadLinks(ShareIfStoppingEarly(Odds.BadLinkEndingPercent), workers, BadLinkDelayMax, worker =>
        {
            // Faults.Changed doesn't report this fault, so tell the watch directly.
            _attempts.RecordFaultChange(Harm.Lose, worker, begins: true);
            return FinishJobAsync(Rules.JobWithFaults, "the rest of the job while one worker has a bad link");
        });

        int ShareIfStoppingEarly(int percent) => _stopsEarly ? percent : 0;
    }

    // Waits for the rest of the job. The rules' limits assume short tasks, so add the time that one worker needs to do every task twice.
    private Task FinishJobAsync(TimeRule rule, string what)
    {
        _cluster.Files.Latency = 1.Milliseconds();
        // Round up to whole timeouts. A soak test prints a margin for each distinct limit, and rounding keeps that list short.
        long timeouts = (2 * _job.SequentialTime.Ticks / Pace.TaskTimeout.Ticks) + 1;
        return _cluster.UntilAsync(rule.Plus(timeouts * Pace.TaskTimeout), what, "IsDone", () => _cluster.IsDone);
    }

    // Sets up a series of attempts for DrawAt to crash, and lets the job run long enough for all of them.
    private void DrawFailingAttempts()
    {
        _attemptCrashesLeft = Dice.Chance(Odds.LongCrashSeriesPercent) ? Odds.CrashSeriesLengthMax : Dice.Pick(Odds.CrashSeriesLengths);
        _crashesAttemptsAtWrite = Dice.Chance(Odds.CrashAtWritePercent);
        RandomFaults.Left = Dice.Pick(Odds.FaultsBesidesCrashSeries);
        _runStep(_attemptCrashesLeft * Odds.DownTime.Max);
    }

    // Injects a fault at a random time rather than at a point, so that it can also hit an idle worker or the coordinator's clock.
    private void DrawFaultAtAnyTime()
    {
        _runStep(Dice.Between(TimeSpan.Zero, Odds.FaultTimeMax));
        if (Faults.Allowed.HasFlag(Harm.Cut) && Dice.Chance(Odds.LongCutPercent))
            Faults.CutOff(Dice.Pick(_cluster.Workers).Node, Dice.Between(Odds.LongCutTime.Min, Odds.LongCutTime.Max));
        else if (Dice.Chance(Odds.ClockJumpPercent))
            Faults.Jump(_cluster.Coordinator, Dice.Pick(Odds.JumpSeconds));
        else
            RandomFaults.HarmNode(Dice.Pick(_cluster.Workers).Node);
    }

    // Crashes a worker, which restarts after a random time. The last crash of the series is permanent, so it doesn't happen at all if
    // KeepsJobFinishable vetoes it.
    private void CrashAttempt(SimulatedNode worker) =>
        Faults.Crash(worker, --_attemptCrashesLeft == 0 ? SearchFaults.Forever : Dice.Between(Odds.DownTime.Min, Odds.DownTime.Max));

    private void CheckRequests()
    {
        long seconds = (World.Now.Ticks / TimeSpan.TicksPerSecond) + 1;
        long requests = _cluster.Workers.Max(worker => worker.Node.Calls) - (RequestsPerTask * (_job.Inputs.Count + _job.Reduces));
        Rules.Requests.Check(World, Math.Max(0, requests) / seconds, "requests from one worker in a second, besides those for its tasks");
    }

    // Returns the job to run: the usual one, or one with a special input. Sets _inputStep, _isBusyJob and _hasManyKeys to match.
    // The input must be in the plan, so that a replay gets it too. But the coordinator needs it before the first step runs. So each special
    // input has a step that merely records the choice. A new trial draws the input here, and Draw calls that step first. A replay ignores
    // the draw, and looks ahead for such a step in its plan.
    private JobPlan ChooseInput(JobPlan usual, Harm harms)
    {
        var busy = BusyJob.CreateInput(_cluster.Size);
        // LongMap is left out of part A, in which no task may outlast its timeout.
        List<JobInput> large = harms == Harm.None ? [.. JobInput.Large] : [.. JobInput.Large, JobInput.LongMap];
        var drawn = DrawInput(large, busy, harms);
        _hasManyKeys = drawn == JobInput.HundredsOfKeys;
        // HundredsOfKeys gets extra time like the large inputs. It is added only here, so that DrawInput doesn't pick it as one of them.
        large.Add(JobInput.HundredsOfKeys);
        var job = usual;
        foreach (var input in large.Append(JobInput.Unusual).Append(busy))
        {
            var step = Steps.Define(input.Sentence, () =>
            {
                // This runs later, when "job" is the chosen job. Grow turns off budgets such as the request rate, and extends the time
                // limits by 400 ms times its argument. So each intermediate file earns 400 ms, and each second of the longest map 1.2 s.
                if (large.Contains(input))
                    Scale.Grow((job.Inputs.Count * job.Reduces) + (3 * (int)job.Inputs.Keys.Max(job.MapTime).TotalSeconds));
            });
            // In a replay, WillHave says whether the plan contains this step. Otherwise it returns isDrawn.
            if (WillHave(input.Sentence, isDrawn: input == drawn))
                (job, _inputStep, _isBusyJob) = (input.Draw(new Dice(World.RandomFor("input")), usual), step, input == busy);
        }

        return job;
    }

    // Returns null for the usual input.
    private JobInput? DrawInput(IReadOnlyList<JobInput> large, JobInput busy, Harm harms)
    {
        var dice = new Dice(World.RandomFor("kind of input"));
        if (Scale.Drawn == Dimensions.Lengths)
            return dice.Pick(large);
        if (dice.Chance(Odds.UnusualInputPercent))
            return JobInput.Unusual;
        if (Scale.Drawn != Dimensions.None)
            return null;
        if (dice.Chance(harms == Harm.None ? Odds.BusyWithoutFaultsPercent : Odds.BusyWithFaultsPercent))
            return busy;
        int manyKeysPercent = harms switch
        {
            Harm.None => 0,
            Harm.Crash => Odds.ManyKeysWithCrashesPercent,
            _ => Odds.ManyKeysWithAllFaultsPercent
        };
        return dice.Chance(manyKeysPercent) ? JobInput.HundredsOfKeys : null;
    }

    // Draws the usual job: first its size, then the texts of its files, and last the times of its tasks. HasStart is true only if the plan
    // begins with the situation given to DefineStart. That job must be small and plain, so every "!HasStart" turns off a variation.
    private JobPlan DrawJob(Dice dice, bool hasSlowTasks)
    {
        var (files, reduces) = HasStart ? (1, 2)
            : dice.Chance(Odds.TwelveTasksPercent) ? dice.Pick(Odds.TwelveFilesOrReduces)
            : (dice.Pick(Odds.Files), dice.Pick(Odds.Reduces));
        var job = JobPlan.Draw(dice.Random, dice.OneOf(Functions.WordCount, Functions.Index), files, reduces, dice.Pick(Odds.WordsPerFile));
        bool hasOddFiles = !HasStart && dice.Chance(Odds.EmptyOrEqualFilesPercent);
        bool isSlow = !HasStart && hasSlowTasks && dice.Chance(Odds.SlowJobPercent);
        string first = job.Inputs.Values.First();
        // With odd files, each file becomes empty, becomes a copy of the first file, or stays as it is.
        var inputs = job.Inputs.ToDictionary(input => input.Key, input => hasOddFiles ? dice.OneOf("", first, input.Value) : input.Value);
        if (!HasStart && dice.Chance(hasSlowTasks ? Odds.FrequentWordWithFaultsPercent : Odds.FrequentWordWithoutFaultsPercent))
            inputs[inputs.Keys.First()] += string.Concat(Enumerable.Repeat("whale\n", Odds.FrequentWordCount));
        bool hasEqualMaps = !HasStart && dice.Chance(Odds.EqualMapTimesPercent);
        var times = inputs.Keys.ToDictionary(file => file, _ => hasEqualMaps ? Odds.EqualMapTime
            : isSlow && dice.Chance(Odds.SlowMapPercent) ? dice.Between(Odds.SlowMapTime.Min, Odds.SlowMapTime.Max)
            : dice.Between(Odds.MapTimeMin, dice.Pick(Odds.MapMillisecondsMax).Milliseconds()));
        bool hasSlowKeys = isSlow && files <= Odds.FilesWithSlowKeysMax;
        var keyTime = dice.Pick(hasSlowKeys ? Odds.SlowKeyMilliseconds : Odds.KeyMilliseconds).Milliseconds();
        return job with { Inputs = inputs, MapTime = file => times[file], KeyTime = _ => keyTime };
    }

    // Returns false for a fault after which even a correct solution couldn't finish. Only permanent faults of nodes and links can do that,
    // so temporary faults and faults of single messages always pass. Two conditions must hold:
    // - Some other worker stays free of permanent faults.
    // - At most one cut is permanent, because two workers that get no replies could pass a task back and forth forever.
    private bool KeepsJobFinishable(Harm harm, SimulatedNode node, TimeSpan duration)
    {
        if (duration != SearchFaults.Forever || (harm & Harm.Messages) != Harm.None)
            return true;
        var permanentFaults = Faults.InForce
            .Where(fault => fault.Duration == SearchFaults.Forever && (fault.Harm & Harm.Messages) == Harm.None).ToList();
        return _cluster.Workers.Any(worker => worker.Node != node && permanentFaults.TrueForAll(fault => fault.Node != worker.Node))
            && (harm != Harm.Cut || permanentFaults.TrueForAll(fault => fault.Harm != Harm.Cut));
    }

    // Names situations that some trials should reach; labs soak reports how often they do. Each condition is evaluated at every point, and
    // with null after every step.
    private void DefineCoverageGoals()
    {
        Sometimes("a task is done again", point => point is not null && _attempts.IsRepeatingTask(point.Node));
        Sometimes("two workers run the same task at the same time", _ =>
            _cluster.Watch.Running.CountBy(task => task.Name).Any(task => task.Value > 1));
        Sometimes("a map runs after a reduce has begun", _ =>
            _cluster.Watch.HasReduced && _cluster.Workers.Any(worker => worker.IsMapping));
        Sometimes("the job ends without a worker that is gone", point => point is null && _cluster.IsDone
            && Faults.InForce.Any(fault => fault is { Harm: Harm.Crash } && fault.Duration == SearchFaults.Forever));
    }
}
