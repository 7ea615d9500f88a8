namespace Labs.MapReduceLab.Tests;

/// <summary>A coordinator, its workers and their shared folder, with the faults that a scenario can inject and the conditions that it can
/// wait for.</summary>
/// <remarks>The cluster always compares each call of the application and each output file with a sequential run (<see
/// cref="JobWatch"/>).</remarks>
public sealed class JobCluster : Cluster
{
    private TimeSpan? _pollInterval;
    private bool _wasDone;

    /// <summary>Creates a cluster without a job.</summary>
    public JobCluster(Trial trial)
        : base(trial)
    {
        Size = trial.Servers;
        Files = new SharedFolder(World);
        ShownState.Show(this);
    }

    /// <summary>The folder that all nodes share.</summary>
    public SharedFolder Files { get; }

    /// <summary>The coordinator's node.</summary>
    public SimulatedNode Coordinator { get; private set; } = null!;

    /// <summary>All workers, ordered by number.</summary>
    public IReadOnlyList<JobWorker> Workers { get; private set; } = [];

    /// <summary>The number of workers, which is known before they start.</summary>
    internal int Size { get; }

    /// <summary>Whether all workers must end, and only once IsDone is true. In no trial may one end before the output is whole.</summary>
    internal bool DemandsEndOfWorkers { get; set; }

    internal JobWatch Watch { get; private set; } = null!;

    /// <summary>Whether the coordinator says that the job is done.</summary>
    internal bool IsDone => Coordinator.Inspect((ICoordinator coordinator) => coordinator.IsDone);

    /// <inheritdoc/>
    protected override TimeSpan PollInterval => _pollInterval ?? base.PollInterval;

    /// <summary>Starts a job with all workers.</summary>
    /// <param name="plan">The job.</param>
    /// <param name="pollInterval">The time between two checks of a waiting scenario, if it need not be exact.</param>
    internal void Start(JobPlan plan, TimeSpan? pollInterval = null)
    {
        _pollInterval = pollInterval;
        foreach (var (name, text) in plan.Inputs)
            Files.Put(name, text);
        Watch = new JobWatch(World, Files, plan);
        Coordinator = World.AddGroup("coordinator", 1, (node, _) => Subject.Create<ICoordinator>(node, plan.Job))[0];
        var nodes = World.AddGroup("worker", Size, (node, self) =>
        {
            var application = new TimedApplication(node, self, plan, Watch);
            var worker = Subject.Create<IWorker>(node, Coordinator.Address, Files.Open(self), application);
            node.Start(async () =>
            {
                await worker.RunAsync();
                Watch.Ended(self);
            });
            return worker;
        });
        World.AddInvariant(CheckEnd);
        World.AddInvariant(CheckDone);
        Workers = [.. nodes.Select(node => new JobWorker(node, this))];
    }

    /// <summary>Ends all faults, and makes the folder fast again.</summary>
    public override void EndFaults()
    {
        base.EndFaults();
        Files.Latency = 1.Milliseconds();
    }

    /// <summary>Draws a random worker.</summary>
    public JobWorker Draw(Random random) => Workers[random.Next(Workers.Count)];

    /// <summary>Creates a fault injector that mixes faults of all kinds. The coordinator never crashes.</summary>
    public FaultInjector Faults()
    {
        return new FaultInjector(this, RandomFor(0), [Heal, RestartAll],
        [
            random => Draw(random).Crash(),
            random => Draw(random).CrashAt(null, random.Next(1, 12), random.Next(2) == 0 ? Boundary.Before : Boundary.After),
            random => Draw(random).PauseOrResume(),
            random => Draw(random).CutRequests(),
            random => Draw(random).CutAnswers(),
            random => Draw(random).ClockDrift = random.Next(-100_000, 100_001),
            random => Files.Latency = random.Between(1.Milliseconds(), 500.Milliseconds()),
            random => Profile = random.Next(4) switch
            {
                0 => Reliable,
                1 => Unreliable,
                2 => NetworkProfile.LabrpcSilent,
                _ => Networks.TwiceAndLate,
            },
        ]);

        void Heal(Random random) => Network.Heal();

        void RestartAll(Random random)
        {
            foreach (var worker in Workers)
                worker.Restart();
        }
    }

    /// <summary>Waits until workers do something that happens in every job.</summary>
    /// <param name="what">A description of what they do, for the message.</param>
    /// <param name="holds">Whether they do it.</param>
    /// <param name="within">The time limit.</param>
    public Task WhenAsync(string what, Func<bool> holds, TimeSpan? within = null) =>
        WhenAsync(JobWithin(within ?? Rules.Job.Limit), what, holds);

    /// <summary>Waits until workers do something that happens in every job, within the limit of a rule.</summary>
    public Task WhenAsync(TimeRule rule, string what, Func<bool> holds) => UntilAsync(rule, what, "while the job is under way", holds);

