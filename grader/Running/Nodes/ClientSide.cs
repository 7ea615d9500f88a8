using Labs.Checking;
using Labs.Framework;
using Labs.Grader.Processes;
using Labs.Runtime;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The process that runs all clients, so that a single clock measures all operations.</summary>
internal sealed class ClientSide
{
    private static readonly TimeSpan ReportPeriod = 50.Milliseconds();

    private readonly Deployment _deployment;
    private readonly ReportOutbox _outbox;
    private readonly RealNode[] _nodes;
    private readonly Client[] _clients;
    private readonly Func<CommandCall, Task<CommandReply>>[] _commands;

    // Used only by the clients' common thread.
    private List<Operation> _ended = [];
    private bool _isEnding;
    private int _busy;
    private bool _isOver;

    /// <summary>Starts the clients.</summary>
    public ClientSide(NodeJob job, Deployment deployment, Subject subject, NodeHost host, ReportOutbox outbox)
    {
        (_deployment, _outbox) = (deployment, outbox);
        string[] servers = [.. job.Addresses(Deployment.ServerAddress)];
        string[] clients = [.. job.Addresses(Address)];
        _clients = new Client[clients.Length];
        _commands = new Func<CommandCall, Task<CommandReply>>[clients.Length];
        _nodes = [.. clients.Select((address, id) => host.AddNode(address, null, node =>
        {
            if (id == 0) node.Every(ReportPeriod, Report);
            var perform = deployment.StartClient(subject, node, servers);
            _clients[id] = new Client(id, node, deployment.Model, perform, operation => _ended.Add(operation));
            _commands[id] = deployment.StartCommands(subject, node, servers, perform);
            if (id == clients.Length - 1) outbox.Send(new NodeReport(IsReady: true));
        }))];
        _ = EndAsync(host.Failure);
    }

    /// <summary>Returns the address of a client.</summary>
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
                Func<Client, Task> send = _deployment is ServiceDeployment declared
                    ? client => declared.LoadAsync(client.Node, client.DoAsync, load.Prefix, load.Gets, () => _isEnding)
                    : new Workload(_deployment.Model, load, () => _isEnding).RunAsync;
                _busy = load.Clients;
                for (int id = 0; id < load.Clients; id++) Start(id, client => WorkAsync(client, send));
            }
            else if (order.EndLoad is { } timeout)
            {
                Start(0, client => EndLoadAsync(client, timeout));
            }
        }
    }

    private void Start(int id, Func<Client, Task> activity) => _ = _nodes[id].InvokeAsync(() =>
    {
        _clients[id].Node.Start(() => activity(_clients[id]));
        return true;
    });

    private async Task WorkAsync(Client client, Func<Client, Task> send)
    {
        await send(client);
        if (--_busy == 0) EndLoad();
    }

    private async Task EndLoadAsync(Client client, TimeSpan timeout)
    {
        _isEnding = true;
        await client.Node.Delay(timeout);
        if (_busy > 0) EndLoad();
    }

    private void EndLoad()
    {
        ReportAll();
        // Operations that return later were already reported as unfinished.
        _isOver = true;
        _outbox.Send(new NodeReport(HasEndedLoad: true));
    }

    private void Report()
    {
        if (_ended.Count == 0 || _isOver) return;
        _outbox.Send(new NodeReport(Operations: _ended));
        _ended = [];
    }

    /// <summary>Reports all operations, including unfinished ones, which may or may not have taken effect.</summary>
    private void ReportAll()
    {
        _ended.AddRange(_clients.Select(client => client?.Current).OfType<Operation>());
        Report();
    }

    private async Task EndAsync(Task<NodeFailure> failing)
    {
        var failure = await failing;
        ReportAll();
        _outbox.End(failure);
    }
}
