using Labs.Checking;
using Labs.Framework;
using Labs.Grader.Processes;
using Labs.Runtime;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The body of the child process that runs all clients of a service for <c>labs run</c>.</summary>
/// <remarks>
/// <para>The clients share one process so that a single clock times all operations, and their calls and returns can be compared. The parent
/// process sends <see cref="NodeOrder"/>s, and gets the results as <see cref="NodeReport"/>s. The main thread only dispatches the orders:
/// all clients run on the single thread of the <see cref="NodeHost"/>. An exception on that thread stops the host, and ends the
/// process.</para>
/// <para>An order asks for one <i>operation</i> (such as a get), for one <i>command</i> (a request that the lab defines, such as adding a
/// member), or for the start or end of a load test. A process runs at most one load test, and no operation after it.</para>
/// <para>A load test ends in two phases. First an order tells the clients to wind down. Then, when the last client has finished or the
/// order's timeout has passed, all remaining operations are reported, including the unfinished ones. No operation may be reported after
/// that, or it would be in the history twice.</para>
/// </remarks>
internal sealed class ClientMain
{
    // How often the operations of a load test are sent to the parent, as one batch.
    private static readonly TimeSpan ReportPeriod = 50.Milliseconds();

    private readonly Deployment _deployment;
    private readonly ReportOutbox _outbox;
    private readonly RealNode[] _nodes;
    private readonly Client[] _clients;
    private readonly Func<CommandCall, Task<CommandReply>>[] _commandHandlers;

    // These fields need no lock, because they belong to the clients' thread. Other threads touch them only when that is safe: StartLoad
    // sets _busyClients before it starts any client, and ReportFailureAsync runs after the host has stopped.
    private List<Operation> _unreported = [];
    private bool _isAskedToStop;
    private int _busyClients;
    private bool _hasReportedEnd;

    /// <summary>Starts creating the clients, and tells the parent when all of them exist.</summary>
    /// <param name="deployment">The lab's code for creating and calling the student's client object.</param>
    /// <param name="subject">The loaded submission.</param>
    public ClientMain(NodeConfig config, Deployment deployment, Subject subject, NodeHost host, ReportOutbox outbox)
    {
        (_deployment, _outbox) = (deployment, outbox);
        string[] servers = [.. config.Addresses(Deployment.ServerAddress)];
        string[] clients = [.. config.Addresses(Address)];
        _clients = new Client[clients.Length];
        _commandHandlers = new Func<CommandCall, Task<CommandReply>>[clients.Length];
        // AddNode queues its callback for the clients' thread. The callbacks run in order, so all clients exist once the last one does.
        _nodes = [.. clients.Select((address, id) => host.AddNode(address, directory: null, node =>
        {
            // One timer serves all clients, because they share _unreported.
            if (id == 0) node.Every(ReportPeriod, ReportBatch);
            // StartClient creates the student's client object, and returns a function that performs an operation with it. Client wraps that
            // function, and timestamps each operation. StartCommands returns the corresponding function for commands.
            var perform = deployment.StartClient(subject, node, servers);
            _clients[id] = new Client(id, node, deployment.Model, perform, ended: operation => _unreported.Add(operation));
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
            else if (order.Call is { } command)
            {
                int id = order.Client;
                Start(id, async _ => _outbox.Send(new NodeReport(Reply: await _commandHandlers[id](command), Client: id)));
            }
            else if (order.Load is { } load)
            {
                StartLoad(load);
            }
            else if (order.EndLoad is { } timeout)
            {
                // This stops all clients. Client 0 only lends its timer for the timeout.
                Start(id: 0, client => StopClientsAsync(client, timeout));
            }
        }
    }

    private void StartLoad(LoadOrder load)
    {
        // A lab that declares its own operations (a ServiceDeployment) brings its own generator. Other labs get the key/value workload.
        // Both keep a client busy until _isAskedToStop is set, and then read the stored data back.
        Func<Client, Task> sendOperations = _deployment is ServiceDeployment declared
            ? client => declared.LoadAsync(client.Node, client.DoAsync, load.Prefix, load.Gets, () => _isAskedToStop)
            : new Workload(_deployment.Model, load, () => _isAskedToStop).RunAsync;
        _busyClients = load.Clients;
        for (int id = 0; id < load.Clients; id++) Start(id, client => RunLoadClientAsync(client, sendOperations));
    }

    // Runs the activity on the clients' thread, and doesn't wait for it. InvokeAsync switches to that thread, and needs a dummy result.
    // Node.Start makes an exception in the activity stop the host, so the discarded task hides no error.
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

    // This runs a second time if the last client finishes after the timeout. That only repeats HasEndedLoad, which is harmless.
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
        // Current is the operation that a client is waiting for, if any. A client itself is null if the host failed before creating it.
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