    /// <summary>Waits for something that needs all workers. If it takes too long, the explanation begins at the idle ones.</summary>
    internal Task UntilAllWorkAsync(TimeRule rule, string what, string of, Func<bool> holds) => UntilAsync(rule, what, of, () =>
    {
        _ = AllHave(Workers, worker => worker.IsMapping || worker.IsReducing);
        return holds();
    });

    /// <summary>Waits until a worker does something that happens in every job, and returns this worker.</summary>
    /// <remarks>A scenario can't know which worker gets a task. If workers can do several tasks at once, one may get none.</remarks>
    /// <param name="what">A description of what the worker does, for the message.</param>
    /// <param name="does">Whether a worker does it.</param>
    public async Task<JobWorker> FirstWorkerAsync(string what, Func<JobWorker, bool> does)
    {
        await WhenAsync(what, () => Workers.Any(does));
        return Workers.First(does);
    }

    /// <summary>Waits for the end of the job, and then for the end of all workers.</summary>
    /// <param name="within">The time limit for the job.</param>
    public Task FinishAsync(TimeSpan within) => FinishAsync(JobWithin(within));

    /// <summary>Waits for the end of the job, within the limit of a rule, and then for the end of all workers.</summary>
    public Task FinishAsync(TimeRule rule) => FinishAsync(rule, TimeSpan.Zero);

    /// <summary>Waits for the end of the job, and then for the end of all workers, which get more time for a slow folder.</summary>
    internal async Task FinishAsync(TimeRule rule, TimeSpan forFiles)
    {
        await UntilAsync(rule, "the job to finish", "IsDone", () => IsDone);
        Watch.CheckDone();
        if (DemandsEndOfWorkers)
            await UntilAsync(Rules.WorkersEnd.Plus(forFiles), "all workers to exit", "after the end of the job", HaveEnded);
        // Workers that are still busy can damage the output, so the trial waits for them in any case.
        var end = World.Now + Rules.WorkersEnd.Limit;
        while (!HaveEnded() && World.Now < end)
            await PassAsync(PollInterval);

        bool HaveEnded() => AllHave(Workers, worker => worker.HasEnded || !worker.IsUp);
    }

    /// <summary>Checks that only one worker did each task.</summary>
    internal void CheckDoneOnce()
    {
        CheckMaps(1, "no worker has failed");
        CheckReduces("no worker has failed");
    }

    /// <summary>Checks that no map was done too often.</summary>
    /// <param name="most">The largest allowed number.</param>
    /// <param name="why">The reason why this is enough, for the message.</param>
    internal void CheckMaps(int most, string why)
    {
        if (Watch.Maps.Count == 0)
            throw NeverCalled("the map function");
        var (file, maps) = Watch.Maps.MaxBy(map => map.Value);
        Rules.OneWorker.Times(most).Check(World, maps, $"maps of one file, although {why}", Search($"map {file}"));
    }

    /// <summary>Checks that each reduce was done once.</summary>
    /// <param name="why">The reason why this is enough, for the message.</param>
    internal void CheckReduces(string why)
    {
        if (Watch.Reduces.Count == 0)
            throw NeverCalled("the reduce function");
        var (key, reduces) = Watch.Reduces.MaxBy(reduce => reduce.Value);
        Rules.OneWorker.Check(World, reduces, $"reduces of one key, although {why}", Search(Watch.ReduceOf(key)));
    }

    /// <summary>Creates the failure for a finished job whose workers have calculated a result without the application.</summary>
    /// <param name="function">The missing call, as in "the map function".</param>
    internal static Exception NeverCalled(string function) =>
        Rules.RightCalls.Broken($"the job is done, but no worker has called {function}");

    /// <summary>Says how to find the workers that did a task, for the end of a message.</summary>
    internal static string Search(string task) => $"search the run for 'begins {task}'";

    public override string Describe()
    {
        string running = string.Join(", ", Watch.Running.Select(task => $"worker {task.Worker.Id} runs {task.Name}"));
        string missing = string.Join(", ", Watch.Missing);
        return $"{(running.Length == 0 ? "no worker runs a task" : running)}; missing: {(missing.Length == 0 ? "nothing" : missing)}";
    }

    private static TimeRule JobWithin(TimeSpan within) => Rules.Job.Plus(within - Rules.Job.Limit);

    // A student writes IsDone after the maps, so it is not read here before the first map.
    private void CheckDone(SimulatedNode node)
    {
        if (node != Coordinator || Watch.Maps.Count == 0)
            return;
        bool isDone = IsDone;
        if (_wasDone && !isDone)
            throw Rules.DoneWhenWritten.Fail(World, "the coordinator said that the job is done, but now IsDone is false again");
        if (isDone && !_wasDone)
            Watch.CheckDone();
        _wasDone = isDone;
    }

    private void CheckEnd(SimulatedNode node)
    {
        if (DemandsEndOfWorkers && Watch.HasEnded(node) && !IsDone)
            throw Rules.EndAfterJob.Fail(World, $"worker {node.Id} has ended, but the coordinator's IsDone is still false");
    }
}
