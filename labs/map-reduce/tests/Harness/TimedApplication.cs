namespace Labs.MapReduceLab.Tests;

/// <summary>The map and reduce functions that the tests give to a student's worker.</summary>
/// <remarks>
/// <para>Each call takes the virtual time that the plan prescribes, and is reported to the watch, which learns of tasks only in this way.
/// <c>CheckAndCountMap</c> and <c>CheckAndCountReduce</c> count the call, so call them exactly once. If the arguments are wrong, they fail
/// the run instead. The call then returns a dummy result, because an exception would pass through the student's code.</para>
/// <para>Each start of a worker gets a new instance. <c>node</c> and <c>worker</c> are the same machine, as the student's code and as the
/// tests see it.</para>
/// </remarks>
internal sealed class TimedApplication(INode node, SimulatedNode worker, JobPlan plan, JobWatch watch) : IApplication
{
    // A restart raises the worker's incarnation. Keeping the old value lets the watch recognize calls from a worker that has crashed.
    private readonly int _incarnation = worker.Incarnation;

    public async Task<IReadOnlyList<Pair>> MapAsync(string file, string text)
    {
        if (!watch.CheckAndCountMap(worker, file, text))
            return [];
        await RunAsync(new RunningTask(worker, _incarnation, $"map {file}"), plan.MapTime(file));
        return plan.Functions.Map(file, text);
    }

    public async Task<string> ReduceAsync(string key, IReadOnlyList<string> values)
    {
        // Copy the values, because the caller may reuse its list while this call waits.
        string[] valuesCopy = [.. values];
        if (!watch.CheckAndCountReduce(worker, key, valuesCopy))
            return "";
        await RunAsync(new RunningTask(worker, _incarnation, $"reduce {Job.PartitionOf(key, plan.Reduces)}"), plan.KeyTime(key));
        return plan.Functions.Reduce(key, valuesCopy);
    }

    private async Task RunAsync(RunningTask task, TimeSpan time)
    {
        watch.Begin(task);
        await node.Delay(time);
        watch.End(task);
    }
}
