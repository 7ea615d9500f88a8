using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Notices when a node's tasks succeed, and finds the source line that completed each task (its <i>completer</i>), so that a
/// report can say where a result came from.</summary>
/// <remarks>
/// <para>Only a traced run watches tasks, and it must behave exactly like the untraced run. Adding a continuation to a task could change
/// the order of execution, so this class polls instead.</para>
/// <para>Instrumentation brackets each line that completes a task, such as <c>reply.SetResult(value)</c> or the end of an async method,
/// with <see cref="BeginCompletion"/> and <see cref="EndCompletion"/>. Both methods poll. A task that is unfinished at the first poll and
/// finished at the second was completed by that line.</para>
/// </remarks>
internal sealed class TaskTracker(Kernel kernel)
{
    // A stuck server can pile up any number of unfinished tasks, and each poll scans them all. Beyond this limit, the oldest task is no
    // longer watched, so its callback never runs.
    private const int WatchedPerNodeMax = 1000;

    // For each lifetime of a node, the watched tasks that were unfinished at the last poll, oldest first.
    private readonly Dictionary<Incarnation, List<WatchedTask>> _watched = [];
    private readonly ConditionalWeakTable<Task, Origin> _completers = [];

    // The line that is running between BeginCompletion and EndCompletion; null outside of them, or if the line is unknown.
    private Origin? _completing;
    private bool _hasPolledOnResume;

    /// <summary>The last line that completed a task in the current turn of the event loop; null if none is known.</summary>
    public Origin? LastCompleter { get; private set; }

    public void BeginTurn()
    {
        _completing = null;
        _hasPolledOnResume = false;
        LastCompleter = null;
    }

    /// <summary>Starts watching an unfinished task.</summary>
    /// <param name="onSuccess">Runs at the poll that finds that the task has succeeded, with the completer, or null if that is unknown. It
    /// never runs for a task that fails or is canceled.</param>
    public void Watch(Incarnation node, Task task, Action<Origin?> onSuccess)
    {
        _watched.TryAdd(node, []);
        var tasks = _watched[node];
        if (tasks.Count == WatchedPerNodeMax)
            tasks.RemoveAt(0);
        tasks.Add(new WatchedTask(task, onSuccess));
    }

    public bool IsLastWatched(Incarnation node, Task task) => _watched.GetValueOrDefault(node) is [.., var last] && last.Task == task;

    /// <summary>Watches a task, unless it has already finished, so that <see cref="CompleterOf"/> can later return its completer.</summary>
    public void TrackCompleter(Incarnation node, Task? task)
    {
        if (task is not { IsCompleted: false })
            return;
        Watch(node, task, completer =>
        {
            if (completer is not null)
                _completers.AddOrUpdate(task, completer);
        });
    }

    public Origin? CompleterOf(Task? task) => task is not null && _completers.TryGetValue(task, out var completer) ? completer : null;

    /// <summary>Records that a line is about to complete a task. Polling first keeps earlier completions from being credited to
    /// it.</summary>
    public void BeginCompletion(Origin? line)
    {
        Poll();
        _completing = line;
    }

    public void EndCompletion()
    {
        Poll();
        LastCompleter = _completing;
        _completing = null;
    }

    /// <summary>Polls when code continues after an await, because the uninstrumented tests may have completed a task.</summary>
    public void Resume()
    {
        // Poll only once per turn, because an endless loop may await a completed task millions of times.
        if (!_hasPolledOnResume)
            Poll();
        _hasPolledOnResume = true;
    }

    /// <summary>Stops watching the running node's finished tasks, and runs the callbacks of those that have succeeded.</summary>
    public void Poll()
    {
        // ActingNode is the live node whose code is running. It is null while the suite only inspects that node's state.
        if (kernel.IsOver || kernel.ActingNode is not { } node || !_watched.TryGetValue(node, out var tasks))
            return;
        foreach (var finished in tasks.FindAll(watched => watched.Task.IsCompleted))
        {
            tasks.Remove(finished);
            if (finished.Task.IsCompletedSuccessfully)
                finished.OnSuccess(_completing);
        }
    }

    private sealed record WatchedTask(Task Task, Action<Origin?> OnSuccess);
}
