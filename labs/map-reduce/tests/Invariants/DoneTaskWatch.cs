namespace Labs.MapReduceLab.Tests;

/// <summary>Checks that a MapReduce coordinator never gives out a task that a worker has already reported as done.</summary>
/// <remarks>
/// <para>The tests can't read a solution's messages. They see only that a worker sends requests, gets replies, changes files, and calls the
/// application (the map or reduce function). From these, this class infers what the coordinator knows:</para>
/// <list type="number">
/// <item>At 1.0 s, worker 1 renames the files of map 0, so the result is written (<see cref="Changed"/>).</item>
/// <item>Worker 1 gets a reply to every request, and begins map 1 at 1.1 s. So it has reported map 0 by then
/// (<see cref="NoteReportIfCertain"/>). The same follows if it keeps polling for a task instead.</item>
/// <item>Worker 2 is busy until 1.2 s, so it can't have asked for its next task earlier (<see cref="End"/>).</item>
/// <item>Worker 2 begins map 0. It asked after the report had arrived, so the trial fails (<see cref="Check"/>).</item>
/// </list>
/// <para>The inference assumes that a worker does one thing at a time. Once any worker overlaps its tasks or requests, the check stays off
/// for the rest of the trial. Only the checks that count attempts then enforce the rule.</para>
/// <para>The check must never fail a correct solution. So when in doubt, assume that a report came late and a request came early.</para>
/// </remarks>
internal sealed class DoneTaskWatch(World world, SharedFolder files)
{
    // After this many answered requests with no work in between, a worker is taken to be polling. The value is a heuristic bound on the
    // requests that it takes to report a task, or to get one. A smaller value could fail a correct solution, and a larger one misses more
    // bugs.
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
    private void NoteReply(Worker worker)
    {
        // Queue the time at which the answered request was sent. If that time is no longer known, use the lower bound instead.
        worker.AnsweredRequests.Enqueue(worker.WaitsSince ?? worker.EarliestRequestForTask);
        worker.WaitsSince = null;
        if (worker.AnsweredRequests.Count < RequestsUntilIdle)
            return;
        var oldestRequestAt = worker.AnsweredRequests.Dequeue();
        // If the folder is slower than the default of SharedFolder.Latency, which is repeated here, the worker may not be polling. The
        // requests may be heartbeats while it is still reading or writing.
        if (files.Latency > 1.Milliseconds())
            return;
        // The next task can only come from one of the last RequestsUntilIdle requests, or from a later one. For example, after polls at
        // 2.0, 2.2, 2.4 and 2.6 s, the bound is 2.0 s. The next poll moves it to 2.2 s.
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
        // Nothing is wrong in either of two cases:
        // - The task isn't known to be reported.
        // - Another worker did the task, and this worker may have asked before that report reached the coordinator.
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
