namespace Labs.KvRaftLab.Tests;

/// <summary>Clients that submit commands continuously, each to the server that answered it last, or to the next one if there was no
/// answer.</summary>
/// <param name="cluster">The group.</param>
/// <param name="clients">The number of clients.</param>
internal sealed class Submitters(MachineCluster cluster, int clients)
{
    private static readonly TimeSpan PauseMax = 200.Milliseconds();

    // The time that a client waits before it asks another server. The command may still be executed later.
    private static readonly TimeSpan Patience = 500.Milliseconds();

    private readonly List<Command> _pending = [];
    private bool _isOver;

    /// <summary>The number of answered commands.</summary>
    public int Answered { get; private set; }

    /// <summary>Starts the clients.</summary>
    public void Start()
    {
        for (var client = 0; client < clients; client++)
        {
            var random = cluster.World.RandomFor("client", client);
            cluster.World.Tester.Start(() => RunAsync(random));
        }
    }

    /// <summary>Stops the clients, and waits until all their commands have a result. Call it after the end of all faults.</summary>
    public Task EndAsync()
    {
        _isOver = true;
        return cluster.OverAsync(_pending, Rules.Agreement, "all clients");
    }

    private async Task RunAsync(Random random)
    {
        for (var server = random.Next(cluster.Servers.Count); !_isOver;)
        {
            if (ShouldInclude(cluster.Servers[server]))
                server = await SubmitAsync(server);
            await cluster.PassAsync(random.Between(1.Milliseconds(), PauseMax));
        }
    }

    // Returns the number of the server to ask next.
    private async Task<int> SubmitAsync(int server)
    {
        var command = cluster.Submit(cluster.Servers[server]);
        _pending.Add(command);
        await Task.WhenAny(command.Over, cluster.PassAsync(Patience));
        if (command.IsOver)
            _pending.Remove(command);
        if (command.Answer is null)
            return (server + 1) % cluster.Servers.Count;

        Answered++;
        return server;
    }

    private bool ShouldInclude(Server server) =>
        cluster.World.ShouldInclude(server.Node.Address, () => $"a command is submitted to {server}");
}
