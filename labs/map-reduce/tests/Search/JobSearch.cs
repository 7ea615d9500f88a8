namespace Labs.MapReduceLab.Tests;

/// <summary>The search: a small job, which the seed draws, with faults at single steps of its workers.</summary>
/// <remarks>
/// <para>The constructor draws the job and starts it, <see cref="Draw"/> chooses the plan's steps, <see cref="DrawAt"/> adds faults while
/// the job runs, and <see cref="FinishAsync"/> checks the limits. A <see cref="JobPlan"/> is the job; a <i>plan</i> is the search's steps.
/// The order of the draws decides the trials, so a change of it needs a release mark.</para>
/// <para>One worker always remains, and the coordinator never fails. Most plans last until the job is done, which it must be without the
/// workers that are gone forever. The others stop early, and leave the rest of the job to an ending.</para>
/// </remarks>
internal sealed class JobSearch : PlanSearch
{
    // Each task may take some requests, however short it is.
    private const int RequestsPerTask = 10;

    private static readonly TimeSpan SlowMessage = 2.Seconds();

    private readonly JobCluster _cluster;
    private readonly JobPlan _job;
    private readonly Action<TimeSpan> _runStep;
    private readonly AttemptWatch _attempts;
    private readonly bool _stopsEarly;

    // The step that names the job's input; null for the usual input.
    private Action? _inputStep;

    // Two of the inputs need their own treatment: BusyJob has its own limits, and JobInput.Middling has hundreds of keys.
    private bool _isBusyJob;
    private bool _hasManyKeys;

    // How many more attempts at a task will crash, and whether they crash when they write, or else when they call the application.
    private int _failuresLeft;
    private bool _failsAtWrite;

    // Set at a point of a repeated task, and counted down from that point on, also below 0. Idle points don't count. At exactly 0, a worker
    // that seemed dead may come back.
    private int _pointsUntilReturn;

    public JobSearch(JobCluster cluster, Harm harms)
        : base(cluster)
    {
        _cluster = cluster;
        cluster.DemandsEndOfWorkers = true;
        // Only the input can be long in this lab, so this dimension stands for all large inputs.
        Scale.Allow(
            harms.HasFlag(Harm.Lose) ? Dimensions.Lengths | Dimensions.Losses | Dimensions.Durations : Dimensions.Lengths,
            harms switch { Harm.None => Odds.LargeWithoutFaults, Harm.Crash => Odds.LargeWithCrashes, _ => Odds.LargeWithAllFaults });
        var job = _job = ChooseInput(DrawJob(new Dice(World.RandomFor("job")), hasSlowTasks: harms != Harm.None), harms);
        World.Tell($"the job has {job.Inputs.Count} input files and {job.Reduces} reduces");
        cluster.Start(job, pollInterval: 500.Milliseconds());
        _attempts = new AttemptWatch(cluster, job);
        cluster.Watch.Ending = _attempts.CheckEnd;
        // Each call of the application is a point, named "map" or "reduce". The framework adds others, such as "write".
        cluster.Watch.Begun = task =>
        {
            _attempts.Check(task);
            Reach(task.Worker, task.IsMap ? "map" : "reduce");
        };

        Faults.Allow(harms, cluster.Workers);
        Faults.Allow(harms == Harm.None ? Harm.None : Harm.Jump, World.Nodes);
        (Faults.Permits, Faults.Changed) = (LeavesAWorker, _attempts.Disturb);
        RandomFaults.Timeout = Pace.TaskTimeout;
        _runStep = Steps.Passive.Define("let the job run for {}", StepWord.Time, time => Time.WaitUntil(time, () => cluster.IsDone));
        // Only saved plans have this step.
        Steps.Define("each operation on a file takes {}", StepWord.Time, time =>
            _attempts.Latency = cluster.Files.Latency = TimeSpan.FromTicks(Math.Clamp(time.Ticks, 1, 500.Milliseconds().Ticks)));
        if (harms == Harm.None)
            return;
        DefineStart("a job of one map and two reduces", () => _runStep(Rules.Job.Limit));
        NameSituations();
        _stopsEarly = !_isBusyJob && Scale.Drawn == Dimensions.None && new Dice(World.RandomFor("length")).Chance(Odds.EarlyStop);
        DefineEndings();
    }

