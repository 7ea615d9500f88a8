namespace Labs.MapReduceLab.Tests;

/// <summary>A long job with which the search (the randomized test) checks that workers run in parallel again after faults.</summary>
/// <remarks>A solution can survive faults and yet leave some workers idle ever after. The search's usual jobs end too soon to show that.
/// This job has enough maps left after the <i>repair</i>, the end of all faults, to check the parallelism limits of part A again.</remarks>
internal static class BusyJob
{
    // A minute of maps, so that many are left at the repair. With too few left, CheckAsync silently skips its measurement.
    private const int MapsPerWorker = 30;
    private const int ReducesPerWorker = 2;

    // The limit of Rules.TwelveMaps is stated for twelve maps of 2 s on four workers. This number and MapTime must match it.
    private const int CheckedMapsPerWorker = 3;

    private static readonly TimeSpan MapTime = 2.Seconds();

    // Longer than the limit of Rules.NextPhase, so that the first reduce is still running when the last worker must have begun one.
    private static readonly TimeSpan ReduceTime = 5.Seconds();

    /// <summary>Returns the job for a number of workers.</summary>
    /// <remarks>Each input file holds one line with a key and a value, which <c>Functions.CollectValues</c> maps to that pair. Each reduce
    /// has exactly one key, so it takes <see cref="ReduceTime"/>. Saved test cases refer to this job by its sentence, so don't reword
    /// that.</remarks>
    public static JobInput CreateInput(int workers) => new("the job keeps all workers busy for a minute", (_, _) =>
    {
        int reduces = ReducesPerWorker * workers;
        // Try enough candidates to find one key for each partition.
        string[] keys = [.. Enumerable.Range(0, 1000).Select(i => $"key{i}").DistinctBy(key => Job.PartitionOf(key, reduces))];
        var inputs = Enumerable.Range(0, MapsPerWorker * workers).ToDictionary(i => $"part {i}.txt", i => $"{keys[i % reduces]} {i}\n");
        return new JobPlan(Functions.CollectValues, inputs, reduces) { MapTime = _ => MapTime, KeyTime = _ => ReduceTime };
    });

    /// <summary>Checks that all workers share the rest of the maps, and then the reduces. Call it right after the repair.</summary>
    public static async Task CheckAsync(JobCluster cluster, JobPlan job, bool hadFaults)
    {
        var (watch, workers, repairedAt) = (cluster.Watch, cluster.Workers, cluster.World.Now);
        // First, every worker must get back to work. That can take a while, because a worker may still be waiting for a lost reply, or
        // pausing before a retry. PassUntilAsync doesn't fail when its time is over. watch.Maps has an entry for each map that has begun.
        await cluster.PassUntilAsync(Rules.Job.Limit, () => watch.HasReduced || workers.All(IsBackAtWork));
        if (watch.Maps.Count < job.Inputs.Count && workers.FirstOrDefault(worker => !IsBackAtWork(worker)) is { } idle)
        {
            string time = TraceText.Seconds(cluster.World.Now - repairedAt);
            throw Rules.TwelveMaps.Broken($"{idle} has not gone back to work {time} after the end of all faults, although maps are left");
        }

        // Then measure the parallelism. Skip this if some worker found no map left, or if fewer than twice the maps to be measured remain,
        // which may be too few to keep all workers busy.
        int mapsDue = watch.Maps.Count + (CheckedMapsPerWorker * workers.Count);
        if (!workers.All(IsBackAtWork) || 2 * mapsDue > job.Inputs.Count + watch.Maps.Count)
            return;

        // MapsAtOnce and ReducesAtOnce are the peak numbers of busy workers, so reset them first. Each of the following waits fails the
        // trial if it exceeds the time limit of its rule.
        watch.ResetPeaks();
        await cluster.UntilAllWorkAsync(
            Rules.TwelveMaps,
            "three maps for each worker, with all workers at the same time",
            "while nothing is wrong",
            () => watch.Maps.Count >= mapsDue && watch.MapsAtOnce == workers.Count);
        await cluster.WhenAsync(Rules.JobWithFaults, "the first reduce", () => watch.HasReduced);
        await cluster.UntilAllWorkAsync(
            Rules.NextPhase, "reduces on all workers", "after the last map", () => watch.ReducesAtOnce == workers.Count);

        // LastCallEndOf is the time at which the worker last finished a call of the map or reduce function. A worker may hold two tasks
        // from before the repair, so only a call that ends more than two map times later shows that the worker gets new tasks.
        bool IsBackAtWork(JobWorker worker) => !hadFaults || watch.LastCallEndOf(worker.Node) > repairedAt + (2 * MapTime);
    }
}
