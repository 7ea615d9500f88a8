namespace Labs.MapReduceLab.Tests;

/// <summary>Part B: workers that crash, or that are slow.</summary>
/// <remarks>Every scenario also checks that the output is that of a sequential run.</remarks>
public sealed class CrashScenarios
{
    /// <summary>Another worker does the tasks of crashed ones, both maps and reduces.</summary>
    /// <remarks>Usual bugs: the coordinator never gives a task to a second worker; the timeout of one task delays the others; a worker that
    /// restarts gets its old task, although another one has done it.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task The_task_of_a_crashed_worker_is_done_by_another(JobCluster cluster)
    {
        var plan = JobPlan.DrawFull(cluster.RandomFor(0), Functions.PlainIndex, files: 6, reduces: 4);
        cluster.Start(plan with { MapTime = _ => 1.Seconds(), KeyTime = _ => 200.Milliseconds() });
        await cluster.WhenAsync("maps on two workers", () => cluster.Workers.Count(worker => worker.IsMapping) >= 2);
        var crashed = cluster.Workers.Where(worker => worker.IsMapping).Take(2).ToList();
        cluster.World.Announce("two of three workers crash during their maps, and stay down until the first reduce");
        foreach (var worker in crashed)
            worker.Crash();
        // After ten seconds, the last worker gets their tasks, one after the other.
        await cluster.WhenAsync(
            Rules.NextWorker.Plus(Limits.TwoCrashes - Limits.NextWorker), "the first reduce", () => cluster.Watch.HasReduced);
        cluster.World.Announce("the two workers that crashed during maps restart; then a worker crashes for good during a reduce");
        foreach (var worker in crashed)
            worker.Restart();
        (await cluster.FirstWorkerAsync("a reduce", worker => worker.IsReducing)).Crash();
        await cluster.FinishAsync(Rules.Job);
        cluster.World.Announce("");
        // The first two workers restarted when their maps were done.
        cluster.CheckMaps(2, "only its first worker had crashed");
    }

    /// <summary>A worker that needs nine seconds for a map, or eight for a reduce, keeps its task.</summary>
    /// <remarks>Usual bugs: the ten seconds of a task begin with the job, or with the first reduce; a busy worker counts as crashed; the
    /// coordinator measures by the time of day.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_slow_worker_keeps_its_task(JobCluster cluster)
    {
        var random = cluster.RandomFor(0);
        // The last reduce begins when another one is done, and the other workers are idle before it ends.
        var plan = JobPlan.DrawFull(random, Functions.WordCount, files: 9, reduces: 4);
        string[] slow = [.. plan.Job.Inputs.Where(_ => random.Next(2) == 0)];
        cluster.Start(plan with
        {
            MapTime = file => slow.Contains(file) ? 9.Seconds() : 2.Seconds(),
            // A reduce has up to 13 keys.
            KeyTime = _ => 650.Milliseconds(),
        });
        await cluster.PassAsync(3.Seconds());
        // This changes the time of day, but not the time since a worker got its task.
        cluster.Coordinator.JumpClock(3600.Seconds());
        await cluster.FinishAsync(Rules.JobWithFaults);
        cluster.CheckDoneOnce();
    }

    /// <summary>A worker keeps a map that takes almost ten seconds, whenever it gets that map.</summary>
    /// <remarks>Usual bug: the coordinator counts whole seconds, so a task can be late after little more than nine.</remarks>
    [Scenario(Part = "B", AddedIn = "1.4.0", ChangedIn = "1.5.0")]
    public async Task A_worker_has_its_full_ten_seconds(JobCluster cluster)
    {
        var random = cluster.RandomFor(0);
        cluster.Start(JobPlan.DrawFull(random, Functions.WordCount, files: 1, reduces: 1) with { MapTime = _ => 9600.Milliseconds() });
        // The workers begin at any moment within a second of the coordinator's clock.
        foreach (var worker in cluster.Workers)
            worker.Crash();
        await cluster.PassAsync(random.Between(500.Milliseconds(), 2.Seconds()));
        foreach (var worker in cluster.Workers)
            worker.Restart();

        await cluster.FinishAsync(Rules.JobWithFaults);
        cluster.CheckMaps(1, "it takes less than ten seconds");
    }

