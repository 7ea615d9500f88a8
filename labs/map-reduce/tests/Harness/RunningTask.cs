namespace Labs.MapReduceLab.Tests;

/// <summary>A call of the map or reduce function that is in progress, which is how the tests see that a worker is running a task.</summary>
/// <remarks>The checks rely on value equality: a reduce task makes one call for each key, and all those calls have equal records.</remarks>
/// <param name="Worker">The worker that made the call.</param>
/// <param name="Life">The worker's incarnation number at the time of the call, which changes with each restart.</param>
/// <param name="Name">The task, such as <c>map chapter 1.txt</c> or <c>reduce 3</c>.</param>
internal sealed record RunningTask(SimulatedNode Worker, int Life, string Name)
{
    /// <summary>Whether the worker has not crashed since it made the call.</summary>
    public bool IsAlive => Worker.IsRunning && Worker.Incarnation == Life;

    /// <summary>Whether the task is a map, and not a reduce.</summary>
    public bool IsMap => Name.StartsWith("map", StringComparison.Ordinal);
}
