namespace Labs.PaxosLab.Tests;

/// <summary>The cluster for part A, in which a scenario plays the service on top of Paxos: it proposes values, and waits for
/// decisions.</summary>
/// <remarks>
/// <para>An <i>instance</i> is the choice of one value, and <c>sequence</c> is its number. Part A uses only instance 0, so a scenario calls
/// <see cref="Renew"/> to repeat an experiment. Part B's cluster derives from this one, and passes <c>isSequence</c> to turn on the checks
/// of forgetting.</para>
/// <para>The base class checks safety after every event, and keeps the <c>DecisionLog</c>: the instances in which any server has proposed
/// (<c>BegunInstances</c>), and their decisions. This class adds the waits for progress, which fail the trial at a rule's time
/// limit.</para>
/// </remarks>
public class PaxosCluster : PaxosGroup
{
    private const int InstancesListedMax = 8;

    private int _groupCount = 1;
    private int _valueCount;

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
        StartGroup($"paxos{++_groupCount}");
    }

    /// <summary>Returns a new, unique value.</summary>
    public string NextValue() => $"v{++_valueCount}";

    /// <summary>Returns the decided value of an instance; <see langword="null"/> if no server has reported a decision.</summary>
    public string? Decided(int sequence = 0) => DecisionLog.Decided(sequence);

    // ---- Proposing -----------------------------------------------------------------------------------------------------------

    /// <summary>Lets each of these servers propose a different value in an instance, unless the server is down or paused.</summary>
    /// <remarks>This doesn't wait for a decision. Shrinking reruns a failed trial with fewer faults and proposals. Pass
    /// <paramref name="isNeeded"/> as false if the scenario's checks still hold when shrinking leaves these proposals out.</remarks>
    public async Task StartAsync(IEnumerable<PaxosServer> servers, int sequence = 0, bool isNeeded = true)
    {
        foreach (var server in servers.ToList())
            await server.StartAsync(sequence, NextValue(), isNeeded);
    }

    // ---- What must be decided, and what must not -----------------------------------------------------------------------------

    /// <summary>Waits until these servers know the decision of an instance.</summary>
    /// <remarks>The limit is that of <see cref="Rules.Decision"/>, unless <paramref name="within"/> replaces it. <paramref name="what"/>
    /// completes "waiting for" in the message of a timeout.</remarks>
    public Task DecidesAsync(IReadOnlyList<PaxosServer> servers, int sequence = 0, TimeSpan? within = null, string what = "a decision") =>
        DecidesAsync(Rules.Decision.Plus((within - Rules.Decision.Limit) ?? TimeSpan.Zero), servers, sequence, what);

    /// <summary>Waits until these servers know the decision of an instance, within the limit of a rule.</summary>
    /// <remarks><c>AllHave</c> works like <c>All</c>, but also tells a timeout's report which servers lag, and which part of their state to
    /// compare.</remarks>
    public Task DecidesAsync(TimeRule rule, IReadOnlyList<PaxosServer> servers, int sequence, string what) => UntilAsync(
        rule,
        what,
        $"instance {sequence}, {Name(servers)}",
        () => AllHave(servers, server => server.HasDecided(sequence), ShownState.NameOfInstance(sequence)));

    /// <summary>Checks for some time that an undecided instance stays undecided, because no server can reach a majority.</summary>
    public async Task StaysUndecidedAsync(TimeSpan time, int sequence = 0)
    {
        // Ends the trial as inconclusive if a server can reach a majority after all, as in a replay with fewer servers.
        RequireMinority(Servers);
        var decidedBefore = Decided(sequence);
        await PassAsync(time);
        // An earlier decision is fine. So is any decision if this run shrinks a failure and has left out a fault.
        Rules.MajorityAccepts.Check(
            decidedBefore is not null || Decided(sequence) is not { } value || World.IsFaultSuppressed,
            $"\"{Decided(sequence)}\" was decided in instance {sequence}, but no server could reach a majority");
    }

    /// <summary>Ends all faults, starts the instance on all servers that don't know its decision, and waits until all servers know
    /// it.</summary>
    public async Task ConvergeAsync(int sequence = 0)
    {
        // Names this phase in a failure report. With line 0, the report points to the scenario instead of this helper.
        using var story = World.Announce("all faults end, and each server that doesn't know the decision proposes a value", line: 0);
        EndFaults();
        // Let restarted servers run their first event, which creates their Paxos.
        await PassAsync(PollInterval);
        await StartAsync(Servers.Where(server => !server.HasDecided(sequence)), sequence);
        await DecidesAsync(Rules.DecisionAfterFaults, Servers, sequence, "every server to learn the decision after the faults");
    }

    /// <summary>Lists the decisions that each server knows, for the message of a timeout.</summary>
    public override string Describe() =>
        string.Join(", ", Servers.Select(server => $"{server} {(server.IsUp ? Describe(server) : "is down")}"));

    // The server has forgotten the instances below its LastReportedMin, so those don't count as unknown.
    private string Describe(PaxosServer server)
    {
        var decided = DecisionLog.BegunInstances.Where(server.HasDecided).ToList();
        if (decided.Count == 0)
            return server.LastReportedMin == 0 ? "knows no decision" : $"knows no decision from instance {server.LastReportedMin} on";
        if (decided.Count <= InstancesListedMax)
            return $"knows the decision of {(decided.Count == 1 ? "instance" : "instances")} {string.Join(' ', decided)}";

        var unknown = DecisionLog.BegunInstances.Except(decided).Where(sequence => sequence >= server.LastReportedMin).ToList();
        string gap = unknown.Count == 0 ? "" : $" (not that of instance {unknown[0]})";
        return $"knows {decided.Count} decisions{gap}";
    }
}
