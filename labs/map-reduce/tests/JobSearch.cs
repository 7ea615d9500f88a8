namespace Labs.MapReduceLab.Tests;

/// <summary>The search: a small job, which the seed draws, with faults at single steps of its workers.</summary>
/// <remarks>One worker always remains, and the coordinator never fails. The job must end without the workers that are gone
/// forever.</remarks>
internal sealed class JobSearch : PlanSearch
{
    // How often one word can occur, which is more than a solution may expect of a key.
    private const int FrequentWord = 2500;

    private readonly JobCluster _cluster;
    private readonly Action<TimeSpan> _run;
    private readonly Action<TimeSpan> _slowFolder;
    private readonly AttemptWatch _attempts;
    private int _pointsUntilReturn;
    private int _failuresLeft;

    public JobSearch(JobCluster cluster, Harm harms)
        : base(cluster)
    {
        _cluster = cluster;
        var plan = DrawJob(new Dice(World.RandomFor("job")), hasSlowTasks: harms != Harm.None);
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
        (Faults.Permits, Faults.Changed) = (LeavesAWorker, (_, node, _) => _attempts.Disturb(node));
        RandomFaults.Timeout = Pace.TaskTimeout;
        _run = Steps.Define("let the job run for {}", StepWord.Time, time => Time.WaitUntil(time, () => cluster.IsDone));
        _slowFolder = Steps.Define("each operation on a file takes {}", StepWord.Time, time =>
            _attempts.Latency = cluster.Files.Latency = TimeSpan.FromTicks(Math.Clamp(time.Ticks, 1, 500.Milliseconds().Ticks)));
        if (harms == Harm.None)
            return;
        DefineStart("a job of one map and two reduces", () => _run(Limits.Job));
        NameSituations();
    }

    protected override void Draw()
    {
        if (Dice.Chance(35))
            _slowFolder(Dice.OneOf(20, 100, 400).Milliseconds());
        RandomFaults.DrawStyle();
        (RandomFaults.PerMille, RandomFaults.Left) = (Dice.OneOf(30, 60, 120), Dice.OneOf(1, 2, 3, 4, 6));
        if (Faults.Allowed != Harm.None && Dice.Chance(8))
        {
            (_failuresLeft, RandomFaults.Left) = (Dice.Between(2, 6), Dice.OneOf(0, 0, 1));
            _run(Limits.Job);
        }
        else if (Faults.Allowed != Harm.None && Dice.Chance(25))
        {
            _run(Dice.Between(TimeSpan.Zero, 4.Seconds()));
            if (Faults.Allowed.HasFlag(Harm.Cut) && Dice.Chance(15))
                Faults.CutOff(Dice.Pick(_cluster.Workers).Node, Dice.Between(60.Seconds(), 130.Seconds()));
            else if (Dice.Chance(40))
                Faults.Jump(_cluster.Coordinator, Dice.OneOf(-3600, -15, 15, 3600));
            else
                RandomFaults.HarmNode(Dice.Pick(_cluster.Workers).Node);
        }

        _run(Limits.Job);
    }

    // A worker that seemed dead often comes back while another one repeats its task.
    protected override void DrawAt(SearchPoint point)
    {
        base.DrawAt(point);
        if (point.IsIdle)
            return;
        if (point.What is "map" or "reduce" && _failuresLeft > 0 && (_attempts.IsRepeating(point.Node) || Dice.Chance(60)))
            FailAttempt(point.Node);
        else if (point.What is "map" or "reduce" && _attempts.IsRepeating(point.Node))
            _pointsUntilReturn = Dice.Between(1, 8);
        if (--_pointsUntilReturn != 0)
            return;
        if (Faults.InForce.FirstOrDefault(fault => fault.Harm == Harm.Pause).Node is { } paused)
        {
            Faults.Recover(paused);
            if (Dice.Chance(50) && point.Message is null)
                Faults.Pause(point.Node, Dice.Between(1.Milliseconds(), Dice.OneOf(5, 1000, 5000).Milliseconds()));
        }
        else if (Messages.Held is [var held, ..])
        {
            Messages.Deliver(held);
        }
        else if (_cluster.Workers.Count > 1 && Faults.Allows(Harm.Pause, point.Node) && Dice.Chance(40))
        {
            Faults.Pause(point.Node, Dice.Between(5.Seconds(), 15.Seconds()));
        }
    }

    protected override async Task FinishAsync()
    {
        // Only the faults that last forever remain.
        while (!_cluster.IsDone && Faults.InForce.Any(fault => fault.Duration != SearchFaults.Forever) && World.Now < 20 * Limits.Job)
            await _cluster.PassAsync(1.Seconds());
        if (Faults.InForce.Any(fault => fault.Duration != SearchFaults.Forever))
            Repair();
        await _cluster.UntilAsync(Limits.JobWithFaults, "the end of the job", "IsDone", () => _cluster.IsDone, Handout.See("the-job-never-ends"));
        Repair();
        await _cluster.FinishAsync(Limits.Job);
    }

    // Several attempts in a row fail, so the coordinator may blame a task or a worker. The last worker that fails doesn't come back.
    private void FailAttempt(SimulatedNode worker) => Faults.Crash(
        worker, --_failuresLeft == 0 ? SearchFaults.Forever : Dice.Between(Pace.TaskTimeout * 11 / 10, Pace.TaskTimeout * 18 / 10));

    private JobPlan DrawJob(Dice dice, bool hasSlowTasks)
    {
        var (files, reduces) = HasStart ? (1, 2)
            : dice.Chance(6) ? dice.OneOf((12, 2), (2, 12))
            : (dice.OneOf(1, 1, 2, 2, 3, 4), dice.OneOf(1, 1, 2, 2, 3));
        var plan = JobPlan.Draw(dice.Random, dice.OneOf(Functions.WordCount, Functions.Index), files, reduces, dice.OneOf(3, 5, 9));
        bool isOdd = !HasStart && dice.Chance(25);
        bool isSlow = !HasStart && hasSlowTasks && dice.Chance(20);
        string first = plan.Inputs.Values.First();
        var inputs = plan.Inputs.ToDictionary(input => input.Key, input => isOdd ? dice.OneOf("", first, input.Value) : input.Value);
        if (!HasStart && dice.Chance(hasSlowTasks ? 1 : 8))
            inputs[inputs.Keys.First()] += string.Concat(Enumerable.Repeat("whale\n", FrequentWord));
        // Workers whose maps take equally long do the same things at nearly the same time.
        bool isEven = !HasStart && dice.Chance(20);
        var times = inputs.Keys.ToDictionary(file => file, _ => isEven ? 100.Milliseconds()
            : isSlow && dice.Chance(40) ? dice.Between(8.Seconds(), 16.Seconds())
            : dice.Between(10.Milliseconds(), dice.OneOf(100, 1500).Milliseconds()));
        var keyTime = (isSlow && files < 4 ? dice.OneOf(20, 2000) : dice.OneOf(1, 20, 200)).Milliseconds();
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
