using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Notices when the tasks of a node succeed, and finds the line that has completed each: its <i>completer</i>.</summary>
/// <remarks>A continuation on a task could change the order of a run, so this class polls. Woven code surrounds each line that completes a
/// task: <see cref="BeginCompletion"/>, then <c>reply.SetResult(value)</c> or the end of an async method, then <see cref="EndCompletion"/>.
/// Both methods poll. A task that was open at the first poll, and has ended at the second, was completed by that line.</remarks>
internal sealed class TaskWatch(Kernel kernel)
{
    // A stuck server can collect any number of open tasks, and each poll takes time for all of them.
    private const int OpenMax = 1000;

    // For each node, the tasks that had not ended at the last poll, oldest first.
    private readonly Dictionary<Incarnation, List<OpenTask>> _open = [];
    private readonly ConditionalWeakTable<Task, Origin> _completers = [];

    // The line between BeginCompletion and EndCompletion.
    private Origin? _completing;
    private bool _hasResumedInTurn;

    /// <summary>The last line of this turn that has completed a task; null if none is known.</summary>
    public Origin? LastCompleter { get; private set; }

    public void BeginTurn()
    {
        _completing = null;
        _hasResumedInTurn = false;
        LastCompleter = null;
    }

    /// <summary>Watches an open task.</summary>
    /// <param name="onSuccess">Runs at the poll that finds the task successful. It gets the completer, or null if that is unknown.</param>
    public void Watch(Incarnation node, Task task, Action<Origin?> onSuccess)
    {
        _open.TryAdd(node, []);
        var tasks = _open[node];
        if (tasks.Count == OpenMax)
            tasks.RemoveAt(0);
        tasks.Add(new OpenTask(task, onSuccess));
    }

    public bool IsLastWatched(Incarnation node, Task task) => _open.GetValueOrDefault(node) is [.., var last] && last.Task == task;

    /// <summary>Watches a task for <see cref="CompleterOf"/>, unless it has already ended.</summary>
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

    /// <summary>Records that code continues after an await, perhaps because the suite has completed a watched task.</summary>
    public void Resume()
    {
        // This polls only once in a turn, because an endless loop may await a completed task millions of times.
        if (!_hasResumedInTurn)
            Poll();
        _hasResumedInTurn = true;
    }

    /// <summary>Stops watching the running node's tasks that have ended, and reports those that have succeeded.</summary>
    public void Poll()
    {
        if (kernel.IsOver || kernel.ActingNode is not { } node || !_open.TryGetValue(node, out var tasks))
            return;
        foreach (var ended in tasks.FindAll(open => open.Task.IsCompleted))
        {
            tasks.Remove(ended);
            if (ended.Task.IsCompletedSuccessfully)
                ended.OnSuccess(_completing);
        }
    }

    private sealed record OpenTask(Task Task, Action<Origin?> OnSuccess);
}
