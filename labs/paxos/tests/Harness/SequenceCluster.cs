namespace Labs.PaxosLab.Tests;

/// <summary>Lets a scenario make Paxos servers decide a series of values, and then forget the old ones (part B).</summary>
/// <remarks>
/// <para>Each value is decided in a numbered <i>instance</i>. The scenario plays each server's service, and calls <c>Done(n)</c> when it no
/// longer needs the instances up to n. A server forgets the instances below its <c>Min</c>, which is one more than the lowest Done of all
/// servers. For example, with three fresh servers:</para>
/// <list type="number">
/// <item>Five calls of <see cref="AgreeAsync"/> get instances 0 to 4 decided.</item>
/// <item>All services call Done(4). Min may still be 0, because a solution needn't send extra messages to spread the Done values.</item>
/// <item><see cref="GossipAsync"/> gets instances 5 to 7 decided, whose messages carry the Done values.</item>
/// <item><see cref="MinIsAsync"/> waits until Min is 5 everywhere.</item>
/// </list>
/// <para>Never expect Min to rise without step 3.</para>
/// </remarks>
public sealed class SequenceCluster : PaxosCluster
{
    private int _next;

    /// <summary>Starts the servers.</summary>
    /// <remarks>A server's <c>Max</c> is the highest instance that it has heard of. After every event, <see cref="MaxWatch"/> checks that
    /// Max hasn't decreased without a restart, and doesn't exceed the highest instance that was started.</remarks>
    public SequenceCluster(Trial trial)
        : base(trial, isSequence: true) => World.AddInvariant(new MaxWatch(this).Check);

    /// <summary>Allocates the next instance number, starting with 0.</summary>
    /// <remarks>If instances were begun with numbers from elsewhere, call <see cref="SkipBegunInstances"/> first.</remarks>
    public int Next() => _next++;

    /// <summary>Allocates several consecutive instance numbers.</summary>
    public IReadOnlyList<int> Next(int count) => [.. Enumerable.Range(0, count).Select(_ => Next())];

    /// <summary>Lets <see cref="Next()"/> continue after the highest instance that any server has begun.</summary>
    public void SkipBegunInstances() => _next = DecisionLog.BegunInstances.Max + 1;

    /// <summary>Returns a new, unique value to propose, such as "v7...", padded with dots to the given length.</summary>
    public string NextValue(int letters) => NextValue().PadRight(letters, '.');

    /// <summary>Starts a new instance on one of these servers, waits until all of them know the decision, and returns its number.</summary>
    public async Task<int> AgreeAsync(Random random, IReadOnlyList<PaxosServer> among)
    {
        var sequence = Next();
        await StartAsync([among[random.Next(among.Count)]], sequence);
        await DecidesAsync(among, sequence);
        return sequence;
    }

    /// <summary>Calls Done on every server, and lets the servers exchange messages until all have forgotten the instances up to and
    /// including <paramref name="upTo"/>.</summary>
    public Task ForgetAsync(int upTo) => ForgetAsync(upTo, restarts: false);

    /// <summary>Like <see cref="ForgetAsync(int)"/>, but can crash and restart all servers before the last server calls Done.</summary>
    /// <remarks>The earlier calls of Done are not repeated after the restart, so Min can rise only if they were saved.</remarks>
    public async Task ForgetAsync(int upTo, bool restarts)
    {
        foreach (var server in Servers.Skip(1))
            await server.DoneAsync(upTo);
        // The README requires a server to save its Done only before others hear of it. This gossip makes them hear of it, so that even a
        // server that saves as late as allowed has saved before the crash.
        await GossipAsync();
        if (restarts)
        {
            CrashAll();
            RestartAll();
            // Let the restarted servers boot before Done is called.
            await PassAsync(1.Milliseconds());
        }

        await Servers[0].DoneAsync(upTo);
        await GossipAsync();
        await MinIsAsync(upTo + 1);
    }

    /// <summary>Lets every server propose in a new instance, one after the other, so that each server hears from all others.</summary>
    /// <remarks>Gossip often follows faults or restarts, so each decision gets the longer time limit for that case.</remarks>
    public async Task GossipAsync()
    {
        foreach (var server in Servers)
        {
            var sequence = Next();
            await StartAsync([server], sequence);
            await DecidesAsync(Rules.DecisionAfterFaults, [server], sequence, "the proposer to learn the decision");
        }
    }

    /// <summary>Waits until Min has this value on every server.</summary>
    /// <remarks>On a timeout, the report singles out the servers whose Min differs.</remarks>
    public Task MinIsAsync(int min) => UntilAsync(
        Rules.MinRises,
        "every server to report the right Min",
        $"it should be {min}",
        () => AllHave(Servers, server => server.Min == min, ShownState.Min));

    /// <summary>Checks that every server's saved state is small. Call it after nearly all instances have been forgotten.</summary>
    /// <remarks>The service's snapshot, whose size is the lambda's second argument, doesn't count.</remarks>
    public void CheckMemory()
    {
        foreach (var server in Servers)
            Rules.SavedState.CheckDisk(
                server.Node,
                (state, _) => state,
                "bytes of saved state after nearly all instances were forgotten",
                AdviceOnDisk(server));
    }

    /// <summary>Ends all faults, starts each instance on the servers that don't know its decision, and waits until all servers know all
    /// decisions.</summary>
    public async Task ConvergeAllAsync()
    {
        // Names this phase in a failure report. With line 0, the report points to the scenario instead of this helper.
        using var phase = World.Announce("all faults end, and each server proposes in the instances whose decisions it lacks", line: 0);
        EndFaults();
        // Let restarted servers run their first event, which creates their Paxos.
        await PassAsync(PollInterval);
        foreach (var sequence in DecisionLog.BegunInstances.ToList())
            await StartAsync(Servers.Where(server => !Knows(server, sequence)), sequence);
        await UntilAsync(
            Rules.DecisionAfterFaults,
            "every server to learn the decisions after the faults",
            $"{DecisionLog.BegunInstances.Count} instances",
            () => DecisionLog.BegunInstances.All(sequence =>
                AllHave(Servers, server => Knows(server, sequence), ShownState.NameOfInstance(sequence))));
    }

    // The servers' state for the message of a timeout.
    public override string Describe() => $"{DescribeForgetting()}; {base.Describe()}";

    // A forgotten instance counts as known, because the server can't learn its decision again.
    private static bool Knows(PaxosServer server, int sequence) => server.Status(sequence) is { Fate: not Fate.Pending };
}
