namespace Labs.MapReduceLab.Tests;

/// <summary>Checks that the coordinator never gives out a task that it knows to be done, whatever the faults.</summary>
/// <remarks>
/// <para>A worker asks the coordinator for a task, calls the application (the map or reduce function), writes the result, and reports the
/// task. The tests can't read a solution's messages, so this class infers what the coordinator knows by counting requests and
/// replies.</para>
/// <para>A task has certainly been reported if its worker has written the result, has got a reply to every request since beginning the
/// task, and has moved on to another task or to polling. A worker that asks after that must not get the task. When in doubt, the check
/// stays silent, because it must never fail a correct solution.</para>
/// <para>For example, worker 1 renames the files of map 0 at 1.0 s, sends a request, gets a reply, and begins map 1 at 1.1 s. So the
/// coordinator has known since 1.1 s at the latest that map 0 is done. Worker 2 is busy until 1.2 s, asks, and begins map 0. It can't have
/// asked before 1.2 s, so that breaks the rule.</para>
/// <para>The inference assumes that a worker does one thing at a time. Once any worker is seen to overlap its tasks or requests, this check
/// stays off for the rest of the trial. Only the checks that count attempts then enforce the rule.</para>
/// </remarks>
internal sealed class DoneTaskWatch(World world, SharedFolder files)
{
    // A worker may need several requests to report a task or to get one. After this many answered requests with no work in between, it is
    // taken to be polling for a task.
    private const int RequestsUntilIdle = 4;

    private readonly Dictionary<(SimulatedNode Node, int Life), Worker> _workers = [];

    // For each task that has certainly been reported: the worker that did it, when that worker wrote the result, and the latest time at
    // which the coordinator can have got the report.
    private readonly Dictionary<string, (SimulatedNode By, TimeSpan WrittenAt, TimeSpan KnownBy)> _reported = [];
    private bool _hasSeenConcurrency;

    /// <summary>Catches up with the requests that a node has sent and the replies that it has got.</summary>
    /// <remarks>Call it after every event. The node only has running totals: <c>Calls</c> of requests, and <c>CallsAnswered</c> of
    /// replies.</remarks>
    public void UpdateRequestCounts(SimulatedNode node)
    {
        if (!node.IsRunning)
            return;
        var worker = StateOf(node);
        if (node.CallsAnswered > worker.RepliesReceived)
            NoteReply(worker);
        for (; worker.RequestsSent < node.Calls; worker.RequestsSent++)
        {
            // A request during a call of the application, or two requests at the same instant, show that the worker is concurrent.
            _hasSeenConcurrency |= worker.RunningApplicationCalls > 0 || worker.WaitsSince == world.Now;
            // A new request while the previous one is unanswered means that the worker has given up on that reply.
            worker.HasMissedReply |= worker.WaitsSince is not null;
            worker.WaitsSince = world.Now;
        }

        worker.RepliesReceived = node.CallsAnswered;
    }

    /// <summary>Checks a call of the application as it begins.</summary>
    public void Begin(RunningTask task)
    {
        UpdateRequestCounts(task.Worker);
        var worker = StateOf(task.Worker);
        _hasSeenConcurrency |= worker.RunningApplicationCalls > 0 && worker.Task != task;
        worker.RunningApplicationCalls++;
        // A reduce makes one call for each key, all with equal RunningTask records. So this call may just continue the current attempt.
        if (worker.Task == task && worker.WrittenAt is null)
            return;

        // A new attempt begins. If the worker has got a reply since its last call of the application or change to a file, and awaits no
        // other reply, then it has asked for this task since. It has also reported its previous task, unless it has missed a reply.
        if (worker.AnsweredRequests.Count > 0 && worker.WaitsSince is null && !_hasSeenConcurrency)
        {
            NoteReportIfCertain(worker);
            Check(task, worker);
        }

        worker.Task = task;
        worker.WrittenAt = null;
        worker.HasMissedReply = false;
    }

    /// <summary>Notes that a call of the application has ended.</summary>
    public void End(RunningTask task)
    {
        var worker = StateOf(task.Worker);
        worker.RunningApplicationCalls--;
        worker.EarliestRequestForTask = world.Now;
        worker.AnsweredRequests.Clear();
    }