    /// <summary>A map or a reduce that needs longer than ten seconds is done as soon as any worker has done it, although another worker has
    /// got it meanwhile.</summary>
    /// <remarks>Usual bug: a report counts only if it comes from the worker that got the task last. But each time, another worker has got
    /// the task before the report arrives, so no report ever counts. Or the first worker gets its task a second time, and this starts a
    /// second timer, which frees the task while another worker has it.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.8.0")]
    public async Task A_task_can_need_longer_than_its_timeout(JobCluster cluster)
    {
        var random = cluster.RandomFor(0);
        var plan = JobPlan.DrawFull(random, Functions.WordCount, files: 4, reduces: 3);
        string file = plan.Job.Inputs[random.Next(plan.Job.Inputs.Count)];
        string key = plan.Functions.Map(file, plan.Inputs[file])[0].Key;
        // Mostly, the first worker restarts after some seconds, and may begin the task again. This gives the task no more time.
        bool isRestarted = random.Next(4) > 0;
        var needed = random.Between(13.Seconds(), isRestarted ? 13500.Milliseconds() : 25.Seconds());
        var lost = isRestarted ? random.Between(4.Seconds(), 5.Seconds()) : TimeSpan.Zero;
        bool isMap = random.Next(2) == 0;
        cluster.Start(plan with
        {
            MapTime = other => isMap && other == file ? needed : 1.Seconds(),
            KeyTime = other => !isMap && other == key ? needed : 10.Milliseconds(),
        });
        string slow = isMap ? $"map {file}" : cluster.Watch.ReduceOf(key);
        cluster.World.Announce($"one task, {slow}, needs more than ten seconds on any worker");
        if (isRestarted)
        {
            var first = await cluster.FirstWorkerAsync(
                "the slow task", worker => cluster.Watch.Running.Any(task => task.Worker == worker.Node && task.Name == slow));
            await cluster.PassAsync(lost);
            cluster.World.Announce($"one task, {slow}, needs more than ten seconds, and its first worker restarts during it");
            first.Crash();
            first.Restart();
        }

        await cluster.FinishAsync(Rules.JobWithFaults);
        // After ten seconds, an idle worker gets the task, even if the first one is busy with it.
        int starts = isMap ? cluster.Watch.Maps.GetValueOrDefault(file) : cluster.Watch.Reduces.GetValueOrDefault(key);
        if (starts == 0)
            throw JobCluster.NeverCalled(isMap ? $"the map function for '{file}'" : $"the reduce function for \"{key}\"");
        int least = isRestarted ? 3 : 2;
        if (starts < least)
        {
            string seen = $"{slow} takes longer than ten seconds, but had only {starts} of the {least} attempts that were due";
            throw new FailureException(FailureKind.Liveness, Rules.NextWorker.Describe(seen)) { DependsOnEarlierFaults = true };
        }

        // Every ten seconds, one more worker can get the task. To write and report it takes less than a second.
        long workers = (isRestarted ? 2 : 1) + ((lost + needed + 1.Seconds()).Ticks / Pace.TaskTimeout.Ticks);
        Rules.OneWorker.Times(workers).Check(
            cluster.World, starts, "attempts at a task that takes longer than ten seconds", JobCluster.Search(slow));
        // The other workers report a slow map when the reduces are done.
        if (isMap)
            cluster.CheckReduces("each takes less than a second");
    }

