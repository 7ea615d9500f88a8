namespace Labs.MapReduceLab.Tests;

/// <summary>The search: a small job, which the seed draws, with faults at single steps of its workers.</summary>
/// <remarks>One worker always remains, and the coordinator never fails. The job must end without the workers that are gone
/// forever. So the usual end is quiet and has faults that stay, and there are no other endings.</remarks>
internal sealed class JobSearch : PlanSearch
{
    // How often one word can occur, which is more than a solution may expect of a key.
    private const int FrequentWord = 2500;

    // Each task may take some requests, however short it is.
    private const int RequestsPerTask = 10;

    // A long time matters only while the job is under way, so the job begins with this many short steps.
    private const int ShortRuns = 12;

    private static readonly TimeSpan ShortRun = 100.Milliseconds();

    private readonly JobCluster _cluster;
    private readonly JobPlan _job;
    private readonly Action<TimeSpan> _run;
    private readonly Action<TimeSpan> _slowFolder;
    private readonly AttemptWatch _attempts;
    private int _pointsUntilReturn;
    private int _failuresLeft;
    private Action? _chooseInput;

    public JobSearch(JobCluster cluster, Harm harms)
        : base(cluster)
    {
        _cluster = cluster;
        // Only the input can be long in this lab, so this dimension stands for all large inputs.
        Scale.Allow(
            harms.HasFlag(Harm.Lose) ? Dimensions.Lengths | Dimensions.Losses | Dimensions.Durations : Dimensions.Lengths,
            harms switch { Harm.None => Odds.LargeWithoutFaults, Harm.Crash => Odds.LargeWithCrashes, _ => Odds.LargeWithAllFaults });
        var plan = _job = ChooseInput(DrawJob(new Dice(World.RandomFor("job")), hasSlowTasks: harms != Harm.None));
        World.Tell($"the job has {plan.Inputs.Count} input files and {plan.Reduces} reduces");
        cluster.Start(plan, pollInterval: 500.Milliseconds());
        World.AddInvariant(node =>
        {
            if (node == cluster.Coordinator && cluster.IsDone)
                cluster.Watch.CheckDone();
        });
        _attempts = new AttemptWatch(cluster, plan);
        cluster.Watch.Begun = task =>
        {
            _attempts.Check(task);
            Reach(task.Worker, task.IsMap ? "map" : "reduce");
        };

        Faults.Allow(harms, cluster.Workers);
        Faults.Allow(harms == Harm.None ? Harm.None : Harm.Jump, World.Nodes);
        (Faults.Permits, Faults.Changed) = (LeavesAWorker, _attempts.Disturb);
        RandomFaults.Timeout = Pace.TaskTimeout;
        _run = Steps.Passive.Define("let the job run for {}", StepWord.Time, time => Time.WaitUntil(time, () => cluster.IsDone));
        _slowFolder = Steps.Define("each operation on a file takes {}", StepWord.Time, time =>
            _attempts.Latency = cluster.Files.Latency = TimeSpan.FromTicks(Math.Clamp(time.Ticks, 1, 500.Milliseconds().Ticks)));
        if (harms == Harm.None)
            return;
        DefineStart("a job of one map and two reduces", () => _run(Rules.Job.Limit));
        NameSituations();
    }

    protected override void Draw()
    {
        _chooseInput?.Invoke();
        if (Scale.Drawn != Dimensions.Lengths && Dice.Chance(Odds.SlowFolder))
            _slowFolder(Dice.Pick(Odds.FolderMilliseconds).Milliseconds());
        RandomFaults.DrawStyle();
        (RandomFaults.PerMille, RandomFaults.Left) = (Dice.Pick(Odds.FaultsPerMille), Dice.Pick(Odds.Faults));
        for (int run = 0; run < ShortRuns && Scale.Drawn == Dimensions.Durations; run++)
            _run(ShortRun);
        if (Faults.Allowed != Harm.None && Dice.Chance(Odds.FailingAttempts))
        {
            (_failuresLeft, RandomFaults.Left) = (Dice.Pick(Odds.FailedAttempts), Dice.Pick(Odds.FaultsBesidesFailedAttempts));
            _run(Rules.Job.Limit);
        }
        else if (Faults.Allowed != Harm.None && Dice.Chance(Odds.FaultAtAnyTime))
        {
            _run(Dice.Between(TimeSpan.Zero, Odds.FaultTimeMax));
            if (Faults.Allowed.HasFlag(Harm.Cut) && Dice.Chance(Odds.LongCut))
                Faults.CutOff(Dice.Pick(_cluster.Workers).Node, Dice.Between(Odds.LongCutTime.Min, Odds.LongCutTime.Max));
            else if (Dice.Chance(Odds.ClockJump))
                Faults.Jump(_cluster.Coordinator, Dice.Pick(Odds.JumpSeconds));
            else
                RandomFaults.HarmNode(Dice.Pick(_cluster.Workers).Node);
        }

        _run(Rules.Job.Limit);
    }

