namespace Labs.PaxosLab.Tests;

/// <summary>Lets a scenario propose values to a group of Paxos servers, and wait for their decisions (part A).</summary>
/// <remarks>
/// <para>An <i>instance</i> is the choice of one value, and <c>sequence</c> is its number. Part A uses only instance 0. A typical
/// round:</para>
/// <code>
/// cluster.ConnectOnly(majority);           // inject a fault
/// await cluster.StartAsync([majority[0]]); // propose "v1", without waiting
/// await cluster.DecidesAsync(majority);    // fail unless these servers decide in time
/// await cluster.ConvergeAsync();           // end the fault, and make the others decide too
/// cluster.Renew();                         // get fresh servers for the next round
/// </code>
/// <para>The base class checks safety after every event, and this class adds the waits for progress. A correct server needn't learn a
/// decision that it has missed until it is asked to propose. So after faults, a wait must first make the undecided servers propose.</para>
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

    // Part B's cluster passes true: its servers decide a whole sequence of instances, and are also checked on forgetting old ones.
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
        // Plus adds to the rule's limit, so adding the difference makes the limit equal 'within'. If 'within' is null, nothing is added.
        DecidesAsync(Rules.Decision.Plus((within - Rules.Decision.Limit) ?? TimeSpan.Zero), servers, sequence, what);

    /// <summary>Waits until these servers know the decision of an instance, within the limit of a rule.</summary>
    /// <remarks>On a timeout, the report singles out the servers that lack the decision, and compares their state of this
    /// instance.</remarks>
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
        // The check passes if the instance was already decided before the wait, or if it is still undecided. It also passes in a shrinking
        // rerun that has left out a fault, because a majority may then have been connected.
        Rules.MajorityAccepts.Check(
            decidedBefore is not null || Decided(sequence) is not { } value || World.IsFaultSuppressed,
            $"\"{Decided(sequence)}\" was decided in instance {sequence}, but no server could reach a majority");
    }

    /// <summary>Ends all faults, starts the instance on all servers that don't know its decision, and waits until all servers know
    /// it.</summary>
    public async Task ConvergeAsync(int sequence = 0)
    {
        // Names this phase in a failure report. With line 0, the report points to the scenario instead of this helper.
        using var phase = World.Announce("all faults end, and each server that doesn't know the decision proposes a value", line: 0);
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
