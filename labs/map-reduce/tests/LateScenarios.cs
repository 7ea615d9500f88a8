namespace Labs.MapReduceLab.Tests;

/// <summary>Part C: tests workers that come back after their task has been reassigned, and messages that are lost, late or
/// duplicated.</summary>
/// <remarks>
/// <para>The coordinator reassigns a task that isn't reported within 10 s. To the coordinator, a paused worker looks like a crashed one,
/// but the worker later continues where it stopped. <c>PauseOrResume</c> toggles between paused and running. <c>Files.Latency</c> is the
/// time of each file operation, normally 1 ms. Raising it keeps files half-written long enough for another worker to run into them.</para>
/// <para><c>DrawFull</c> generates a job whose maps take 1 to 3 s, and whose reduces all have keys. <see cref="JobCluster"/> compares each
/// call of the map and reduce functions, and each output file, with a sequential run, so the scenarios need no checks of their own.
/// <c>Watch.Running</c> lists the calls under way, and <c>Watch.Missing</c> the output files that don't exist yet.</para>
/// <para><c>PassAsync</c> just lets time pass. The other waits fail the trial after the time limit of their rule, by default
/// <c>Rules.Job</c>. <c>FinishAsync</c> waits for the coordinator's <c>IsDone</c>, and repairs no faults. <c>Announce</c> only names the
/// current phase for a failure's report. <c>RandomFor(n)</c> is the seed's random stream number n.</para>
/// </remarks>
public sealed class LateScenarios
{
    /// <summary>A worker that resumes a map after another worker has finished it does no harm, even though it writes the map's files again,
    /// stalls in the middle of a write, and reports an old task.</summary>
    /// <remarks>Usual bugs: a map writes its files under their final names, so a reduce reads half a file; the coordinator counts reports
    /// instead of tasks.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.5.0")]
    public async Task A_worker_that_resumes_late_does_no_harm(JobCluster cluster)
    {
        cluster.Start(JobPlan.DrawFull(cluster.RandomFor(0), Functions.PlainIndex, files: 4, reduces: 8));
        // Pause a worker during its map, until another worker has redone that map and the reduces have begun.
        var late = await cluster.FirstWorkerAsync("the first map", worker => worker.IsMapping);
        late.PauseOrResume();
        await cluster.WhenAsync("the first reduce", () => cluster.Watch.HasReduced);

        // Resume the worker, and pause it again while it is probably writing: it typically has a file for each reduce, and each operation
        // now takes a second. Keep it paused while the reduces read those files, and finally let it finish.
        cluster.Files.Latency = 1.Seconds();
        var random = cluster.RandomFor(1);
        late.PauseOrResume();
        await cluster.PassAsync(random.Between(1.Seconds(), 5.Seconds()));
        late.PauseOrResume();
        await cluster.PassAsync(random.Between(5.Seconds(), 10.Seconds()));
        late.PauseOrResume();
        await cluster.FinishAsync(Rules.JobWithFaults);
    }

    /// <summary>Two workers that do the same map or the same reduce at the same time don't damage each other's files.</summary>
    /// <remarks>Usual bug: both workers write a temporary file with the same name, and one renames it while the other is still
    /// writing.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.5.0")]
    public async Task Two_workers_can_do_the_same_task_at_the_same_time(JobCluster cluster)
    {
        // First, two workers run the same map. With one map for each worker, the other two are idle when the paused worker's map times out.
        var plan = JobPlan.DrawFull(cluster.RandomFor(0), Functions.WordCount, files: 3, reduces: 5);
        cluster.Start(plan with { MapTime = _ => 2.Seconds() });
        var slow = await cluster.FirstWorkerAsync("the first map", worker => worker.IsMapping);
        string map = cluster.Watch.Running.First(task => task.Worker == slow.Node).Name;
        cluster.World.Announce("a worker is paused during a map, and resumes while another does that map in a slow folder");
        slow.PauseOrResume();
        await cluster.WhenAsync(
            Rules.NextWorker, "another worker to begin the map", () => cluster.Watch.Running.Count(task => task.Name == map) >= 2);
        cluster.Files.Latency = 500.Milliseconds();
        // Resume the paused worker at about the time when the second worker finishes its map. The paused worker's own map time has long
        // passed, so both write their files at the same time.
        await cluster.PassAsync(cluster.RandomFor(1).Between(1500.Milliseconds(), 2500.Milliseconds()));
        slow.PauseOrResume();

        // Then two workers run the same reduce. A reduce is much shorter than a map, so the paused worker resumes sooner.
        await cluster.WhenAsync("the first reduce", () => cluster.Watch.HasReduced);
        cluster.World.Announce("");
        cluster.Files.Latency = 1.Milliseconds();
        slow = await cluster.FirstWorkerAsync("a reduce", worker => worker.IsReducing);
        string reduce = cluster.Watch.Running.First(task => task.Worker == slow.Node && !task.IsMap).Name;
        cluster.World.Announce("a worker is paused during a reduce, and resumes while another does that reduce in a slow folder");
        slow.PauseOrResume();
        await cluster.WhenAsync(
            Rules.NextWorker, "another worker to begin the reduce", () => cluster.Watch.Running.Count(task => task.Name == reduce) >= 2);
        cluster.Files.Latency = 500.Milliseconds();
        await cluster.PassAsync(cluster.RandomFor(2).Between(TimeSpan.Zero, 800.Milliseconds()));
        slow.PauseOrResume();
        await cluster.FinishAsync(Rules.JobWithFaults);
    }