    // A worker that seemed dead often comes back while another one repeats its task.
    protected override void DrawAt(SearchPoint point)
    {
        base.DrawAt(point);
        if (point.IsIdle)
            return;
        bool isTask = point.What is "map" or "reduce";
        if (isTask && _failuresLeft > 0 && (_attempts.IsRepeating(point.Node) || Dice.Chance(Odds.FirstAttemptFails)))
            FailAttempt(point.Node);
        else if (isTask && _attempts.IsRepeating(point.Node))
            _pointsUntilReturn = Dice.Between(1, Odds.PointsUntilReturnMax);
        if (--_pointsUntilReturn != 0)
            return;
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
        if (Faults.Allowed == Harm.None && _cluster.Files.Latency <= 1.Milliseconds() && World.Now >= Rules.Job.Limit + _cluster.Grace)
            Rules.Job.Check(_cluster.IsDone, $"the job has not ended after {TraceText.Seconds(World.Now)}: {_cluster.Describe()}");
        // Only the faults that last forever remain.
        while (!_cluster.IsDone && Faults.InForce.Any(fault => fault.Duration != SearchFaults.Forever) && World.Now < 20 * Rules.Job.Limit)
            await _cluster.PassAsync(1.Seconds());
        if (Faults.InForce.Any(fault => fault.Duration != SearchFaults.Forever))
            Repair();
        await _cluster.UntilAsync(Rules.JobWithFaults, "the end of the job", "IsDone", () => _cluster.IsDone);
        Repair();
        await _cluster.FinishAsync(Rules.Job);
        if (Faults.Allowed == Harm.None)
            CheckRequests();
    }

    // The last worker that fails doesn't come back.
    private void FailAttempt(SimulatedNode worker) => Faults.Crash(
        worker, --_failuresLeft == 0 ? SearchFaults.Forever : Dice.Between(Pace.TaskTimeout * 11 / 10, Pace.TaskTimeout * 18 / 10));

    private void CheckRequests()
    {
        long seconds = (World.Now.Ticks / TimeSpan.TicksPerSecond) + 1;
        long requests = _cluster.Workers.Max(worker => worker.Node.Calls) - (RequestsPerTask * (_job.Inputs.Count + _job.Reduces));
        Rules.Requests.Check(World, Math.Max(0, requests) / seconds, "requests of one worker in a second, besides those for its tasks");
    }

    // The coordinator gets its job before the first step, so these steps only say which input it has got.
    private JobPlan ChooseInput(JobPlan usual)
    {
        var dice = new Dice(World.RandomFor("kind of input"));
        var drawn = Scale.Drawn == Dimensions.Lengths ? dice.Pick(JobInput.Large)
            : dice.Chance(Odds.UnusualInput) ? JobInput.Unusual
            : null;
        var job = usual;
        foreach (var input in JobInput.Large.Append(JobInput.Unusual))
        {
            var step = Steps.Define(input.Sentence, () =>
            {
                if (input != JobInput.Unusual)
                    Scale.Grow(job.Inputs.Count * job.Reduces);
            });
            if (WillHave(input.Sentence, isDrawn: input == drawn))
                (job, _chooseInput) = (input.Draw(new Dice(World.RandomFor("input")), usual), step);
        }

        return job;
    }

    private JobPlan DrawJob(Dice dice, bool hasSlowTasks)
    {
        var (files, reduces) = HasStart ? (1, 2)
            : dice.Chance(Odds.TwelveTasks) ? dice.OneOf((12, 2), (2, 12))
            : (dice.Pick(Odds.Files), dice.Pick(Odds.Reduces));
        var plan = JobPlan.Draw(dice.Random, dice.OneOf(Functions.WordCount, Functions.Index), files, reduces, dice.Pick(Odds.Words));
        bool isOdd = !HasStart && dice.Chance(Odds.OddFiles);
        bool isSlow = !HasStart && hasSlowTasks && dice.Chance(Odds.SlowJob);
        string first = plan.Inputs.Values.First();
        var inputs = plan.Inputs.ToDictionary(input => input.Key, input => isOdd ? dice.OneOf("", first, input.Value) : input.Value);
        if (!HasStart && dice.Chance(hasSlowTasks ? Odds.FrequentWordWithFaults : Odds.FrequentWordWithoutFaults))
            inputs[inputs.Keys.First()] += string.Concat(Enumerable.Repeat("whale\n", FrequentWord));
        bool isEven = !HasStart && dice.Chance(Odds.EqualMaps);
        var times = inputs.Keys.ToDictionary(file => file, _ => isEven ? 100.Milliseconds()
            : isSlow && dice.Chance(Odds.SlowMap) ? dice.Between(8.Seconds(), 16.Seconds())
            : dice.Between(10.Milliseconds(), dice.Pick(Odds.MapMillisecondsMax).Milliseconds()));
        var keyTime = dice.Pick(isSlow && files < 4 ? Odds.SlowKeyMilliseconds : Odds.KeyMilliseconds).Milliseconds();
        return plan with { Inputs = inputs, MapTime = file => times[file], KeyTime = _ => keyTime };
    }

    // Two workers that get no replies could pass a task back and forth forever.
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