    /// <summary>The output is right although workers crash just before or after they write, rename or send something, and restart with an
    /// empty memory. One worker never restarts.</summary>
    /// <remarks>Usual bug: a worker gives an output file its final name before the file is complete.</remarks>
    [Scenario(Part = "B", Servers = 4, ChangedIn = "1.8.0")]
    public async Task A_worker_can_crash_at_any_step(JobCluster cluster)
    {
        cluster.Start(JobPlan.DrawFull(cluster.RandomFor(0), Functions.WordCount, files: 5, reduces: 3));
        var others = await LoseAWorkerAsync(cluster);
        for (int round = 1; cluster.Watch.Missing.Count > 0 && round <= 20; round++)
        {
            var random = cluster.RandomFor(round);
            var victim = others[random.Next(others.Count)];
            victim.CrashAt(null, random.Next(1, 12), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            await cluster.PassAsync(random.Between(500.Milliseconds(), 3.Seconds()));
            // Some stay down for more than ten seconds, so another worker does their task, and what they left remains.
            foreach (var worker in others.Where(_ => random.Next(4) == 0))
                worker.Restart();
        }

        foreach (var worker in others)
        {
            worker.Node.CancelPlannedCrash();
            worker.Restart();
        }

        await cluster.FinishAsync(Rules.JobWithFaults);
    }

    /// <summary>The job continues after all workers have crashed at the same time, more than once, even if only one of them restarts in the
    /// end.</summary>
    /// <remarks>Usual bugs: the coordinator depends on a worker that it knows; it never gives a worker the same task again; it ignores the
    /// report of a late task that no other worker has got.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task The_job_continues_after_a_crash_of_all_workers(JobCluster cluster)
    {
        var plan = JobPlan.DrawFull(cluster.RandomFor(0), Functions.PlainIndex, files: 6, reduces: 4);
        // A reduce with ten keys takes longer than ten seconds. The last worker does it alone, so no other one asks for it.
        cluster.Start(plan with { KeyTime = _ => 1200.Milliseconds() });
        for (int round = 1; round <= 3; round++)
        {
            var random = cluster.RandomFor(round);
            await cluster.PassAsync(random.Between(1.Seconds(), 5.Seconds()));
            foreach (var worker in cluster.Workers)
                worker.Crash();
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 15.Seconds()));
            foreach (var worker in round < 3 ? cluster.Workers : [cluster.Draw(random)])
                worker.Restart();
        }

        await cluster.FinishAsync(Rules.JobWithFaults);
    }

    /// <summary>Seven workers finish a job of 200 small tasks although one of them crashes every second, and the first never
    /// restarts.</summary>
    /// <remarks>Usual bugs: the timeout of one task delays the others; after a crash, the maps that the worker had finished are done
    /// again.</remarks>
    [Scenario(Part = "B", Servers = 7, ChangedIn = "1.8.0")]
    public async Task A_large_job_survives_a_crash_every_second(JobCluster cluster)
    {
        var plan = JobPlan.DrawFull(cluster.RandomFor(0), Functions.WordCount, files: 180, reduces: 20, words: 5);
        cluster.Start(plan with { MapTime = _ => 300.Milliseconds(), KeyTime = _ => 100.Milliseconds() });
        var others = await LoseAWorkerAsync(cluster);
        int crashes = 1;
        for (int round = 1; cluster.Watch.Missing.Count > 0 && round <= 30; round++)
        {
            crashes++;
            var random = cluster.RandomFor(round);
            var victim = others[random.Next(others.Count)];
            victim.Crash();
            await cluster.PassAsync(1.Seconds());
            victim.Restart();
        }

        await cluster.FinishAsync(Rules.JobWithFaults);
        // A crash costs only the tasks that were under way.
        Rules.OneWorker.Times(plan.Inputs.Count).Plus(cluster.Watch.MapsPerCrash * crashes).Check(
            cluster.World,
            cluster.Watch.Maps.Values.Sum(),
            "maps of 180 files, while a worker crashed every second",
            "look for maps that were done again although they were finished");
    }

    // A worker that restarts may simply get its task again. This one doesn't, so another worker must do its map.
    private static async Task<List<JobWorker>> LoseAWorkerAsync(JobCluster cluster)
    {
        var lost = await cluster.FirstWorkerAsync("the first map", worker => worker.IsMapping);
        lost.Crash();
        return [.. cluster.Workers.Where(worker => worker != lost)];
    }
}
