namespace Labs.MapReduceLab.Tests;

/// <summary>Checks that a task that is done is not given out again, in a form that holds under any faults.</summary>
/// <remarks>
/// <para>The suite can't read a solution's messages, so it counts them. A task is certainly reported if its worker has written it, has got
/// a reply to each request since, and has turned to something else. A worker that asks after that must not get the task.</para>
/// <para>For example, worker 1 renames the files of map 0 at 1.0 s, sends a request, gets a reply, and begins map 1 at 1.1 s. So the
/// coordinator has known since 1.1 s at the latest that map 0 is done. Worker 2 is busy until 1.2 s, asks, and begins map 0. It can't have
/// asked before 1.2 s, so that breaks the rule.</para>
/// <para>Once any worker does several things at once, the counts say nothing. This check then stays off for the rest of the trial, and only
/// the totals of some scenarios check the rule.</para>
/// </remarks>
internal sealed class DoneTaskWatch(World world, SharedFolder files)
{
    // A worker may need several requests to report a task or to begin one. After this many in a row, it is waiting for a task.
    private const int IdleRequests = 4;

    private readonly Dictionary<(SimulatedNode Node, int Life), Worker> _workers = [];

    // For each task that is certainly reported: its worker, when that wrote it, and the latest time at which the report can have arrived.
    private readonly Dictionary<string, (SimulatedNode By, TimeSpan WrittenAt, TimeSpan KnownBy)> _reported = [];
    private bool _hasSeenConcurrency;

    /// <summary>Notes the requests that a node has sent in an event, and the replies that it has got.</summary>
    public void CountCalls(SimulatedNode node)
    {
        if (!node.IsRunning)
            return;
        var worker = WorkerOn(node);
        if (node.CallsAnswered > worker.CallsAnswered)
            NoteReply(worker);
        for (; worker.CallsSent < node.Calls; worker.CallsSent++)
        {
            // The worker sends a request during a call of the application, or two requests at one instant.
            _hasSeenConcurrency |= worker.RunningCalls > 0 || worker.WaitsSince == world.Now;
            worker.HasMissedReply |= worker.WaitsSince is not null;
            worker.WaitsSince = world.Now;
        }

        worker.CallsAnswered = node.CallsAnswered;
    }

    /// <summary>Checks a call of the application that begins.</summary>
    public void Begin(RunningTask task)
    {
        CountCalls(task.Worker);
        var worker = WorkerOn(task.Worker);
        _hasSeenConcurrency |= worker.RunningCalls > 0 && worker.Task != task;
        worker.RunningCalls++;
        // A reduce makes a call for each key.
        if (worker.Task == task && worker.WrittenAt is null)
            return;

        // The worker has got a reply since its last work, and waits for no other. So it has asked for this task since. It has also
        // reported that work, unless it has missed a reply.
        if (worker.AnsweredRequests.Count > 0 && worker.WaitsSince is null && !_hasSeenConcurrency)
        {
            NoteReport(worker);
            Check(task, worker);
        }

        worker.Task = task;
        worker.WrittenAt = null;
        worker.HasMissedReply = false;
    }

    /// <summary>Notes that a call of the application has ended.</summary>
    public void End(RunningTask task)
    {
        var worker = WorkerOn(task.Worker);
        worker.RunningCalls--;
        worker.EarliestRequestForTask = world.Now;
        worker.AnsweredRequests.Clear();
    }

    /// <summary>Notes that a worker has changed a file. Only a renamed file shows that a map was not abandoned.</summary>
    public void Changed(SimulatedNode node, bool isRenamed, bool isOutput)
    {
        var worker = WorkerOn(node);
        worker.AnsweredRequests.Clear();
        if (worker.Task is { } task && (task.IsMap ? isRenamed : isOutput))
            worker.WrittenAt ??= world.Now;
    }

    // A worker that only polls has reported its last task, too, unless it has missed a reply. It can't have asked for its next task before
    // the last few requests.
    private void NoteReply(Worker worker)
    {
        worker.AnsweredRequests.Enqueue(worker.WaitsSince ?? worker.EarliestRequestForTask);
        worker.WaitsSince = null;
        if (worker.AnsweredRequests.Count < IdleRequests)
            return;
        var first = worker.AnsweredRequests.Dequeue();
        // With a slow folder, these may be the heartbeats of a worker that reads or writes.
        if (files.Latency > 1.Milliseconds())
            return;
        worker.EarliestRequestForTask = first;
        NoteReport(worker);
    }

    private void NoteReport(Worker worker)
    {
        if (worker is { Task: { } task, WrittenAt: { } written, HasMissedReply: false })
            _reported.TryAdd(task.Name, (task.Worker, written, world.Now));
    }

    // Throws no exception, because it would pass through the student's code.
    private void Check(RunningTask task, Worker worker)
    {
        // Another worker may have asked, and got the task, before the coordinator had the report.
        if (!_reported.TryGetValue(task.Name, out var done) || (done.By != task.Worker && worker.EarliestRequestForTask <= done.KnownBy))
            return;
        _ = Rules.OneWorker.Fail(
            world,
            $"worker {task.Worker.Id} begins {task.Name} again, although worker {done.By.Id} finished it at {TraceText.Time(done.WrittenAt)} and has reached the coordinator since");
    }

    private Worker WorkerOn(SimulatedNode node)
    {
        if (_workers.TryGetValue((node, node.Incarnation), out var worker))
            return worker;
        worker = new Worker { CallsSent = node.Calls, CallsAnswered = node.CallsAnswered, EarliestRequestForTask = world.Now };
        _workers.Add((node, node.Incarnation), worker);
        return worker;
    }

    /// <summary>A worker from its start to its crash.</summary>
    private sealed class Worker
    {
        public long CallsSent { get; set; }

        public long CallsAnswered { get; set; }

        /// <summary>The number of calls of the application that are under way.</summary>
        public int RunningCalls { get; set; }

        /// <summary>The task that it has begun last.</summary>
        public RunningTask? Task { get; set; }

        /// <summary>The time at which it wrote that task's result; null if it hasn't.</summary>
        public TimeSpan? WrittenAt { get; set; }

        /// <summary>Whether it has gone on without a reply since that task began. Its report may be lost then.</summary>
        public bool HasMissedReply { get; set; }

        /// <summary>The time of its last request; null once a reply has come.</summary>
        public TimeSpan? WaitsSince { get; set; }

        /// <summary>The earliest time at which it can have asked for its next task.</summary>
        public TimeSpan EarliestRequestForTask { get; set; }

        /// <summary>The times of its last answered requests, since it has worked or changed a file.</summary>
        public Queue<TimeSpan> AnsweredRequests { get; } = new();
    }
}