    /// <summary>Notes that a worker has changed a file, which may mean that it has written the result of its task.</summary>
    /// <remarks>A reduce counts as written when it changes an output file. A map counts as written only when it renames a file, because a
    /// plain write may belong to an attempt that is then abandoned.</remarks>
    public void Changed(SimulatedNode node, bool isRenamed, bool isOutput)
    {
        var worker = StateOf(node);
        worker.AnsweredRequests.Clear();
        if (worker.Task is { } task && (task.IsMap ? isRenamed : isOutput))
            worker.WrittenAt ??= world.Now;
    }

    // Records a reply, and detects a worker that is polling. Such a worker has reported its last task even though it hasn't begun another.
    // Its next task can only come from one of its last RequestsUntilIdle requests, or from a later one.
    private void NoteReply(Worker worker)
    {
        worker.AnsweredRequests.Enqueue(worker.WaitsSince ?? worker.EarliestRequestForTask);
        worker.WaitsSince = null;
        if (worker.AnsweredRequests.Count < RequestsUntilIdle)
            return;
        var oldestRequestAt = worker.AnsweredRequests.Dequeue();
        // If the folder is slower than its default, the requests may instead be heartbeats of a worker that is still reading or writing.
        if (files.Latency > 1.Milliseconds())
            return;
        worker.EarliestRequestForTask = oldestRequestAt;
        NoteReportIfCertain(worker);
    }

    // Records the worker's last task as reported, provided that the result was written and the report can't have been lost.
    private void NoteReportIfCertain(Worker worker)
    {
        if (worker is { Task: { } task, WrittenAt: { } written, HasMissedReply: false })
            _reported.TryAdd(task.Name, (task.Worker, written, world.Now));
    }

    // Fails the run if the task has already been reported. Rule.Fail ends the run by itself. The exception that it returns is discarded,
    // because it would pass through the student's code.
    private void Check(RunningTask task, Worker worker)
    {
        // Nothing is wrong if the task isn't known to be reported, or if a worker other than the reporter may have asked before the report
        // reached the coordinator.
        if (!_reported.TryGetValue(task.Name, out var done) || (done.By != task.Worker && worker.EarliestRequestForTask <= done.KnownBy))
            return;
        _ = Rules.OneWorker.Fail(
            world,
            $"worker {task.Worker.Id} begins {task.Name} again, although worker {done.By.Id} finished it at {TraceText.Time(done.WrittenAt)} and has reached the coordinator since");
    }

    // A node's counters include its earlier incarnations, so a new state starts from their current values.
    private Worker StateOf(SimulatedNode node)
    {
        if (_workers.TryGetValue((node, node.Incarnation), out var worker))
            return worker;
        worker = new Worker { RequestsSent = node.Calls, RepliesReceived = node.CallsAnswered, EarliestRequestForTask = world.Now };
        _workers.Add((node, node.Incarnation), worker);
        return worker;
    }

    /// <summary>What is known about one incarnation of a worker, from its start to its crash.</summary>
    private sealed class Worker
    {
        /// <summary>The node's count of sent requests, as far as they have been processed here.</summary>
        public long RequestsSent { get; set; }

        /// <summary>The node's count of replies, as far as they have been processed here.</summary>
        public long RepliesReceived { get; set; }

        /// <summary>The number of calls of the application that are under way.</summary>
        public int RunningApplicationCalls { get; set; }

        /// <summary>The task that the worker began last; null before its first task.</summary>
        public RunningTask? Task { get; set; }

        /// <summary>When the worker wrote that task's result; null if it hasn't yet.</summary>
        public TimeSpan? WrittenAt { get; set; }

        /// <summary>Whether the worker has given up on a reply since that task began, in which case its report may have been
        /// lost.</summary>
        public bool HasMissedReply { get; set; }

        /// <summary>When the worker sent its last request; null once a reply has come.</summary>
        public TimeSpan? WaitsSince { get; set; }

        /// <summary>The earliest time at which the worker can have asked for its next task.</summary>
        public TimeSpan EarliestRequestForTask { get; set; }

        /// <summary>When the worker sent its last few answered requests, oldest first. Work or a change to a file clears the
        /// queue.</summary>
        public Queue<TimeSpan> AnsweredRequests { get; } = new();
    }
}
