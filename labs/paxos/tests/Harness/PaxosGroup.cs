namespace Labs.PaxosLab.Tests;

/// <summary>The base of this lab's clusters: it starts a group of servers that each run the student's Paxos, installs the safety checks,
/// and offers faults to inject.</summary>
/// <remarks>
/// <para>The service on top of a server calls <c>Start</c> to propose a value in a numbered <i>instance</i>, and <c>Done</c> when it no
/// longer needs the instances up to some number. A server's <c>Min</c> is the first instance that it has not forgotten.</para>
/// <para>A scenario needn't check safety itself. After every event, <see cref="Watch"/> compares what a server reports with the
/// <see cref="DecisionLog"/>, the record of all proposals, decisions and calls of <c>Done</c>. So every call of <c>Start</c> or <c>Done</c>
/// must be recorded there, as <see cref="PaxosServer"/> and <see cref="PaxosSpy"/> do.</para>
/// <para>A trial may replace its group with a fresh one. <c>Servers</c> and the log then refer to the new group.</para>
/// </remarks>
public abstract class PaxosGroup : Cluster<PaxosServer>
{
    private readonly int _size;

    // True in parts B and C, which have many instances. In part A, Min must not be read, because the student hasn't written it yet.
    private readonly bool _isSequence;

    /// <summary>Starts the servers.</summary>
    private protected PaxosGroup(Trial trial, bool isSequence)
        : base(trial)
    {
        (_size, _isSequence) = (trial.Servers, isSequence);
        StartGroup("paxos");
    }

    // How often a wait checks its condition.
    protected override TimeSpan PollInterval => 1.Milliseconds();

    /// <summary>The proposals and decisions of the current group.</summary>
    internal DecisionLog DecisionLog { get; private set; } = new();

    /// <summary>Turns on the check that a majority has saved something to disk before each decision, for this group and later
    /// ones.</summary>
    /// <remarks>The check is off by default, so that the first scenarios pass before a student has implemented persistence.</remarks>
    internal void DemandSaves() => DecisionLog.Majority.DemandsSaves = true;

    /// <summary>Lists each server's Min and highest Done, which show in a failure message why old instances aren't forgotten.</summary>
    internal string DescribeForgetting()
    {
        var mins = Servers.Select(server => server.LastReportedMin);
        var dones = Servers.Select(server => DecisionLog.HighestDone(server) is { } done ? $"{done}" : "none");
        return $"the servers' Min is {string.Join(", ", mins)}, and their highest Done is {string.Join(", ", dones)}";
    }

    /// <summary>Returns the hint that ends the failure message about a server that keeps too much on its disk.</summary>
    internal string AdviceOnDisk(PaxosServer server) => $"{DescribeForgetting()}; look at the last save of {server}";

    /// <summary>Creates the object that a server's node runs, at every start and restart. By default, this is the Paxos itself.</summary>
    /// <param name="node">The node.</param>
    /// <param name="server">The server, whose Paxos already exists.</param>
    private protected virtual object Create(INode node, PaxosServer server) => server.Paxos!;

    /// <summary>Replaces the current group with a new one, which has agreed on nothing.</summary>
    private protected void StartGroup(string name)
    {
        var decisions = new DecisionLog();
        // AddGroup's callback captures this variable. The callback first runs in a later event, when the array has been assigned.
        PaxosServer[] servers = [];
        servers = [.. World.AddGroup(name, _size, (node, handle) => Boot(node, servers![handle.Id]))
            .Select(node => new PaxosServer(node, decisions))];
        // Set up the new log's check that a majority takes part in each decision. DecisionLog is still the previous group's log here.
        decisions.Majority.Servers = servers;
        decisions.Majority.DemandsSaves = DecisionLog.Majority.DemandsSaves;
        (Servers, DecisionLog) = (servers, decisions);
        // Supplies each server's state for failure reports. Other nodes, and servers that haven't booted yet, show nothing.
        World.ShowState(node => servers.FirstOrDefault(server => server.Node == node) is { Paxos: not null } server
            ? ShownState.Of(server, decisions, _isSequence)
            : null);
        // The Watch registers its checks with the world.
        _ = new Watch(World, servers, decisions, _isSequence);
    }

    // Runs in the node's first event after every start or restart, and constructs the student's Paxos anew.
    private object Boot(INode node, PaxosServer server)
    {
        server.Paxos = Subject.Create<IPaxos>(node);
        return Create(node, server);
    }

    /// <summary>Delays all messages between servers by seconds, except those between two of the <paramref name="quick"/> servers.</summary>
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

    /// <summary>Creates a fault injector with a random mix of cuts, pauses, crashes and other faults. Every mix also has the two repairs:
    /// healing the network, and restarting all servers.</summary>
    /// <remarks>Each fault in the second list has a 50 % chance of being in the mix. A fault has no time limit: it lasts until a later
    /// action undoes it. Changing either list changes the runs that existing seeds produce.</remarks>
    /// <param name="round">Selects the sequence of random numbers that decides the mix.</param>
    public FaultInjector Faults(int round = 0)
    {
        var faults = new ServerFaults<PaxosServer>(this);
        return new FaultInjector(this, RandomFor(round), [faults.Heal, faults.RestartAll],
        [
            faults.CutOffSome, CutOneWay, faults.PauseSome, faults.DriftClocks, faults.ChangeNetwork, SlowDown, faults.CrashSome,
            CrashAtEffect,
        ])
        {
            // The time until the next fault. Half of the time, it is so short that the next fault can hit between the phases of a ballot.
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
            var minDelay = random.Between(TimeSpan.Zero, 1.Seconds());
            Network.SetLatency(pair[0].Node, pair[1].Node, minDelay, minDelay + random.Between(TimeSpan.Zero, 1.Seconds()));
        }

        // Plans a crash of one random server, just before or after one of its next effects (actions such as a send or a save). The null
        // stands for any kind of effect.
        void CrashAtEffect(Random random)
        {
            var boundary = random.Next(2) == 0 ? Boundary.Before : Boundary.After;
            Draw(random, 1)[0].CrashAt(null, random.Next(1, 20), boundary);
        }
    }
}
