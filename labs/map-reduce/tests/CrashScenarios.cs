namespace Labs.MapReduceLab.Tests;

/// <summary>Tests that a MapReduce job still finishes, without needless work, when workers crash or are slow (part B).</summary>
/// <remarks>
/// <para>The coordinator can't tell a crashed worker from a slow one. So it must give a task to another worker after ten seconds, and no
/// earlier. For example, worker 0 begins a map at 0 s and crashes. Between 10 s and 12.5 s, an idle worker must begin the same map. Each
/// such run of a task is an <i>attempt</i>.</para>
/// <para>Each scenario goes through these steps, with three workers unless <c>Servers</c> says otherwise:</para>
/// <list type="number">
/// <item>Start a job with random input, and set how long a map and the reduce of one key take. A map takes 1 to 3 s by default.</item>
/// <item>Inject faults. Meanwhile, <see cref="JobCluster"/> compares all calls of the map and reduce functions, and all output, with a
/// sequential run.</item>
/// <item>Wait for the end of the job. The trial fails if that exceeds the time limit of the given rule from the README.</item>
/// <item>In some scenarios, count the attempts, to catch a coordinator that reassigns too early or too late.</item>
/// </list>
/// <para>Many task times lie just below or above the timeout, so a small change can fail correct solutions or let bugs pass.</para>
/// </remarks>
public sealed class CrashScenarios
{
    /// <summary>Other workers take over the tasks of crashed workers, both maps and reduces.</summary>
    /// <remarks>Usual bugs: the coordinator never gives a task to a second worker; the timeout of one task delays the others; a worker that
    /// restarts gets its old task back, although another worker has finished it.</remarks>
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
        // Both lost maps time out after ten seconds, and the surviving worker must then run them back to back. The sum below replaces the
        // limit of the rule NextWorker, which is for one lost task, with Limits.TwoCrashes. That is too short for a coordinator that
        // waits out two timeouts in a row.
        await cluster.WhenAsync(
            Rules.NextWorker.Plus(Limits.TwoCrashes - Limits.NextWorker), "the first reduce", () => cluster.Watch.HasReduced);
        cluster.World.Announce("the two workers that crashed during maps restart; then a worker crashes for good during a reduce");
        foreach (var worker in crashed)
            worker.Restart();
        (await cluster.FirstWorkerAsync("a reduce", worker => worker.IsReducing)).Crash();
        await cluster.FinishAsync(Rules.Job);
        cluster.World.Announce(""); // Failure reports quote the last announcement, which no longer applies.
        // Allow at most two attempts at each map. The two workers restarted only after their maps had been redone, so a third is needless.
        cluster.CheckMaps(most: 2, why: "only its first worker had crashed");
    }

    /// <summary>A worker that needs nine seconds for a map, or eight for a reduce, keeps its task.</summary>
    /// <remarks>Usual bugs: a task's ten seconds are counted from the start of the job, or from the first reduce; a busy worker counts as
    /// crashed; the coordinator measures the timeout by the time of day.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_slow_worker_keeps_its_task(JobCluster cluster)
    {
        var random = cluster.RandomFor(0);
        // With four reduces for three workers, the last reduce begins only when another one is done. The other two workers then become
        // idle, and would get that reduce if it timed out too early.
        var plan = JobPlan.DrawFull(random, Functions.WordCount, files: 9, reduces: 4);
        string[] slow = [.. plan.Job.Inputs.Where(_ => random.Next(2) == 0)];
        cluster.Start(plan with
        {
            MapTime = file => slow.Contains(file) ? 9.Seconds() : 2.Seconds(),
            // JobPlan's fixed vocabulary puts at most 13 words into one of four partitions, so a reduce stays below the timeout.
            KeyTime = _ => 650.Milliseconds(),
        });
        await cluster.PassAsync(3.Seconds());
        // Set the coordinator's time of day an hour ahead. No time has really passed, so no task may time out.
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
        // The lab lets a worker add 200 ms of its own delays to a task. Even with those, the map must stay below the timeout.
        cluster.Start(JobPlan.DrawFull(random, Functions.WordCount, files: 1, reduces: 1) with { MapTime = _ => 9600.Milliseconds() });
        // Delay the workers' start by a random time, so that the map is given out at any fraction of a second on the coordinator's clock.
        foreach (var worker in cluster.Workers)
            worker.Crash();
        await cluster.PassAsync(random.Between(500.Milliseconds(), 2.Seconds()));
        foreach (var worker in cluster.Workers)
            worker.Restart();

        await cluster.FinishAsync(Rules.JobWithFaults);
        cluster.CheckMaps(most: 1, why: "it takes less than ten seconds");
    }

    /// <summary>A map or reduce that takes longer than ten seconds counts as done as soon as any worker finishes it, even if it has been
    /// reassigned meanwhile.</summary>
    /// <remarks>Usual bugs: the coordinator accepts a report only from the worker that got the task last, so a task that is always
    /// reassigned before its report never ends; a worker that gets its own task again starts a second timer, which later frees the task
    /// while another worker has it.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.8.0")]
    public async Task A_task_can_need_longer_than_its_timeout(JobCluster cluster)
    {
        var random = cluster.RandomFor(0);
        var plan = JobPlan.DrawFull(random, Functions.WordCount, files: 4, reduces: 3);
        string file = plan.Job.Inputs[random.Next(plan.Job.Inputs.Count)];
        string key = plan.Functions.Map(file, plan.Inputs[file])[0].Key;
        // One task is slow: either the map of this file, or the reduce with this key. In most trials, its first worker restarts after a few
        // seconds, and may get the task again. That must not extend the task's timeout.
        bool isRestarted = random.Next(4) > 0;
        // The task must outlast the 12.5 s within which Rules.NextWorker demands a reassignment. With a restart, the times are chosen so
        // that there are three attempts, whichever of these the coordinator does:
        // - It gives the task back to the restarted worker. Attempts begin at 0 s, at the restart, and at 10 s. The second ends before
        //   20 s.
        // - It waits for the timeout. Attempts begin at about 0, 10 and 20 s. The second ends before 30 s.
        var taskTime = random.Between(13.Seconds(), isRestarted ? 13500.Milliseconds() : 25.Seconds());
        var timeUntilRestart = isRestarted ? random.Between(4.Seconds(), 5.Seconds()) : TimeSpan.Zero;
        bool isMap = random.Next(2) == 0;
        cluster.Start(plan with
        {
            MapTime = other => isMap && other == file ? taskTime : 1.Seconds(),
            KeyTime = other => !isMap && other == key ? taskTime : 10.Milliseconds(),
        });
        string slowTask = isMap ? $"map {file}" : cluster.Watch.ReduceOf(key);
        cluster.World.Announce($"one task, {slowTask}, needs more than ten seconds on any worker");
        if (isRestarted)
        {
            var first = await cluster.FirstWorkerAsync(
                "the slow task", worker => cluster.Watch.Running.Any(task => task.Worker == worker.Node && task.Name == slowTask));
            await cluster.PassAsync(timeUntilRestart);
            cluster.World.Announce($"one task, {slowTask}, needs more than ten seconds, and its first worker restarts during it");
            first.Crash();
            first.Restart();
        }

        await cluster.FinishAsync(Rules.JobWithFaults);

        // Lower bound on the attempts: after ten seconds, an idle worker must get the task even though the first worker is still busy with
        // it. A restart wastes an attempt, so one more is due.
        int attempts = isMap ? cluster.Watch.Maps.GetValueOrDefault(file) : cluster.Watch.Reduces.GetValueOrDefault(key);
        if (attempts == 0)
            throw JobCluster.NeverCalled(isMap ? $"the map function for '{file}'" : $"the reduce function for \"{key}\"");
        int attemptsMin = isRestarted ? 3 : 2;
        if (attempts < attemptsMin)
        {
            string seen = $"{slowTask} takes longer than ten seconds, but had only {attempts} of the {attemptsMin} attempts that were due";
            // A failed trial is rerun with faults left out, to simplify it. The count relies on the restart, so the flag makes a rerun
            // without that fault inconclusive instead of failed.
            throw new FailureException(FailureKind.Liveness, Rules.NextWorker.Describe(seen)) { DependsOnEarlierFaults = true };
        }

        // Upper bound: the first worker's attempts, plus one for each timeout that runs out before the task is reported. The extra second
        // allows for writing the result and reporting it.
        long attemptsMax = (isRestarted ? 2 : 1) + ((timeUntilRestart + taskTime + 1.Seconds()).Ticks / Pace.TaskTimeout.Ticks);
        // Fail if there were more than attemptsMax. The last argument tells the student how to find the attempts in the trace.
        Rules.OneWorker.Times(attemptsMax).Check(
            cluster.World, attempts, "attempts at a task that takes longer than ten seconds", JobCluster.Search(slowTask));
        // The extra attempts at a slow map are reported after the reduces are done. Those reports must not start the reduces again, so
        // check that each key was reduced only once.
        if (isMap)
            cluster.CheckReduces(why: "each takes less than a second");
    }

    /// <summary>The output is right although workers crash just before or after they write, rename or send something, and restart with an
    /// empty memory. One worker never restarts.</summary>
    /// <remarks>Usual bug: a worker gives an output file its final name before the file is complete.</remarks>
    [Scenario(Part = "B", Servers = 4, ChangedIn = "1.8.0")]
    public async Task A_worker_can_crash_at_any_step(JobCluster cluster)
    {
        cluster.Start(JobPlan.DrawFull(cluster.RandomFor(0), Functions.WordCount, files: 5, reduces: 3));
        var others = await CrashOneWorkerForGoodAsync(cluster);
        // Watch.Missing lists the output files that don't exist yet.
        for (int round = 1; cluster.Watch.Missing.Count > 0 && round <= 20; round++)
        {
            var random = cluster.RandomFor(round);
            var victim = others[random.Next(others.Count)];
            // Plan a crash just before or after one of the victim's next few actions of any kind, such as a write or a rename.
            victim.CrashAt(kind: null, ordinal: random.Next(1, 12), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            await cluster.PassAsync(random.Between(500.Milliseconds(), 3.Seconds()));
            // Restart crashed workers only now and then (Restart ignores a worker that is up). Some stay down past the timeout, so that
            // another worker redoes their task while their unfinished files are still in the folder.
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
    /// <remarks>Usual bugs: the coordinator waits for a particular worker; it never gives a worker the same task again; it ignores the
    /// report of a task that has timed out but has not been reassigned.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task The_job_continues_after_a_crash_of_all_workers(JobCluster cluster)
    {
        var plan = JobPlan.DrawFull(cluster.RandomFor(0), Functions.PlainIndex, files: 6, reduces: 4);
        // A reduce with ten keys outlasts its timeout. Only one worker is left in the end, so no other worker takes the reduce over.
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

    /// <summary>Seven workers finish a job of 200 small tasks, although a worker crashes every second, and the first one to crash never
    /// restarts.</summary>
    /// <remarks>Usual bugs: the timeout of one task delays the others; after a crash, the maps that the worker had finished are done
    /// again.</remarks>
    [Scenario(Part = "B", Servers = 7, ChangedIn = "1.8.0")]
    public async Task A_large_job_survives_a_crash_every_second(JobCluster cluster)
    {
        var plan = JobPlan.DrawFull(cluster.RandomFor(0), Functions.WordCount, files: 180, reduces: 20, words: 5);
        cluster.Start(plan with { MapTime = _ => 300.Milliseconds(), KeyTime = _ => 100.Milliseconds() });
        var others = await CrashOneWorkerForGoodAsync(cluster);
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
        // A crash may cost only the tasks that were in progress. So allow one map for each file, and a few more for each crash.
        Rules.OneWorker.Times(plan.Inputs.Count).Plus(cluster.Watch.MapsPerCrash * crashes).Check(
            cluster.World,
            cluster.Watch.Maps.Values.Sum(),
            "maps of 180 files, while a worker crashed every second",
            "look for maps that were done again although they were finished");
    }

    // Crashes the first worker that begins a map, and returns the other workers. A restarted worker may simply get its task back, so the
    // caller leaves this worker down to force a reassignment.
    private static async Task<List<JobWorker>> CrashOneWorkerForGoodAsync(JobCluster cluster)
    {
        var lost = await cluster.FirstWorkerAsync("the first map", worker => worker.IsMapping);
        lost.Crash();
        return [.. cluster.Workers.Where(worker => worker != lost)];
    }
}
