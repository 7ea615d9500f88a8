namespace Labs.MapReduceLab.Tests;

/// <summary>Checks that a task that is done is not given out again, in a form that holds under any faults.</summary>
/// <remarks>The suite can't read a solution's messages, so it counts them. A task is certainly reported if its worker has written it, has
/// got a reply to each request since, and has turned to something else. A worker that asks after that must not get the task. If workers do
/// several things at once, the counts say nothing, and only the totals of some scenarios check the rule.</remarks>
internal sealed class DoneTaskWatch(World world, SharedFolder files)
{
    // A worker may need several requests to report a task or to begin one. After this many in a row, it is waiting for a task.
    private const int IdleRequests = 4;

    private readonly Dictionary<(SimulatedNode Node, int Life), Worker> _workers = [];
    private readonly Dictionary<string, (SimulatedNode By, TimeSpan Written, TimeSpan Known)> _reported = [];
    private bool _isConcurrent;

    /// <summary>Notes the requests that a node has sent in an event, and the replies that it has got.</summary>
    public void CountCalls(SimulatedNode node)
    {
        if (!node.IsRunning)
            return;
        var worker = WorkerOn(node);
        if (node.CallsAnswered > worker.Answered)
            NoteReply(worker);
        for (; worker.Sent < node.Calls; worker.Sent++)
        {
            _isConcurrent |= worker.Running > 0 || worker.WaitsSince == world.Now;
            worker.HasMissedReply |= worker.WaitsSince is not null;
            worker.WaitsSince = world.Now;
        }

        worker.Answered = node.CallsAnswered;
    }

    /// <summary>Checks a call of the application that begins.</summary>
    public void Begin(RunningTask task)
    {
        CountCalls(task.Worker);
        var worker = WorkerOn(task.Worker);
        _isConcurrent |= worker.Running > 0 && worker.Task != task;
        worker.Running++;
        // A reduce makes a call for each key.
        if (worker.Task == task && worker.Written is null)
            return;

        if (worker.Requests.Count > 0 && worker.WaitsSince is null && !_isConcurrent)
        {
            NoteReport(worker);
            Check(task, worker);
        }

        worker.Task = task;
        worker.Written = null;
        worker.HasMissedReply = false;
    }

    /// <summary>Notes that a call of the application has ended.</summary>
    public void End(RunningTask task)
    {
        var worker = WorkerOn(task.Worker);
        worker.Running--;
        worker.FreeSince = world.Now;
        worker.Requests.Clear();
    }

    /// <summary>Notes that a worker has changed a file. Only a renamed file shows that a map was not abandoned.</summary>
    public void Changed(SimulatedNode node, bool isRenamed, bool isOutput)
    {
        var worker = WorkerOn(node);
        worker.Requests.Clear();
        if (worker.Task is { } task && (task.IsMap ? isRenamed : isOutput))
            worker.Written ??= world.Now;
    }

    private void NoteReply(Worker worker)
    {
        worker.Requests.Enqueue(worker.WaitsSince ?? worker.FreeSince);
        worker.WaitsSince = null;
        if (worker.Requests.Count < IdleRequests)
            return;
        var first = worker.Requests.Dequeue();
        // With a slow folder, these may be the heartbeats of a worker that reads or writes.
        if (files.Latency > 1.Milliseconds())
            return;
        worker.FreeSince = first;
        NoteReport(worker);
    }

    private void NoteReport(Worker worker)
    {
        if (worker is { Task: { } task, Written: { } written, HasMissedReply: false })
            _reported.TryAdd(task.Name, (task.Worker, written, world.Now));
    }

    // Throws no exception, because it would pass through the student's code.
    private void Check(RunningTask task, Worker worker)
    {
        if (!_reported.TryGetValue(task.Name, out var done) || (done.By != task.Worker && worker.FreeSince <= done.Known))
            return;
        _ = Rules.OneWorker.Fail(
            world,
            $"worker {task.Worker.Id} begins {task.Name} again, although worker {done.By.Id} finished it at {TraceText.Time(done.Written)} and has reached the coordinator since");
    }

    private Worker WorkerOn(SimulatedNode node)
    {
        if (_workers.TryGetValue((node, node.Incarnation), out var worker))
            return worker;
        worker = new Worker { Sent = node.Calls, Answered = node.CallsAnswered, FreeSince = world.Now };
        _workers.Add((node, node.Incarnation), worker);
        return worker;
    }

    /// <summary>A worker from its start to its crash.</summary>
    private sealed class Worker
    {
        public long Sent { get; set; }

        public long Answered { get; set; }

        /// <summary>The number of calls of the application that are under way.</summary>
        public int Running { get; set; }

        /// <summary>The task that it has begun last.</summary>
        public RunningTask? Task { get; set; }

        /// <summary>The time at which it wrote that task's result; null if it hasn't.</summary>
        public TimeSpan? Written { get; set; }

        /// <summary>Whether it has gone on without a reply since that task began. Its report may be lost then.</summary>
        public bool HasMissedReply { get; set; }

        /// <summary>The time of its last request; null once a reply has come.</summary>
        public TimeSpan? WaitsSince { get; set; }

        /// <summary>The earliest time at which it can have asked for its next task.</summary>
        public TimeSpan FreeSince { get; set; }

        /// <summary>The times of its last answered requests, since it has worked or changed a file.</summary>
        public Queue<TimeSpan> Requests { get; } = new();
    }
}