    // A special input is named first, and the last step lets the job run. DrawAt adds most faults during these steps.
    protected override void Draw()
    {
        _inputStep?.Invoke();
        // The workers of a busy job have finished some maps before the first fault.
        if (_isBusyJob)
            _runStep(Dice.Between(TimeSpan.Zero, Odds.BusyTimeMax));
        RandomFaults.DrawStyle();
        (RandomFaults.PerMille, RandomFaults.Left) = (Dice.Pick(Odds.FaultsPerMille), Dice.Pick(Odds.Faults));
        for (int run = 0; run < Odds.ShortRuns && Scale.Drawn == Dimensions.Durations; run++)
            _runStep(Odds.ShortRun);
        if (Faults.Allowed != Harm.None && !_isBusyJob && Dice.Chance(Odds.FailingAttempts))
            DrawFailingAttempts();
        else if (Faults.Allowed != Harm.None && Dice.Chance(Odds.FaultAtAnyTime))
            DrawFaultAtAnyTime();
        _runStep(_isBusyJob || _stopsEarly
            ? Dice.Magnitude(Odds.StopMillisecondsMin, Odds.StopMillisecondsMax).Milliseconds()
            : Rules.Job.Limit);
    }

    // A worker that seemed dead often comes back while another one repeats its task.
    protected override void DrawAt(SearchPoint point)
    {
        bool isTask = point.What is "map" or "reduce";
        // Each key has a point. Hundreds of them would use up the faults before the task writes anything.
        if (isTask && _hasManyKeys && !Dice.Chance(Odds.FaultsAtOneOfManyKeys))
            return;
        base.DrawAt(point);
        if (point.IsIdle)
            return;
        bool mayFail = _failsAtWrite ? point.What == "write" : isTask;
        if (mayFail && _failuresLeft > 0 && (_attempts.IsRepeating(point.Node) || Dice.Chance(Odds.FirstAttemptFails)))
            FailAttempt(point.Node);
        else if (isTask && _attempts.IsRepeating(point.Node))
            _pointsUntilReturn = Dice.Between(1, Odds.PointsUntilReturnMax);
        if (--_pointsUntilReturn != 0)
            return;

        // A worker that seemed dead returns: a paused one resumes, and this point's node may pause instead. If none is paused, a held
        // message arrives. If none is held, this point's node may pause.
        if (Faults.InForce.FirstOrDefault(fault => fault.Harm == Harm.Pause).Node is { } paused)
        {
            Faults.Recover(paused);
            if (Dice.Chance(Odds.PauseAtReturn) && point.Message is null)
                Faults.Pause(point.Node, Dice.Between(1.Milliseconds(), Dice.Pick(Odds.PauseMillisecondsMax).Milliseconds()));
        }
        else if (Messages.Held is [var held, ..])
        {
            Messages.Deliver(held);
        }
        else if (_cluster.Workers.Count > 1 && Faults.Allows(Harm.Pause, point.Node) && Dice.Chance(Odds.PauseOfRepeater))
        {
            Faults.Pause(point.Node, Dice.Between(Odds.RepeaterPause.Min, Odds.RepeaterPause.Max));
        }
    }

    protected override async Task FinishAsync()
    {
        bool isFolderFast = _cluster.Files.Latency <= 1.Milliseconds(), isCalm = isFolderFast && Faults.Allowed == Harm.None;
        // First, the limits on time. A busy job's are this lab's healthy ending: the framework's would come after the end of the job, when
        // no limit is left to check.
        if (_isBusyJob && isFolderFast)
        {
            Repair();
            await BusyJob.CheckAsync(_cluster, _job, hadFaults: !isCalm);
        }
        else if (isCalm && World.Now >= Rules.Job.Limit + _cluster.Grace)
        {
            Rules.Job.Check(_cluster.IsDone, $"the job has not ended after {TraceText.Seconds(World.Now)}: {_cluster.Describe()}");
        }

        // Waits until only the faults that last forever remain. The bound is generous, and only keeps this wait from being endless.
        while (!_cluster.IsDone && Faults.InForce.Any(fault => fault.Duration != SearchFaults.Forever) && World.Now < 20 * Rules.Job.Limit)
            await _cluster.PassAsync(1.Seconds());
        if (Faults.InForce.Any(fault => fault.Duration != SearchFaults.Forever))
            Repair();
        // A saved plan can make the folder slow. Each pair of a map and a reduce has a file, which is written, renamed and read.
        // Eight operations for each pair leave room for repeated tasks.
        var forFiles = isFolderFast ? TimeSpan.Zero : 8 * _job.Inputs.Count * _job.Reduces * _cluster.Files.Latency;
        await _cluster.UntilAsync(Rules.JobWithFaults.Plus(forFiles), "the job to finish", "IsDone", () => _cluster.IsDone);
        Repair();
        await _cluster.FinishAsync(Rules.Job, forFiles);

        // Last, the limits on requests and on repeated work.
        if (Faults.Allowed == Harm.None)
            CheckRequests();
        // The tasks of other jobs can take longer than their timeout.
        if (isCalm && _cluster.Watch.HasReduced)
            _cluster.CheckDoneOnce();
        else if (_isBusyJob && isFolderFast)
            _attempts.CheckCostOfCrashes();
    }

