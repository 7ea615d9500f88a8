using Labs.Checking;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The process with the clients of a running service, and the answers that callers wait for.</summary>
/// <param name="ended">Called for finished operations, one call at a time. The second argument is whether the load has ended.</param>
internal sealed class ServiceClients(NodeConfig config, int count, ServiceMonitor monitor, Action<IReadOnlyList<Operation>, bool> ended)
{
    private readonly Dictionary<long, TaskCompletionSource<Operation>> _pending = [];
    private readonly Dictionary<long, TaskCompletionSource<CommandReply>> _calls = [];

    /// <summary>The process; null if it failed at its start.</summary>
    public NodeProcess? Process { get; private set; }

    /// <summary>The commands and read modes that the submission lacks, each with a message.</summary>
    public IReadOnlyDictionary<string, string> Missing { get; private set; } = new Dictionary<string, string>();

    /// <summary>Starts the process. The caller holds the monitor's lock.</summary>
    public void Start() => Process = new NodeProcess(config, Received);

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
            var answer = _pending[client] = new TaskCompletionSource<Operation>(TaskCreationOptions.RunContinuationsAsynchronously);
            Process?.Send(new NodeOrder(Operation: operation with { Client = client }));
            return answer.Task;
        }
    }

    /// <summary>Starts or ends the load.</summary>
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
            if (_calls.ContainsKey(id)) throw new InputException($"session {id} is still waiting for an answer; choose another one");
            var reply = _calls[id] = new TaskCompletionSource<CommandReply>(TaskCreationOptions.RunContinuationsAsynchronously);
            Process?.Send(new NodeOrder(Call: call, Client: id));
            return reply.Task;
        }
    }

    private int IdleClient()
    {
        int client = Enumerable.Range(0, count).FirstOrDefault(id => !_pending.ContainsKey(id) && !_calls.ContainsKey(id), -1);
        return client >= 0
            ? client
            : throw new InputException($"{count} operations are still waiting for an answer; restart or reconnect the servers first");
    }

    private void Received(NodeProcess process, NodeReport? report)
    {
        List<Operation> loadOperations = [];
        lock (monitor.Gate)
        {
            if (monitor.IsOver || Process != process) return;
            if (report is null)
            {
                monitor.NoteFailure("a client", process);
                foreach (var answer in _pending.Values) answer.TrySetCanceled();
                foreach (var call in _calls.Values) call.TrySetCanceled();
                _pending.Clear();
                _calls.Clear();
                // Clients that failed at the start would fail again.
                Process = null;
                if (process.IsReady) Start();
            }
            else if (report.Operations is { } operations)
            {
                foreach (var operation in operations)
                {
                    // If the operation never returned, its process is about to end and will report the reason.
                    if (!_pending.TryGetValue(operation.Client, out var answer)) loadOperations.Add(operation);
                    else if (operation.Return is not null && _pending.Remove(operation.Client)) answer.SetResult(operation);
                }
            }
            else if (report.Reply is { } reply)
            {
                if (_calls.Remove(report.Client, out var call)) call.SetResult(reply);
            }
            else
            {
                Missing = report.Missing ?? Missing;
                monitor.Take("a client", process, report);
            }
        }

        ended(loadOperations, report is null or { HasEndedLoad: true });
    }
}
