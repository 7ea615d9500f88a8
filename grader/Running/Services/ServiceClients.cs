using Labs.Checking;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Sends requests to the child process that runs all clients for <c>labs run</c>, and matches its reports to the callers that wait
/// for them.</summary>
/// <remarks>
/// <para>A request is an <i>operation</i> for the history, such as a get, or a lab's own <i>command</i>, such as adding a member. A client
/// has at most one request in progress, so the client's number identifies the request.</para>
/// <para>During a load test, the clients generate operations themselves. No caller waits for those, so they are passed to <paramref
/// name="ended"/>.</para>
/// <para>If the process dies, the tasks of all waiting callers are cancelled. A new process is then started, unless the old one never
/// became ready, that is, never got through the student's constructors. Reports arrive on a background thread, so the state is guarded by
/// <see cref="ServiceMonitor.Gate"/>.</para>
/// </remarks>
/// <param name="count">The number of clients from which an idle one is chosen.</param>
/// <param name="ended">Receives the operations of a load test in batches, which may be empty, one call at a time. The second argument is
/// true if the load test has ended or the process has died.</param>
internal sealed class ServiceClients(NodeConfig config, int count, ServiceMonitor monitor, Action<IReadOnlyList<Operation>, bool> ended)
{
    // Both are keyed by the client's number. Their tasks are completed under the lock, so continuations must run asynchronously.
    private readonly Dictionary<long, TaskCompletionSource<Operation>> _pendingOperations = [];
    private readonly Dictionary<long, TaskCompletionSource<CommandReply>> _pendingCommands = [];

    /// <summary>The current process; null if it died before it was ready.</summary>
    public NodeProcess? Process { get; private set; }

    /// <summary>The optional commands and read modes that the submission lacks, each with a message for the user. The process reports them
    /// before it is ready.</summary>
    public IReadOnlyDictionary<string, string> Missing { get; private set; } = new Dictionary<string, string>();

    /// <summary>Starts the process. The caller holds the monitor's lock.</summary>
    public void Start() => Process = new NodeProcess(config, OnReport);

    /// <summary>Refuses a command or a read mode that the submission lacks.</summary>
    /// <exception cref="InputException">The submission lacks it.</exception>
    public void Require(string feature)
    {
        if (Missing.TryGetValue(feature, out string? reason)) throw new InputException(reason);
    }

    /// <summary>Performs an operation with an idle client, and waits for the service's answer.</summary>
    /// <exception cref="InputException">All clients are still waiting for answers.</exception>
    public Task<Operation> AskAsync(Operation operation)
    {
        lock (monitor.Gate)
        {
            int client = IdleClient();
            var answer = _pendingOperations[client] =
                new TaskCompletionSource<Operation>(TaskCreationOptions.RunContinuationsAsynchronously);
            Process?.Send(new NodeOrder(Operation: operation with { Client = client }));
            return answer.Task;
        }
    }

    /// <summary>Sends an order that has no reply to wait for: the start or the end of a load test.</summary>
    public void Send(NodeOrder order)
    {
        lock (monitor.Gate) Process?.Send(order);
    }

    /// <summary>Lets a client carry out a command of the lab, and waits for its answer.</summary>
    /// <param name="client">The client's number; null for any idle one.</param>
    /// <exception cref="InputException">The client is still waiting for an answer.</exception>
    public Task<CommandReply> CallAsync(CommandCall call, int? client = null)
    {
        lock (monitor.Gate)
        {
            int id = client ?? IdleClient();
            if (_pendingCommands.ContainsKey(id))
                throw new InputException($"session {id} is still waiting for an answer; choose another one");
            var reply = _pendingCommands[id] = new TaskCompletionSource<CommandReply>(TaskCreationOptions.RunContinuationsAsynchronously);
            Process?.Send(new NodeOrder(Call: call, Client: id));
            return reply.Task;
        }
    }

    private int IdleClient()
    {
        int client = Enumerable.Range(0, count)
            .FirstOrDefault(id => !_pendingOperations.ContainsKey(id) && !_pendingCommands.ContainsKey(id), -1);
        return client >= 0
            ? client
            : throw new InputException($"{count} operations are still waiting for an answer; restart or reconnect the servers first");
    }

    // Runs on the thread that reads the process's reports. A null report means that the process has ended.
    private void OnReport(NodeProcess process, NodeReport? report)
    {
        List<Operation> loadOperations = [];
        lock (monitor.Gate)
        {
            // Ignore reports after the shutdown, and those of a process that has been replaced.
            if (monitor.IsOver || Process != process) return;
            if (report is null)
            {
                // RecordFailure also disposes of the process.
                monitor.RecordFailure("a client", process);
                foreach (var answer in _pendingOperations.Values) answer.TrySetCanceled();
                foreach (var call in _pendingCommands.Values) call.TrySetCanceled();
                _pendingOperations.Clear();
                _pendingCommands.Clear();
                // Restart the process, unless it died before it was ready, because it would then only die again.
                Process = null;
                if (process.IsReady) Start();
            }
            else if (report.Operations is { } operations)
            {
                foreach (var operation in operations)
                {
                    // If no caller waits for this client, the operation belongs to a load test. Otherwise, answer the caller, provided that
                    // the operation has returned. An awaited operation lacks a return time only if the process is about to end, and its
                    // task is then cancelled above.
                    if (!_pendingOperations.TryGetValue(operation.Client, out var answer)) loadOperations.Add(operation);
                    else if (operation.Return is not null && _pendingOperations.Remove(operation.Client)) answer.SetResult(operation);
                }
            }
            else if (report.Reply is { } reply)
            {
                if (_pendingCommands.Remove(report.Client, out var call)) call.SetResult(reply);
            }
            else
            {
                // The remaining reports are about the process itself, such as that it is ready, or what it has printed.
                Missing = report.Missing ?? Missing;
                monitor.ApplyReport("a client", process, report);
            }
        }

        ended(loadOperations, report is null or { HasEndedLoad: true });
    }
}