    /// <summary>A report that arrives twice, or seconds later in the next phase, counts only once.</summary>
    /// <remarks>Usual bug: a late report of a map marks the reduce with the same number as done.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public async Task A_duplicated_or_late_report_counts_once(JobCluster cluster)
    {
        cluster.Profile = Networks.TwiceAndLate;
        cluster.Start(JobPlan.DrawFull(cluster.RandomFor(0), Functions.WordCount, files: 6, reduces: 6));
        // Make sure that one report arrives after its call has timed out: delay one worker's requests by more than a call's default timeout
        // of 10 s. A map takes at most 3 s, so the report is sent before Heal resets the delay. Messages under way stay delayed.
        var late = await cluster.FirstWorkerAsync("the first map", worker => worker.IsMapping);
        cluster.Network.SetLatency(late.Node, cluster.Coordinator, 11.Seconds(), 16.Seconds());
        await cluster.PassAsync(3500.Milliseconds());
        cluster.Network.Heal();
        await cluster.FinishAsync(Rules.JobWithFaults);
    }

    /// <summary>The output is right although one message in ten is lost in each direction.</summary>
    /// <remarks>Usual bug: a worker takes a missing reply for the end of the job.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.5.0")]
    public async Task The_index_is_right_on_an_unreliable_network(JobCluster cluster)
    {
        cluster.Profile = cluster.Unreliable;
        cluster.Start(JobPlan.DrawFull(cluster.RandomFor(0), Functions.PlainIndex, files: 8, reduces: 5));
        await cluster.FinishAsync(Rules.JobWithFaults);
    }

    /// <summary>The job ends although the coordinator keeps giving tasks to a worker whose requests arrive, but which gets no
    /// replies.</summary>
    /// <remarks>Usual bug: each request of this worker extends the timeout of its task by another ten seconds.</remarks>
    [Scenario(Part = "C", Servers = 4, ChangedIn = "1.5.0")]
    public async Task A_worker_that_gets_no_replies_does_not_delay_the_job(JobCluster cluster)
    {
        cluster.Start(JobPlan.DrawFull(cluster.RandomFor(0), Functions.WordCount, files: 8, reduces: 5));
        // Draw picks a random worker. It gets no replies until the other workers have written the whole output.
        cluster.Draw(cluster.RandomFor(1)).CutAnswers();
        await cluster.WhenAsync(Rules.JobWithFaults, "the whole output", () => cluster.Watch.Missing.Count == 0);
        cluster.EndFaults();
        await cluster.FinishAsync(Rules.Job);
    }

    /// <summary>A worker that can't reach the coordinator for some seconds or minutes doesn't end, and works again later.</summary>
    /// <remarks>Usual bugs: a worker takes a missing reply for the end of the job; it ends after some time without a reply, or pauses
    /// longer and longer.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.5.0")]
    public async Task A_worker_that_is_cut_off_comes_back(JobCluster cluster)
    {
        cluster.Start(JobPlan.DrawFull(cluster.RandomFor(0), Functions.PlainIndex, files: 6, reduces: 4));
        // No map takes less than a second, so the cut begins during the first maps.
        await cluster.PassAsync(500.Milliseconds());
        cluster.World.Announce("for two minutes, no worker can reach the coordinator");
        foreach (var worker in cluster.Workers)
        {
            worker.CutRequests();
            worker.CutAnswers();
        }

        await cluster.PassAsync(120.Seconds());
        cluster.Network.Heal();

        cluster.World.Announce("after two minutes without the coordinator, single workers are cut off for seconds, three times");
        for (int round = 1; round <= 3; round++)
        {
            var random = cluster.RandomFor(round);
            var victim = cluster.Draw(random);
            victim.CutRequests();
            victim.CutAnswers();
            await cluster.PassAsync(random.Between(1.Seconds(), 4.Seconds()));
            cluster.Network.Heal();
        }

        cluster.World.Announce("all links work again after cuts of minutes and of seconds, and the job must finish");
        await cluster.FinishAsync(Rules.Job);
    }

    /// <summary>The job ends with the right output after a random mix of all faults.</summary>
    [Scenario(Part = "C", Servers = 5, ChangedIn = "1.5.0")]
    public async Task The_job_survives_a_storm(JobCluster cluster)
    {
        cluster.Start(JobPlan.DrawFull(cluster.RandomFor(0), Functions.PlainIndex, files: 20, reduces: 8));
        var faults = cluster.Faults();
        // Each round injects one random fault or repair, and then lets up to 1.5 s pass.
        for (int round = 1; round <= 60 && cluster.Watch.Missing.Count > 0; round++)
            await faults.InjectAsync(cluster.RandomFor(round));
        cluster.EndFaults();
        await cluster.FinishAsync(Rules.JobWithFaults);
    }
}
