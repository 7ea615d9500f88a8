namespace Labs.MapReduceLab.Tests;

/// <summary>A call of the application that is under way.</summary>
/// <param name="Worker">The worker that made the call.</param>
/// <param name="Life">The worker's incarnation.</param>
/// <param name="Name">The task, such as <c>reduce 3</c>.</param>
internal sealed record RunningTask(SimulatedNode Worker, int Life, string Name)
{
    /// <summary>Whether the worker is still in the same incarnation.</summary>
    public bool IsAlive => Worker.IsRunning && Worker.Incarnation == Life;

    /// <summary>Whether the task is a map, and not a reduce.</summary>
    public bool IsMap => Name.StartsWith("map", StringComparison.Ordinal);
}