    private void DefineEndings()
    {
        SimulatedNode[] workers = [.. _cluster.Workers.Select(worker => worker.Node)];
        Endings.Quiet(Share(Odds.QuietEnding), () => FinishJobAsync(Rules.Job, "the rest of the job after the end of all faults"));
        Endings.WithoutMinority(
            Share(Odds.OneWorkerRemains),
            workers,
            away => away.Count < workers.Length,
            _ => FinishJobAsync(Rules.JobWithFaults, "the rest of the job while workers stay away"));
        // The handout promises nothing if the only worker keeps a bad link, and part B has a reliable network.
        if (workers.Length == 1 || !Faults.Allowed.HasFlag(Harm.Lose))
            return;
        Endings.OverBadLinks(Share(Odds.LinkStaysBad), workers, SlowMessage, worker =>
        {
            _attempts.Disturb(Harm.Lose, worker, begins: true);
            return FinishJobAsync(Rules.JobWithFaults, "the rest of the job while one worker has a bad link");
        });

        // Only a plan that stops early draws one of these endings.
        int Share(int percent) => _stopsEarly ? percent : 0;
    }

    // The limits are for short tasks, so the job also gets the time that a single worker needs to do each task twice.
    private Task FinishJobAsync(TimeRule rule, string what)
    {
        _cluster.Files.Latency = 1.Milliseconds();
        // Whole timeouts keep the margins that a soak prints few.
        long timeouts = (2 * _job.SequentialTime.Ticks / Pace.TaskTimeout.Ticks) + 1;
        return _cluster.UntilAsync(rule.Plus(timeouts * Pace.TaskTimeout), what, "IsDone", () => _cluster.IsDone);
    }

    // Plans a series of attempts that crash. DrawAt crashes them.
    private void DrawFailingAttempts()
    {
        _failuresLeft = Dice.Chance(Odds.ManyFailedAttempts) ? Odds.FailedAttemptsMax : Dice.Pick(Odds.FailedAttempts);
        _failsAtWrite = Dice.Chance(Odds.AttemptsFailAtWrite);
        RandomFaults.Left = Dice.Pick(Odds.FaultsBesidesFailedAttempts);
        _runStep(_failuresLeft * Odds.DownTime.Max);
    }

    private void DrawFaultAtAnyTime()
    {
        _runStep(Dice.Between(TimeSpan.Zero, Odds.FaultTimeMax));
        if (Faults.Allowed.HasFlag(Harm.Cut) && Dice.Chance(Odds.LongCut))
            Faults.CutOff(Dice.Pick(_cluster.Workers).Node, Dice.Between(Odds.LongCutTime.Min, Odds.LongCutTime.Max));
        else if (Dice.Chance(Odds.ClockJump))
            Faults.Jump(_cluster.Coordinator, Dice.Pick(Odds.JumpSeconds));
        else
            RandomFaults.HarmNode(Dice.Pick(_cluster.Workers).Node);
    }

    // The last worker that fails doesn't come back.
    private void FailAttempt(SimulatedNode worker) =>
        Faults.Crash(worker, --_failuresLeft == 0 ? SearchFaults.Forever : Dice.Between(Odds.DownTime.Min, Odds.DownTime.Max));

    private void CheckRequests()
    {
        long seconds = (World.Now.Ticks / TimeSpan.TicksPerSecond) + 1;
        long requests = _cluster.Workers.Max(worker => worker.Node.Calls) - (RequestsPerTask * (_job.Inputs.Count + _job.Reduces));
        Rules.Requests.Check(World, Math.Max(0, requests) / seconds, "requests from one worker in a second, besides those for its tasks");
    }

