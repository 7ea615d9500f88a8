namespace Labs.MapReduceLab.Tests;

/// <summary>The application on a worker. It takes virtual time, and reports its calls.</summary>
internal sealed class TimedApplication(INode node, SimulatedNode worker, JobPlan plan, JobWatch watch) : IApplication
{
    private readonly int _life = worker.Incarnation;

    public async Task<IReadOnlyList<Pair>> MapAsync(string file, string text)
    {
        if (!watch.IsRightMap(worker, file, text))
            return [];
        await RunAsync(new RunningTask(worker, _life, $"map {file}"), plan.MapTime(file));
        return plan.Functions.Map(file, text);
    }

    public async Task<string> ReduceAsync(string key, IReadOnlyList<string> values)
    {
        // The caller may reuse its list.
        string[] given = [.. values];
        if (!watch.IsRightReduce(worker, key, given))
            return "";
        await RunAsync(new RunningTask(worker, _life, $"reduce {Job.PartitionOf(key, plan.Reduces)}"), plan.KeyTime(key));
        return plan.Functions.Reduce(key, given);
    }

    private async Task RunAsync(RunningTask task, TimeSpan time)
    {
        watch.Begin(task);
        await node.Delay(time);
        watch.End(task);
    }
}
