namespace Labs.PaxosLab.Tests;

/// <summary>Servers that agree on a sequence of values, for part B.</summary>
public sealed class SequenceCluster : PaxosCluster
{
    private int _next;

    /// <summary>Starts the servers.</summary>
    public SequenceCluster(Trial trial)
        : base(trial, isSequence: true) => World.AddInvariant(new MaxWatch(this).Check);

    /// <summary>Returns the next instance that this counter has not given out, starting with 0.</summary>
    public int Next() => _next++;

    /// <summary>Returns the next instances that this counter has not given out.</summary>
    public IReadOnlyList<int> Next(int count) => [.. Enumerable.Range(0, count).Select(_ => Next())];

    /// <summary>Lets <see cref="Next()"/> continue after the highest instance that any server has begun.</summary>
    public void SkipBegun() => _next = DecisionLog.Begun.Max + 1;

    /// <summary>Returns a new, unique value of the given length.</summary>
    public string NextValue(int letters) => NextValue().PadRight(letters, '.');

    /// <summary>Starts a new instance on one of these servers, and waits until all of them know the decision.</summary>
    public async Task<int> AgreeAsync(Random random, IReadOnlyList<PaxosServer> among)
    {
        var sequence = Next();
        await StartAsync([among[random.Next(among.Count)]], sequence);
        await DecidesAsync(among, sequence);
        return sequence;
    }

    /// <summary>Calls Done on every server, and lets the servers exchange messages until all have forgotten the instances.</summary>
    public Task ForgetAsync(int upTo) => ForgetAsync(upTo, restarts: false);

    /// <summary>Does the same, but all servers may restart before the last call of Done. No service repeats its call.</summary>
    public async Task ForgetAsync(int upTo, bool restarts)
    {
        foreach (var server in Servers.Skip(1))
            await server.DoneAsync(upTo);
        // The servers tell each other, so they must have saved it.
        await GossipAsync();
        if (restarts)
        {
            CrashAll();
            RestartAll();
            await PassAsync(1.Milliseconds());
        }

        await Servers[0].DoneAsync(upTo);
        await GossipAsync();
        await MinIsAsync(upTo + 1);
    }

    /// <summary>Lets every server propose in a new instance, one after the other, so that each server hears from all others.</summary>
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
    public Task MinIsAsync(int min) => UntilAsync(
        Rules.MinRises,
        "every server to report the right Min",
        $"it should be {min}",
        () => AllHave(Servers, server => server.Min == min, ShownState.Min));

    /// <summary>Checks that no server has saved too much.</summary>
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
        using var story = World.Announce("all faults end, and each server proposes in the instances whose decisions it lacks", line: 0);
        EndFaults();
        // Lets restarted servers run their first events.
        await PassAsync(PollInterval);
        foreach (var sequence in DecisionLog.Begun.ToList())
            await StartAsync(Servers.Where(server => !Knows(server, sequence)), sequence);
        await UntilAsync(
            Rules.DecisionAfterFaults,
            "every server to learn the decisions after the faults",
            $"{DecisionLog.Begun.Count} instances",
            () => DecisionLog.Begun.All(sequence => AllHave(Servers, server => Knows(server, sequence), ShownState.NameOf(sequence))));
    }

    public override string Describe() => $"{DescribeForgetting()}; {base.Describe()}";

    private static bool Knows(PaxosServer server, int sequence) => server.Status(sequence) is { Fate: not Fate.Pending };
}