    // The coordinator gets its job before the first step, so these steps only say which input it has got. This defines a step for
    // each special input, and returns the job of the one that was drawn or that a saved plan has. It also sets the fields about the input.
    private JobPlan ChooseInput(JobPlan usual, Harm harms)
    {
        var busy = BusyJob.Input(_cluster.Size);
        // In part A, no task takes longer than its timeout.
        List<JobInput> large = harms == Harm.None ? [.. JobInput.Large] : [.. JobInput.Large, JobInput.LongMap];
        var drawn = DrawInput(large, busy, harms);
        _hasManyKeys = drawn == JobInput.Middling;
        // This input gets more time like the large ones, but DrawInput must not pick it as one of them.
        large.Add(JobInput.Middling);
        var job = usual;
        foreach (var input in large.Append(JobInput.Unusual).Append(busy))
        {
            var step = Steps.Define(input.Sentence, () =>
            {
                // Each unit gives 400 ms, so this is enough for each file and each map.
                if (large.Contains(input))
                    Scale.Grow((job.Inputs.Count * job.Reduces) + (3 * (int)job.Inputs.Keys.Max(job.MapTime).TotalSeconds));
            });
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
        if (dice.Chance(Odds.UnusualInput))
            return JobInput.Unusual;
        if (Scale.Drawn != Dimensions.None)
            return null;
        if (dice.Chance(harms == Harm.None ? Odds.BusyWithoutFaults : Odds.BusyWithFaults))
            return busy;
        int middling = harms switch { Harm.None => 0, Harm.Crash => Odds.MiddlingWithCrashes, _ => Odds.MiddlingWithAllFaults };
        return dice.Chance(middling) ? JobInput.Middling : null;
    }

    // Draws the usual job: its size, the texts of its files, and the times of its tasks. With HasStart, an exhaustive search runs, whose
    // job must be small and plain.
    private JobPlan DrawJob(Dice dice, bool hasSlowTasks)
    {
        var (files, reduces) = HasStart ? (1, 2)
            : dice.Chance(Odds.TwelveTasks) ? dice.Pick(Odds.TwelveFilesOrReduces)
            : (dice.Pick(Odds.Files), dice.Pick(Odds.Reduces));
        var job = JobPlan.Draw(dice.Random, dice.OneOf(Functions.WordCount, Functions.Index), files, reduces, dice.Pick(Odds.Words));
        bool hasOddFiles = !HasStart && dice.Chance(Odds.OddFiles);
        bool isSlow = !HasStart && hasSlowTasks && dice.Chance(Odds.SlowJob);
        string first = job.Inputs.Values.First();
        var inputs = job.Inputs.ToDictionary(input => input.Key, input => hasOddFiles ? dice.OneOf("", first, input.Value) : input.Value);
        if (!HasStart && dice.Chance(hasSlowTasks ? Odds.FrequentWordWithFaults : Odds.FrequentWordWithoutFaults))
            inputs[inputs.Keys.First()] += string.Concat(Enumerable.Repeat("whale\n", Odds.FrequentWordCount));
        bool hasEqualMaps = !HasStart && dice.Chance(Odds.EqualMaps);
        var times = inputs.Keys.ToDictionary(file => file, _ => hasEqualMaps ? Odds.EqualMapTime
            : isSlow && dice.Chance(Odds.SlowMap) ? dice.Between(Odds.SlowMapTime.Min, Odds.SlowMapTime.Max)
            : dice.Between(Odds.MapTimeMin, dice.Pick(Odds.MapMillisecondsMax).Milliseconds()));
        bool hasSlowKeys = isSlow && files <= Odds.FilesWithSlowKeysMax;
        var keyTime = dice.Pick(hasSlowKeys ? Odds.SlowKeyMilliseconds : Odds.KeyMilliseconds).Milliseconds();
        return job with { Inputs = inputs, MapTime = file => times[file], KeyTime = _ => keyTime };
    }

    // Whether a fault is allowed. One worker must stay free of faults that last forever, apart from those of single messages. And at most
    // one cut may last forever, because two workers that get no replies could pass a task back and forth forever.
    private bool LeavesAWorker(Harm harm, SimulatedNode node, TimeSpan duration)
    {
        if (duration != SearchFaults.Forever || (harm & Harm.Messages) != Harm.None)
            return true;
        var lasting = Faults.InForce
            .Where(fault => fault.Duration == SearchFaults.Forever && (fault.Harm & Harm.Messages) == Harm.None).ToList();
        return _cluster.Workers.Any(worker => worker.Node != node && lasting.TrueForAll(fault => fault.Node != worker.Node))
            && (harm != Harm.Cut || lasting.TrueForAll(fault => fault.Harm != Harm.Cut));
    }

    private void NameSituations()
    {
        Sometimes("a task is done again", point => point is not null && _attempts.IsRepeating(point.Node));
        Sometimes("two workers run the same task at the same time", _ =>
            _cluster.Watch.Running.CountBy(task => task.Name).Any(task => task.Value > 1));
        Sometimes("a map runs after a reduce has begun", _ =>
            _cluster.Watch.HasReduced && _cluster.Workers.Any(worker => worker.IsMapping));
        Sometimes("the job ends without a worker that is gone", point => point is null && _cluster.IsDone
            && Faults.InForce.Any(fault => fault is { Harm: Harm.Crash } && fault.Duration == SearchFaults.Forever));
    }
}
