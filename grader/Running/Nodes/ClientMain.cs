using Labs.Checking;
using Labs.Framework;
using Labs.Grader.Processes;
using Labs.Runtime;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The process that runs all clients, so that a single clock measures all operations.</summary>
/// <remarks>A load ends in steps. An order asks the clients to stop drawing operations. When the last client has finished, or the
/// order's timeout has passed, all operations are reported, including the unfinished ones. After that, no operation is reported.</remarks>
internal sealed class ClientMain
{
    private static readonly TimeSpan ReportPeriod = 50.Milliseconds();

    private readonly Deployment _deployment;
    private readonly ReportOutbox _outbox;
    private readonly RealNode[] _nodes;
    private readonly Client[] _clients;
    private readonly Func<CommandCall, Task<CommandReply>>[] _commands;

    // The clients' common thread uses these. The two exceptions are StartLoad, before the load runs, and ReportFailureAsync, after the
    // host has failed.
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
        _commands = new Func<CommandCall, Task<CommandReply>>[clients.Length];
        _nodes = [.. clients.Select((address, id) => host.AddNode(address, null, node =>
        {
            if (id == 0) node.Every(ReportPeriod, Report);
            var perform = deployment.StartClient(subject, node, servers);
            _clients[id] = new Client(id, node, deployment.Model, perform, operation => _unreported.Add(operation));
            _commands[id] = deployment.StartCommands(subject, node, servers, perform);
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
            if (order.Operation is { } asked)
            {
                Start((int)asked.Client, async client =>
                {
                    await client.DoAsync(asked);
                    Report();
                });
            }
            else if (order.Call is { } call)
            {
                int id = order.Client;
                Start(id, async _ => _outbox.Send(new NodeReport(Reply: await _commands[id](call), Client: id)));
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
        Func<Client, Task> send = _deployment is ServiceDeployment declared
            ? client => declared.LoadAsync(client.Node, client.DoAsync, load.Prefix, load.Gets, () => _isAskedToStop)
            : new Workload(_deployment.Model, load, () => _isAskedToStop).RunAsync;
        _busyClients = load.Clients;
        for (int id = 0; id < load.Clients; id++) Start(id, client => WorkAsync(client, send));
    }

    // Starts an activity on the clients' thread, and doesn't wait for it.
    private void Start(int id, Func<Client, Task> activity) => _ = _nodes[id].InvokeAsync(() =>
    {
        _clients[id].Node.Start(() => activity(_clients[id]));
        return true;
    });

    private async Task WorkAsync(Client client, Func<Client, Task> send)
    {
        await send(client);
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
        ReportAll();
        // Operations that return later were already reported as unfinished.
        _hasReportedEnd = true;
        _outbox.Send(new NodeReport(HasEndedLoad: true));
    }

    private void Report()
    {
        if (_unreported.Count == 0 || _hasReportedEnd) return;
        _outbox.Send(new NodeReport(Operations: _unreported));
        _unreported = [];
    }

    /// <summary>Reports all operations, including unfinished ones, which may or may not have taken effect.</summary>
    private void ReportAll()
    {
        _unreported.AddRange(_clients.Select(client => client?.Current).OfType<Operation>());
        Report();
    }

    private async Task ReportFailureAsync(Task<NodeFailure> failing)
    {
        var failure = await failing;
        ReportAll();
        _outbox.End(failure);
    }
}
