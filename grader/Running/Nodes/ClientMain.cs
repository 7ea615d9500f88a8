using Labs.Checking;
using Labs.Framework;
using Labs.Grader.Processes;
using Labs.Runtime;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The body of the child process that runs all clients of a service for <c>labs run</c>.</summary>
/// <remarks>
/// <para>The clients share one process so that a single clock times all operations, and their calls and returns can be compared. The parent
/// process sends <see cref="NodeOrder"/>s, which ask for one operation, one command of the lab, or the start or end of a load test. Results
/// go back as <see cref="NodeReport"/>s. The main thread only dispatches the orders: all clients run on the single thread of the
/// <see cref="NodeHost"/>.</para>
/// <para>A load test ends in two phases. First an order tells the clients to wind down. Then, when the last client has finished or the
/// order's timeout has passed, all remaining operations are reported, including the unfinished ones. No operation may be reported after
/// that, or it would be in the history twice.</para>
/// </remarks>
internal sealed class ClientMain
{
    private static readonly TimeSpan ReportPeriod = 50.Milliseconds();

    private readonly Deployment _deployment;
    private readonly ReportOutbox _outbox;
    private readonly RealNode[] _nodes;
    private readonly Client[] _clients;
    private readonly Func<CommandCall, Task<CommandReply>>[] _commandHandlers;

    // These fields need no lock, because they belong to the clients' thread. The two exceptions are StartLoad, which runs before the load
    // test, and ReportFailureAsync, which runs after the host has stopped.
    private List<Operation> _unreported = [];
    private bool _isAskedToStop;
    private int _busyClients;
    private bool _hasReportedEnd;

    public ClientMain(NodeConfig config, Deployment deployment, Subject subject, NodeHost host, ReportOutbox outbox)
    {
        (_deployment, _outbox) = (deployment, outbox);
        string[] servers = [.. config.Addresses(Deployment.ServerAddress)];
        string[] clients = [.. config.Addresses(Address)];
        _clients = new Client[clients.Length];
        _commandHandlers = new Func<CommandCall, Task<CommandReply>>[clients.Length];
        // The clients have no disk. The callbacks run in order on the clients' thread, so all clients exist once the last one does.
        _nodes = [.. clients.Select((address, id) => host.AddNode(address, null, node =>
        {
            if (id == 0) node.Every(ReportPeriod, ReportBatch);
            var perform = deployment.StartClient(subject, node, servers);
            _clients[id] = new Client(id, node, deployment.Model, perform, operation => _unreported.Add(operation));
            _commandHandlers[id] = deployment.StartCommands(subject, node, servers, perform);
            if (id == clients.Length - 1) outbox.Send(new NodeReport(IsReady: true));
        }))];
        _ = ReportFailureAsync(host.Failure);
    }

    public static string Address(int id) => $"client/{id}";

    /// <summary>Carries out orders until the process ends.</summary>
    public void Run(OrderInbox<NodeOrder> inbox)
    {
        while (true)
        {
            var order = inbox.Take();
            if (order.Operation is { } operation)
            {
                Start((int)operation.Client, async client =>
                {
                    await client.DoAsync(operation);
                    ReportBatch();
                });
            }
            else if (order.Call is { } call)
            {
                int id = order.Client;
                Start(id, async _ => _outbox.Send(new NodeReport(Reply: await _commandHandlers[id](call), Client: id)));
            }
            else if (order.Load is { } load)
            {
                StartLoad(load);
            }
            else if (order.EndLoad is { } timeout)
            {
                Start(0, client => StopClientsAsync(client, timeout));
            }
        }
    }

    private void StartLoad(LoadOrder load)
    {
        // A lab that declares its own operations brings its own generator for them. Other labs get the key/value workload.
        Func<Client, Task> sendOperations = _deployment is ServiceDeployment declared
            ? client => declared.LoadAsync(client.Node, client.DoAsync, load.Prefix, load.Gets, () => _isAskedToStop)
            : new Workload(_deployment.Model, load, () => _isAskedToStop).RunAsync;
        _busyClients = load.Clients;
        for (int id = 0; id < load.Clients; id++) Start(id, client => RunLoadClientAsync(client, sendOperations));
    }

    // Runs the activity as a task of the client's node, on the clients' thread, and doesn't wait for it. The "true" is a dummy result for
    // InvokeAsync.
    private void Start(int id, Func<Client, Task> activity) => _ = _nodes[id].InvokeAsync(() =>
    {
        _clients[id].Node.Start(() => activity(_clients[id]));
        return true;
    });

    private async Task RunLoadClientAsync(Client client, Func<Client, Task> sendOperations)
    {
        await sendOperations(client);
        _busyClients--;
        if (_busyClients == 0) ReportEndOfLoad();
    }

    private async Task StopClientsAsync(Client client, TimeSpan timeout)
    {
        _isAskedToStop = true;
        await client.Node.Delay(timeout);
        if (_busyClients > 0) ReportEndOfLoad();
    }

    private void ReportEndOfLoad()
    {
        ReportWithUnfinished();
        // Operations that return later were already reported as unfinished.
        _hasReportedEnd = true;
        _outbox.Send(new NodeReport(HasEndedLoad: true));
    }

    // Sends the operations that have been collected since the last report.
    private void ReportBatch()
    {
        if (_unreported.Count == 0 || _hasReportedEnd) return;
        _outbox.Send(new NodeReport(Operations: _unreported));
        _unreported = [];
    }

    /// <summary>Reports all operations, including unfinished ones, which may or may not have taken effect.</summary>
    private void ReportWithUnfinished()
    {
        // A client is still null if the host failed before that client was created.
        _unreported.AddRange(_clients.Select(client => client?.Current).OfType<Operation>());
        ReportBatch();
    }

    // When the host fails, as after an exception in the student's code, sends the rest of the history before the process ends.
    private async Task ReportFailureAsync(Task<NodeFailure> failing)
    {
        var failure = await failing;
        ReportWithUnfinished();
        _outbox.FailAndExit(failure);
    }
}
