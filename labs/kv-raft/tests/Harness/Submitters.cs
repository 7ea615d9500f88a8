namespace Labs.KvRaftLab.Tests;

/// <summary>Background load for the replicated state machine: clients that keep submitting commands while a scenario injects
/// faults.</summary>
/// <remarks>
/// <para>A client stays with a server as long as that server answers, and otherwise tries the next server, with a new command. The clients
/// are background loops of the scenario that call the servers directly, so network faults never cut them off. The cluster checks the
/// answers; this class only counts them, and finally demands that no call is left hanging.</para>
/// <para>A command is <i>over</i> when its call has returned or its server has crashed. Its <c>Answer</c> is null while it waits, and stays
/// null if the server has refused it or crashed.</para>
/// </remarks>
/// <param name="clients">The number of clients.</param>
internal sealed class Submitters(MachineCluster cluster, int clients)
{
    private static readonly TimeSpan PauseMax = 200.Milliseconds();

    // How long a client waits before it tries another server. The abandoned command may still be executed later.
    private static readonly TimeSpan Patience = 500.Milliseconds();

    // The commands that clients are waiting for, and those that they have abandoned. An abandoned command stays here even after it returns.
    private readonly List<Command> _pending = [];
    private bool _isStopping;

    /// <summary>The number of commands that were answered before their client gave up.</summary>
    public int Answered { get; private set; }

    public void Start()
    {
        for (var client = 0; client < clients; client++)
        {
            var random = cluster.World.RandomFor("client", client);
            cluster.World.Tester.Start(() => RunAsync(random));
        }
    }

    /// <summary>Stops the clients, and fails the trial unless all their commands are over in time. Call it only after all faults have
    /// ended.</summary>
    public Task EndAsync()
    {
        _isStopping = true;
        return cluster.OverAsync(_pending, Rules.Agreement, "all clients");
    }

    private async Task RunAsync(Random random)
    {
        for (var server = random.Next(cluster.Servers.Count); !_isStopping;)
        {
            if (ShouldInclude(cluster.Servers[server]))
                server = await SubmitAsync(server);
            await cluster.PassAsync(random.Between(1.Milliseconds(), PauseMax));
        }
    }

    // Submits one command to the server with this index, and returns the index of the server to ask next.
    private async Task<int> SubmitAsync(int server)
    {
        var command = cluster.Submit(cluster.Servers[server]);
        _pending.Add(command);
        await Task.WhenAny(command.Completion, cluster.PassAsync(Patience));
        if (command.IsOver)
            _pending.Remove(command);
        if (command.Answer is null)
            return (server + 1) % cluster.Servers.Count;

        Answered++;
        return server;
    }

    // Always true, except during shrinking, which reruns a failed trial without some submissions to see which ones the failure needs.
    private bool ShouldInclude(Server server) =>
        cluster.World.ShouldInclude(server.Node.Address, () => $"a command is submitted to {server}");
}
