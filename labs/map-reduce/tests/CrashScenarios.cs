namespace Labs.MapReduceLab.Tests;

/// <summary>Part B: tests that the coordinator reassigns a task once its ten-second timeout has run out, and no earlier, when workers crash
/// or are slow.</summary>
/// <remarks>
/// <para>A job has a map task for each input file, and then a reduce task for each partition of the keys. Workers ask the coordinator for a
/// task, write its result to a shared folder, and report it as done. An <i>attempt</i> is one run of a task on a worker.</para>
/// <para>A <see cref="JobPlan"/> describes the job: <c>DrawFull</c> generates random input in which no partition is empty, <c>MapTime</c>
/// is how long the map of a file takes (1 to 3 s by default), and <c>KeyTime</c> is how long the reduce function takes for one key. There
/// are three workers unless <c>Servers</c> says otherwise. <c>RandomFor(n)</c> gives an independent random sequence for each n.</para>
/// <para><see cref="JobCluster"/> compares each call of the map and reduce functions, and each output file, with a sequential run of the
/// same job. <c>cluster.Watch</c> records those calls. <c>WhenAsync</c> and <c>FirstWorkerAsync</c> wait for a condition, and
/// <c>FinishAsync</c> for the end of the job; all three fail the trial on a timeout. <c>Announce</c> only names the current phase for
/// failure reports.</para>
/// <para>If you change what a scenario does, set its <c>ChangedIn</c> to the coming release, because old seeds may give other runs.</para>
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
        // Both lost maps time out after ten seconds, and the surviving worker must then run them back to back. NextWorker's limit is for
        // one lost task, so extend it to Limits.TwoCrashes. That is too short for a coordinator that waits out two timeouts in a row.
        await cluster.WhenAsync(
            Rules.NextWorker.Plus(Limits.TwoCrashes - Limits.NextWorker), "the first reduce", () => cluster.Watch.HasReduced);
        cluster.World.Announce("the two workers that crashed during maps restart; then a worker crashes for good during a reduce");
        foreach (var worker in crashed)
            worker.Restart();
        (await cluster.FirstWorkerAsync("a reduce", worker => worker.IsReducing)).Crash();
        await cluster.FinishAsync(Rules.Job);
        cluster.World.Announce("");
        // Allow at most two attempts at each map. The two workers restarted only after their maps had been redone, so a third is needless.
        cluster.CheckMaps(2, "only its first worker had crashed");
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
            // A reduce has up to 13 keys, so it stays below the timeout.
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
        cluster.CheckMaps(1, "it takes less than ten seconds");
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
        // The task must outlast the 12.5 s within which Rules.NextWorker demands a reassignment. With a restart, the task still ends before
        // a second timeout at 20 s, so both bounds below come to exactly three attempts.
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
        int starts = isMap ? cluster.Watch.Maps.GetValueOrDefault(file) : cluster.Watch.Reduces.GetValueOrDefault(key);
        if (starts == 0)
            throw JobCluster.NeverCalled(isMap ? $"the map function for '{file}'" : $"the reduce function for \"{key}\"");
        int startsMin = isRestarted ? 3 : 2;
        if (starts < startsMin)
        {
            string seen = $"{slowTask} takes longer than ten seconds, but had only {starts} of the {startsMin} attempts that were due";
            // A failed trial is rerun with faults left out, to simplify it. The count relies on the restart, so the flag makes a rerun
            // without that fault inconclusive instead of failed.
            throw new FailureException(FailureKind.Liveness, Rules.NextWorker.Describe(seen)) { DependsOnEarlierFaults = true };
        }

        // Upper bound: the first worker's attempts, plus one for each timeout that runs out before the task is reported. The extra second
        // allows for writing the result and reporting it. OneWorker allows one attempt, so Times(n) allows n. JobCluster.Search builds a
        // hint for the message.
        long startsMax = (isRestarted ? 2 : 1) + ((timeUntilRestart + taskTime + 1.Seconds()).Ticks / Pace.TaskTimeout.Ticks);
        Rules.OneWorker.Times(startsMax).Check(
            cluster.World, starts, "attempts at a task that takes longer than ten seconds", JobCluster.Search(slowTask));
        // The extra attempts at a slow map are reported after the reduces are done. Those reports must not start the reduces again, so
        // check that each key was reduced only once.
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
        var others = await CrashOneWorkerForGoodAsync(cluster);
        // Watch.Missing lists the output files that don't exist yet.
        for (int round = 1; cluster.Watch.Missing.Count > 0 && round <= 20; round++)
        {
            var random = cluster.RandomFor(round);
            var victim = others[random.Next(others.Count)];
            // Plan a crash just before or after one of the victim's next few writes, renames or other effects; null stands for any kind.
            victim.CrashAt(null, random.Next(1, 12), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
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
