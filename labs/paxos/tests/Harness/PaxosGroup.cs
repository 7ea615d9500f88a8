namespace Labs.PaxosLab.Tests;

/// <summary>A group of servers, each with a Paxos, and the faults that a scenario can inject.</summary>
/// <remarks>After every event, each group is checked for the conditions that must always hold: see <see cref="Watch"/>.</remarks>
public abstract class PaxosGroup : Cluster<PaxosServer>
{
    private readonly int _size;
    private readonly bool _isSequence;

    /// <summary>Starts the servers.</summary>
    private protected PaxosGroup(Trial trial, bool isSequence)
        : base(trial)
    {
        (_size, _isSequence) = (trial.Servers, isSequence);
        StartGroup("paxos");
    }

    protected override TimeSpan PollInterval => 1.Milliseconds();

    /// <summary>The proposals and decisions of the current group.</summary>
    internal DecisionLog DecisionLog { get; private set; } = new();

    /// <summary>Demands that a majority saves something before each decision, in this group and in later ones.</summary>
    /// <remarks>Only the searches and the scenarios about crashes demand it, so that the first scenarios pass before a student has
    /// written the saves.</remarks>
    internal void DemandSaves() => DecisionLog.Majority.DemandsSaves = true;

    /// <summary>Lists each server's Min and Done, for a message about forgetting.</summary>
    internal string DescribeForgetting()
    {
        var mins = Servers.Select(server => server.LastMin);
        var dones = Servers.Select(server => DecisionLog.HighestDone(server) is { } done ? $"{done}" : "none");
        return $"the servers' Min is {string.Join(", ", mins)}, and their highest Done is {string.Join(", ", dones)}";
    }

    /// <summary>Returns the end of a message about a server that has saved too much.</summary>
    internal string AdviceOnDisk(PaxosServer server) => $"{DescribeForgetting()}; look at the last save of {server}";

    /// <summary>Creates the program of a server, in each incarnation.</summary>
    /// <param name="node">The node.</param>
    /// <param name="server">The server, whose Paxos already exists.</param>
    private protected virtual object Create(INode node, PaxosServer server) => server.Paxos!;

    /// <summary>Replaces the current group with a new one, which has agreed on nothing.</summary>
    private protected void StartGroup(string name)
    {
        var decisions = new DecisionLog();
        PaxosServer[] servers = [];
        servers = [.. World.AddGroup(name, _size, (node, handle) => Boot(node, servers![handle.Id]))
            .Select(node => new PaxosServer(node, decisions))];
        decisions.Majority.Servers = servers;
        decisions.Majority.DemandsSaves = DecisionLog.Majority.DemandsSaves;
        (Servers, DecisionLog) = (servers, decisions);
        World.ShowState(node => servers.FirstOrDefault(server => server.Node == node) is { Paxos: not null } server
            ? ShownState.Of(server, decisions, _isSequence)
            : null);
        _ = new Watch(World, servers, decisions, _isSequence);
    }

    // Runs in the first event of each incarnation, when the group already exists.
    private object Boot(INode node, PaxosServer server)
    {
        server.Paxos = Subject.Create<IPaxos>(node);
        return Create(node, server);
    }

    /// <summary>Lets the messages from and to all other servers take seconds.</summary>
    internal void SlowDownAllBut(IReadOnlyList<PaxosServer> quick)
    {
        foreach (var slow in Except(quick))
        {
            foreach (var other in Except(slow))
            {
                Network.SetLatency(slow.Node, other.Node, 3.Seconds(), 4.Seconds());
                Network.SetLatency(other.Node, slow.Node, 3.Seconds(), 4.Seconds());
            }
        }
    }

    /// <summary>Creates a fault injector that mixes faults of all kinds.</summary>
    /// <param name="round">The round whose random numbers decide the mix.</param>
    public FaultInjector Faults(int round = 0)
    {
        var faults = new ServerFaults<PaxosServer>(this);
        return new FaultInjector(this, RandomFor(round), [faults.Heal, faults.RestartAll],
        [
            faults.CutOffSome, CutOneWay, faults.PauseSome, faults.DriftClocks, faults.ChangeNetwork, SlowDown, faults.CrashSome,
            CrashAtEffect,
        ])
        {
            // Often, this is just enough time for one phase of a ballot.
            Duration = random => random.Next(2) == 0
                ? random.Between(TimeSpan.Zero, 5.Milliseconds())
                : random.Between(5.Milliseconds(), 400.Milliseconds()),
        };

        void CutOneWay(Random random)
        {
            var pair = Shuffled(random);
            this.CutOneWay(pair[0], pair[1]);
        }

        void SlowDown(Random random)
        {
            var pair = Shuffled(random);
            var least = random.Between(TimeSpan.Zero, 1.Seconds());
            Network.SetLatency(pair[0].Node, pair[1].Node, least, least + random.Between(TimeSpan.Zero, 1.Seconds()));
        }

        void CrashAtEffect(Random random)
        {
            var boundary = random.Next(2) == 0 ? Boundary.Before : Boundary.After;
            Draw(random, 1)[0].CrashAt(null, random.Next(1, 20), boundary);
        }
    }
}
