namespace Labs.PaxosLab.Tests;

/// <summary>Servers that agree on one value, for part A. Part B extends them to a sequence of values.</summary>
public class PaxosCluster : PaxosGroup
{
    private const int InstancesListedMax = 8;

    private int _groups = 1;
    private int _values;

    /// <summary>Starts the servers.</summary>
    public PaxosCluster(Trial trial)
        : this(trial, isSequence: false)
    {
    }

    private protected PaxosCluster(Trial trial, bool isSequence)
        : base(trial, isSequence)
    {
    }

    /// <summary>Shuts down the current group and starts a new one, which has agreed on nothing.</summary>
    public void Renew()
    {
        EndFaults();
        CrashAll();
        StartGroup($"paxos{++_groups}");
    }

    /// <summary>Returns a new, unique value.</summary>
    public string NextValue() => $"v{++_values}";

    /// <summary>Returns the decided value of an instance; <see langword="null"/> if no server has reported a decision.</summary>
    public string? Decided(int sequence = 0) => DecisionLog.Decided(sequence);

    // ---- Proposing -----------------------------------------------------------------------------------------------------------

    /// <summary>Lets each of these servers that is up propose a different value in an instance.</summary>
    public async Task StartAsync(IEnumerable<PaxosServer> servers, int sequence = 0, bool isNeeded = true)
    {
        foreach (var server in servers.ToList())
            await server.StartAsync(sequence, NextValue(), isNeeded);
    }

    // ---- What must be decided, and what must not -----------------------------------------------------------------------------

    /// <summary>Waits until these servers know the decision of an instance.</summary>
    public Task DecidesAsync(IReadOnlyList<PaxosServer> servers, int sequence = 0, TimeSpan? within = null, string what = "a decision") =>
        DecidesAsync(Rules.Decision.Plus((within - Rules.Decision.Limit) ?? TimeSpan.Zero), servers, sequence, what);

    /// <summary>Waits until these servers know the decision of an instance, within the limit of a rule.</summary>
    public Task DecidesAsync(TimeRule rule, IReadOnlyList<PaxosServer> servers, int sequence, string what) => UntilAsync(
        rule,
        what,
        $"instance {sequence}, {Name(servers)}",
        () => AllHave(servers, server => server.HasDecided(sequence), ShownState.NameOf(sequence)));

    /// <summary>Checks for some time that an undecided instance stays undecided, because no server can reach a majority.</summary>
    public async Task StaysUndecidedAsync(TimeSpan time, int sequence = 0)
    {
        RequireMinority(Servers);
        var before = Decided(sequence);
        await PassAsync(time);
        Rules.MajorityAccepts.Check(
            before is not null || Decided(sequence) is not { } value || World.IsFaultSuppressed,
            $"\"{Decided(sequence)}\" was decided in instance {sequence}, but no server could reach a majority");
    }

    /// <summary>Ends all faults, starts the instance on all servers that don't know its decision, and waits until all servers know
    /// it.</summary>
    public async Task ConvergeAsync(int sequence = 0)
    {
        using var story = World.Announce("all faults end, and each server that doesn't know the decision proposes a value", line: 0);
        EndFaults();
        // Lets restarted servers run their first events.
        await PassAsync(PollInterval);
        await StartAsync(Servers.Where(server => !server.HasDecided(sequence)), sequence);
        await DecidesAsync(Rules.DecisionAfterFaults, Servers, sequence, "every server to learn the decision after the faults");
    }

    public override string Describe() =>
        string.Join(", ", Servers.Select(server => $"{server} {(server.IsUp ? Describe(server) : "is down")}"));

    private string Describe(PaxosServer server)
    {
        var decided = DecisionLog.Begun.Where(server.HasDecided).ToList();
        if (decided.Count == 0)
            return server.LastMin == 0 ? "knows no decision" : $"knows no decision from instance {server.LastMin} on";
        if (decided.Count <= InstancesListedMax)
            return $"knows the decision of {(decided.Count == 1 ? "instance" : "instances")} {string.Join(' ', decided)}";

        var unknown = DecisionLog.Begun.Except(decided).Where(sequence => sequence >= server.LastMin).ToList();
        string gap = unknown.Count == 0 ? "" : $" (not that of instance {unknown[0]})";
        return $"knows {decided.Count} decisions{gap}";
    }
}
