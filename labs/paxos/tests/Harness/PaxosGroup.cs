namespace Labs.PaxosLab.Tests;

/// <summary>Starts a group of servers that each run the student's Paxos, checks their safety, and offers faults to inject.</summary>
/// <remarks>
/// <para>This is the base of all the lab's clusters. Thanks to it, a scenario needn't check safety itself. For example:</para>
/// <list type="number">
/// <item>Server 0 is told to propose "a" in instance 3 (one numbered agreement). The <see cref="DecisionLog"/> records that
/// proposal.</item>
/// <item>After each event of a server, <see cref="Watch"/> asks that server what it has decided, and compares the answer with the
/// log.</item>
/// <item>The trial fails at once if a server reports a value that nobody proposed in instance 3, or if two servers disagree.</item>
/// </list>
/// <para>From part B on, a service calls <c>Done</c> for the instances that it no longer needs. A server's <c>Min</c>, the first instance
/// that it has not forgotten, is checked against these calls. So every call of <c>Start</c> or <c>Done</c> must be recorded in the log, as
/// <see cref="PaxosServer"/> and <see cref="PaxosSpy"/> do. Otherwise, correct solutions fail.</para>
/// </remarks>
public abstract class PaxosGroup : Cluster<PaxosServer>
{
    private readonly int _size;

    // True in parts B and C, which have many instances. In part A, Min must not be read, because the student hasn't written it yet.
    private readonly bool _checksMin;

    /// <summary>Starts the servers.</summary>
    private protected PaxosGroup(Trial trial, bool isSequence)
        : base(trial)
    {
        (_size, _checksMin) = (trial.Servers, isSequence);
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

    /// <summary>Starts a new group, which has agreed on nothing, and makes <c>Servers</c> and <see cref="DecisionLog"/> refer to
    /// it.</summary>
    /// <remarks>The previous group's nodes stay in the world, so crash them first. Their Watch stays registered too, with their own log,
    /// but ignores the new servers.</remarks>
    private protected void StartGroup(string name)
    {
        var newLog = new DecisionLog();
        // The boot callback needs the PaxosServer handles, but these are made from the nodes that AddGroup returns. So the callback
        // captures this variable. That is safe, because nodes boot only in a later event, after the assignment.
        PaxosServer[] servers = [];
        servers = [.. World.AddGroup(name, _size, (node, handle) => Boot(node, servers![handle.Id]))
            .Select(node => new PaxosServer(node, newLog))];
        // Set up the check that a majority takes part in each decision. It inherits DemandsSaves from the previous group's log.
        newLog.Majority.Servers = servers;
        newLog.Majority.DemandsSaves = DecisionLog.Majority.DemandsSaves;
        (Servers, DecisionLog) = (servers, newLog);
        // Supplies each server's state for failure reports. Other nodes, and servers that haven't booted yet, show nothing.
        World.ShowState(node => servers.FirstOrDefault(server => server.Node == node) is { Paxos: not null } server
            ? ShownState.Of(server, newLog, _checksMin)
            : null);
        // The Watch registers its checks with the world.
        _ = new Watch(World, servers, newLog, _checksMin);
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
            faults.CutOffSome, CutRandomLink, faults.PauseSome, faults.DriftClocks, faults.ChangeNetwork, SlowRandomLink,
            faults.CrashSome, CrashAtEffect,
        ])
        {
            // The time until the next fault. Half of the time, it is so short that the next fault can hit between the phases of a ballot.
            Duration = random => random.Next(2) == 0
                ? random.Between(TimeSpan.Zero, 5.Milliseconds())
                : random.Between(5.Milliseconds(), 400.Milliseconds()),
        };

        void CutRandomLink(Random random)
        {
            var pair = Shuffled(random);
            this.CutOneWay(pair[0], pair[1]);
        }

        void SlowRandomLink(Random random)
        {
            var pair = Shuffled(random);
            var minDelay = random.Between(TimeSpan.Zero, 1.Seconds());
            Network.SetLatency(pair[0].Node, pair[1].Node, minDelay, minDelay + random.Between(TimeSpan.Zero, 1.Seconds()));
        }

        // Plans a crash of one random server, just before or after one of its next actions of any kind, such as a send or a save.
        void CrashAtEffect(Random random)
        {
            var boundary = random.Next(2) == 0 ? Boundary.Before : Boundary.After;
            Draw(random, count: 1)[0].CrashAt(kind: null, ordinal: random.Next(1, 20), boundary);
        }
    }
}
