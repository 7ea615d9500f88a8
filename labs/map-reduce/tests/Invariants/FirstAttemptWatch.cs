namespace Labs.MapReduceLab.Tests;

/// <summary>Checks that no task goes to a second worker in the first seconds of a job, when no task can have timed out yet.</summary>
/// <remarks>This holds under any faults. Without this check, a solution in which every worker does the whole job would pass most scenarios
/// with faults. Create the watch when the job starts.</remarks>
internal sealed class FirstAttemptWatch(World world)
{
    // Stop a second before the timeout. A separate scenario checks that the timeout is exact.
    private readonly TimeSpan _checkUntil = world.Now + Pace.TaskTimeout - 1.Seconds();
    private readonly Dictionary<string, RunningTask> _firstAttempts = [];

    /// <summary>Checks a call of the map or reduce function as it begins, excusing a second worker if the first has crashed.</summary>
    /// <remarks><c>Fail</c> ends the run by itself. The exception that it returns is discarded, because it would pass through the student's
    /// code.</remarks>
    public void Begin(RunningTask task)
    {
        if (world.Now >= _checkUntil)
            return;
        _firstAttempts.TryAdd(task.Name, task);
        var first = _firstAttempts[task.Name];
        if (first.Worker != task.Worker && first.IsAlive)
        {
            _ = Rules.OneWorker.Fail(
                world, $"worker {task.Worker.Id} begins {task.Name}, although worker {first.Worker.Id} got it less than ten seconds ago");
        }
    }
}
