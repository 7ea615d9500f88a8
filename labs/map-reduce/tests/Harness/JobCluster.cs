namespace Labs.MapReduceLab.Tests;

/// <summary>Runs a student's MapReduce coordinator and workers on one job, and lets a test inject faults and wait for progress.</summary>
/// <remarks>
/// <para>A typical scenario goes like this. The coordinator, the workers and <see cref="Watch"/> exist only after its first line.</para>
/// <code>
/// cluster.Start(plan);
/// (await cluster.FirstWorkerAsync("a map", worker => worker.IsMapping)).Crash();
/// await cluster.FinishAsync(Rules.Job); // Fails unless the job ends within this rule's time limit.
/// cluster.CheckMaps(most: 2, why: "only one worker has crashed");
/// </code>
/// <para>Students design their own messages, so the tests can't read them. Instead, <see cref="Watch"/> observes the calls of the
/// application (the map and reduce functions) and the changes to the shared folder. A difference from a sequential run fails the trial at
/// once, so a scenario needn't check the output itself.</para>
/// </remarks>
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
        ShownState.Show(this); // Makes the diagram of a run show each worker's task, and whether the job is done.
    }

    /// <summary>The folder that all nodes share.</summary>
    public SharedFolder Files { get; }

    /// <summary>The coordinator's node.</summary>
    public SimulatedNode Coordinator { get; private set; } = null!;

    /// <summary>All workers, ordered by number.</summary>
    public IReadOnlyList<JobWorker> Workers { get; private set; } = [];

    /// <summary>The number of workers, which is known before they start.</summary>
    internal int Size { get; }

    /// <summary>Whether to check that every worker's <c>RunAsync</c> completes after the job, and only once <c>IsDone</c> is
    /// true.</summary>
    /// <remarks>Even if this is false, a worker that ends before all output files exist fails the trial.</remarks>
    internal bool DemandsEndOfWorkers { get; set; }

    /// <summary>The record of the tasks that the workers run and the output that they write.</summary>
    internal JobWatch Watch { get; private set; } = null!;

    /// <summary>Whether the coordinator says that the job is done.</summary>
    /// <remarks><c>Inspect</c> calls the student's object directly, and fails the run if that code sends or saves anything.</remarks>
    internal bool IsDone => Coordinator.Inspect((ICoordinator coordinator) => coordinator.IsDone);

    /// <inheritdoc/>
    protected override TimeSpan PollInterval => _pollInterval ?? base.PollInterval;

    /// <summary>Puts the job's input into the shared folder, and starts the coordinator and all workers.</summary>
    /// <param name="plan">The job.</param>
    /// <param name="pollInterval">How often a wait evaluates its condition; null for the default. A longer interval is cheaper, but less
    /// exact.</param>
    internal void Start(JobPlan plan, TimeSpan? pollInterval = null)
    {
        _pollInterval = pollInterval;
        foreach (var (name, text) in plan.Inputs)
            Files.Put(name, text);
        Watch = new JobWatch(World, Files, plan);
        // AddGroup starts a number of nodes, and runs the callback at each start, including every restart after a crash. The callback gets
        // the node twice: as the student's code sees it, and as the tests control it. Subject.Create constructs the student's class.
        Coordinator = World.AddGroup("coordinator", 1, (node, _) => Subject.Create<ICoordinator>(node, plan.Job))[0];
        var nodes = World.AddGroup("worker", Size, (node, self) =>
        {
            var application = new TimedApplication(node, self, plan, Watch);
            var worker = Subject.Create<IWorker>(node, Coordinator.Address, Files.Open(self), application);
            node.Start(async () =>
            {
                await worker.RunAsync();
                Watch.RecordWorkerEnd(self);
            });
            return worker;
        });
        World.AddInvariant(CheckWorkerEndsAfterJob);
        World.AddInvariant(CheckIsDone);
        Workers = [.. nodes.Select(node => new JobWorker(node, this))];
    }

    /// <summary>Ends all faults, and makes the folder fast again.</summary>
    public override void EndFaults()
    {
        base.EndFaults();
        Files.Latency = 1.Milliseconds(); // Must match the default of SharedFolder.Latency.
    }

    /// <summary>Picks a random worker.</summary>
    public JobWorker Draw(Random random) => Workers[random.Next(Workers.Count)];

    /// <summary>Creates a fault injector that mixes faults of all kinds. The coordinator never crashes.</summary>
    public FaultInjector Faults()
    {
        // The two repairs are always in the mix. RandomFor(0) picks which of the faults in the second list this trial uses.
        return new FaultInjector(this, RandomFor(0), [Heal, RestartAll],
        [
            random => Draw(random).Crash(),
            // Crash just before or after one of the worker's next few actions of any kind, such as a send or a write.
            random => Draw(random).CrashAt(kind: null, ordinal: random.Next(1, 12), random.Next(2) == 0 ? Boundary.Before : Boundary.After),
            random => Draw(random).PauseOrResume(),
            random => Draw(random).CutRequests(),
            random => Draw(random).CutAnswers(),
            random => Draw(random).ClockDrift = random.Next(-100_000, 100_001), // In parts per million, so up to 10 %.
            random => Files.Latency = random.Between(1.Milliseconds(), 500.Milliseconds()),
            random => Profile = random.Next(4) switch
            {
                0 => Reliable,
                1 => Unreliable,
                2 => NetworkProfile.LabrpcSilent, // A caller learns of a lost message only when its call times out.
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

    /// <summary>Waits for a state that every correct job reaches, such as the first reduce, and fails the trial if that takes too
    /// long.</summary>
    /// <param name="what">What is awaited, for the failure message.</param>
    /// <param name="holds">Whether the state has been reached.</param>
    /// <param name="within">The time limit; by default, the limit for a whole job.</param>
    public Task WhenAsync(string what, Func<bool> holds, TimeSpan? within = null) =>
        WhenAsync(JobRuleWithLimit(within ?? Rules.Job.Limit), what, holds);

    /// <summary>Waits for a state that every correct job reaches, within the time limit of a rule.</summary>
    public Task WhenAsync(TimeRule rule, string what, Func<bool> holds) => UntilAsync(rule, what, "while the job is under way", holds);

    /// <summary>Waits for a state that can be reached in time only if all workers are busy.</summary>
    /// <remarks><paramref name="what"/> and <paramref name="context"/> describe the wait in the failure message.</remarks>
    internal Task UntilAllWorkAsync(TimeRule rule, string what, string context, Func<bool> holds) => UntilAsync(rule, what, context, () =>
    {
        // AllHave is called only for its side effect: it notes the idle workers, so that the report of a timeout can start with them.
        _ = AllHave(Workers, worker => worker.IsMapping || worker.IsReducing);
        return holds();
    });

    /// <summary>Waits until some worker does something that happens in every job, such as running a map, and returns that worker.</summary>
    /// <remarks>A scenario can't choose the worker in advance. The coordinator decides who gets a task, and if workers run several tasks at
    /// once, some worker may never get any.</remarks>
    /// <param name="what">A description of what the worker does, for the message.</param>
    /// <param name="does">Whether a worker does it.</param>
    public async Task<JobWorker> FirstWorkerAsync(string what, Func<JobWorker, bool> does)
    {
        await WhenAsync(what, () => Workers.Any(does));
        return Workers.First(does);
    }

    /// <summary>Waits for the end of the job, and then for the end of all workers.</summary>
    /// <param name="within">The time limit for the job.</param>
    public Task FinishAsync(TimeSpan within) => FinishAsync(JobRuleWithLimit(within));

    /// <summary>Waits for the end of the job, within the limit of a rule, and then for the end of all workers.</summary>
    public Task FinishAsync(TimeRule rule) => FinishAsync(rule, TimeSpan.Zero);

    /// <summary>Waits for the end of the job, and then for the end of all workers.</summary>
    /// <remarks>A worker that never ends fails the trial only if <see cref="DemandsEndOfWorkers"/> is set.
    /// <paramref name="extraTimeForFiles"/> extends the limit for that, to allow for a slow folder.</remarks>
    internal async Task FinishAsync(TimeRule rule, TimeSpan extraTimeForFiles)
    {
        await UntilAsync(rule, what: "the job to finish", of: "IsDone", () => IsDone);
        Watch.CheckOutputComplete();
        if (DemandsEndOfWorkers)
            await UntilAsync(Rules.WorkersEnd.Plus(extraTimeForFiles), "all workers to exit", "after the end of the job", AllEndedOrDown);
        // A worker that is still busy can damage the finished output. So keep the trial running even if workers aren't required to end.
        var end = World.Now + Rules.WorkersEnd.Limit;
        while (!AllEndedOrDown() && World.Now < end)
            await PassAsync(PollInterval);

        bool AllEndedOrDown() => AllHave(Workers, worker => worker.HasEnded || !worker.IsUp);
    }

    /// <summary>Checks that only one worker did each task.</summary>
    internal void CheckDoneOnce()
    {
        CheckMaps(1, "no worker has failed");
        CheckReduces("no worker has failed");
    }

    /// <summary>Checks that no input file was mapped too often.</summary>
    /// <param name="most">The largest allowed number of attempts at one file.</param>
    /// <param name="why">Why that many attempts are enough. It follows "although" in the failure message.</param>
    internal void CheckMaps(int most, string why)
    {
        if (Watch.Maps.Count == 0)
            throw NeverCalled("the map function");
        var (file, maps) = Watch.Maps.MaxBy(map => map.Value);
        // The rule's limit is one attempt, and Times multiplies it. Check fails the trial if the count exceeds the limit.
        Rules.OneWorker.Times(most).Check(World, maps, $"maps of one file, although {why}", Search($"map {file}"));
    }

    /// <summary>Checks that the reduce function was called only once for each key.</summary>
    /// <param name="why">Why one call is enough. It follows "although" in the failure message.</param>
    internal void CheckReduces(string why)
    {
        if (Watch.Reduces.Count == 0)
            throw NeverCalled("the reduce function");
        var (key, reduces) = Watch.Reduces.MaxBy(reduce => reduce.Value);
        Rules.OneWorker.Check(World, reduces, $"reduces of one key, although {why}", Search(Watch.ReduceOf(key)));
    }

    /// <summary>Creates the failure for a finished job whose workers computed a result themselves instead of calling the
    /// application.</summary>
    /// <param name="function">The missing call, as in "the map function".</param>
    internal static Exception NeverCalled(string function) =>
        Rules.RightCalls.Broken($"the job is done, but no worker has called {function}");

    /// <summary>Returns a hint for the end of a failure message, which says how to find all attempts at a task in the trace.</summary>
    internal static string Search(string task) => $"search the run for 'begins {task}'";

    /// <summary>Describes the state of the job, for the message of a wait that has timed out.</summary>
    public override string Describe()
    {
        string running = string.Join(", ", Watch.Running.Select(task => $"worker {task.Worker.Id} runs {task.Name}"));
        string missing = string.Join(", ", Watch.Missing);
        return $"{(running.Length == 0 ? "no worker runs a task" : running)}; missing: {(missing.Length == 0 ? "nothing" : missing)}";
    }

    // Returns a copy of the rule whose limit is the given time, which may also be shorter than the usual limit.
    private static TimeRule JobRuleWithLimit(TimeSpan within) => Rules.Job.Plus(within - Rules.Job.Limit);

    // Runs after each event, with the node whose code ran. Checks that IsDone becomes true only once the output is complete, and then stays
    // true.
    private void CheckIsDone(SimulatedNode node)
    {
        // Skip the check until a map has begun. A student who has just started hasn't written IsDone yet, so it throws "not written yet".
        // That failure would hide the ones that guide the student through the earlier steps.
        if (node != Coordinator || Watch.Maps.Count == 0)
            return;
        bool isDone = IsDone;
        if (_wasDone && !isDone)
            throw Rules.DoneWhenWritten.Fail(World, "the coordinator said that the job is done, but now IsDone is false again");
        if (isDone && !_wasDone)
            Watch.CheckOutputComplete();
        _wasDone = isDone;
    }

    private void CheckWorkerEndsAfterJob(SimulatedNode node)
    {
        if (DemandsEndOfWorkers && Watch.HasWorkerEnded(node) && !IsDone)
            throw Rules.EndAfterJob.Fail(World, $"worker {node.Id} has ended, but the coordinator's IsDone is still false");
    }
}
