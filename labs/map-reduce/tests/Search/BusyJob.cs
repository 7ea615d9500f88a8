namespace Labs.MapReduceLab.Tests;

/// <summary>A job that keeps all workers busy for long after the repair, so that the limits of part A can be checked again.</summary>
internal static class BusyJob
{
    private const int MapsPerWorker = 30;
    private const int ReducesPerWorker = 2;

    // Four workers must do twelve maps within the rule's limit.
    private const int CheckedMapsPerWorker = 3;

    private static readonly TimeSpan MapTime = 2.Seconds();

    // Longer than the time in which all workers must have begun to reduce.
    private static readonly TimeSpan ReduceTime = 5.Seconds();

    /// <summary>Returns the input for a number of workers. Each reduce has one key.</summary>
    public static JobInput Input(int workers) => new("the job keeps all workers busy for a minute", (_, _) =>
    {
        int reduces = ReducesPerWorker * workers;
        string[] keys = [.. Enumerable.Range(0, 1000).Select(i => $"key{i}").DistinctBy(key => Job.PartitionOf(key, reduces))];
        var inputs = Enumerable.Range(0, MapsPerWorker * workers).ToDictionary(i => $"part {i}.txt", i => $"{keys[i % reduces]} {i}\n");
        return new JobPlan(Functions.Collect, inputs, reduces) { MapTime = _ => MapTime, KeyTime = _ => ReduceTime };
    });

    /// <summary>Checks that all workers share the rest of the maps, and then the reduces. Call it right after the repair.</summary>
    public static async Task CheckAsync(JobCluster cluster, JobPlan job, bool hadFaults)
    {
        var (watch, workers, repaired) = (cluster.Watch, cluster.Workers, cluster.World.Now);
        // A worker may still wait for a lost reply, or pause after one. And it may take two tasks at a time.
        await cluster.PassUntilAsync(Rules.Job.Limit, () => watch.HasReduced || workers.All(IsBack));
        if (watch.Maps.Count < job.Inputs.Count && workers.FirstOrDefault(worker => !IsBack(worker)) is { } idle)
        {
            string time = TraceText.Seconds(cluster.World.Now - repaired);
            throw Rules.TwelveMaps.Broken($"{idle} has not gone back to work {time} after the end of all faults, although maps are left");
        }

        // A worker may have found no map left, or the rest may be too few to keep all workers busy.
        int due = watch.Maps.Count + (CheckedMapsPerWorker * workers.Count);
        if (!workers.All(IsBack) || 2 * due > job.Inputs.Count + watch.Maps.Count)
            return;

        watch.ForgetPeaks();
        await cluster.UntilAllWorkAsync(
            Rules.TwelveMaps,
            "three maps for each worker, with all workers at the same time",
            "while nothing is wrong",
            () => watch.Maps.Count >= due && watch.MapsAtOnce == workers.Count);
        await cluster.WhenAsync(Rules.JobWithFaults, "the first reduce", () => watch.HasReduced);
        await cluster.UntilAllWorkAsync(
            Rules.NextPhase, "reduces on all workers", "after the last map", () => watch.ReducesAtOnce == workers.Count);

        bool IsBack(JobWorker worker) => !hadFaults || watch.LastWorkOf(worker.Node) > repaired + (2 * MapTime);
    }
}
