using Labs.KvRaftLab;
using Labs.KvRaftLab.Tests;

namespace Labs.ShardKvLab.Tests;

/// <summary>Lets a test run gets, puts and transactions through the student's client library (the <i>clerk</i>) on one simulated
/// node.</summary>
/// <remarks>
/// <para>A clerk is promised one call at a time, so an operation on a busy client waits for the earlier operations. <c>GetAsync</c> and
/// <c>PutAsync</c> are recorded in the cluster's history, which checks them for linearizability. That history can't represent transactions.
/// So for a key that transactions change, use the unrecorded get and put: <see cref="LookAsync"/> and
/// <see cref="PutUnrecordedAsync"/>.</para>
/// <para>Much of this class detects a clerk that needlessly returns <c>Maybe</c> ("my put may have been executed"). For example:</para>
/// <list type="number">
/// <item>A key has version 1. The test puts it with version 0, so the result should be <c>VersionMismatch</c>.</item>
/// <item>The clerk has forgotten the group's leader, and asks a follower, which says "I don't lead". That leaves the outcome open, because
/// a former leader may have proposed the put before it was replaced.</item>
/// <item>The clerk resends the put to the leader, which reports another version. The first request could have created that version, so the
/// clerk returns <c>Maybe</c>.</item>
/// </list>
/// <para><c>MismatchesAsync</c> makes such a put. If it gets <c>Maybe</c> without an excuse, it reports one of two rules as broken:
/// <see cref="Rules.RememberLeader"/> if the clerk asked a follower, and <see cref="Rules.Maybe"/> if it did not.</para>
/// </remarks>
public sealed class Client(SimulatedNode node, ShardCluster cluster)
    : VersionedClient<GetReply, PutResult>(node, cluster, cluster.History, Contract.Answers)
{
    private readonly ShardCluster _cluster = cluster;
    private ClerkCall? _lastCall;

    /// <summary>The pending get or put, for <see cref="OperationWatch"/> to time; null if there is none, or if it is a
    /// transaction.</summary>
    internal ClerkCall? OpenCall => _lastCall is { Result.IsCompleted: false } ? _lastCall : null;

    /// <summary>Whether a search (a random scenario) has duplicated a request of this client's current operation.</summary>
    /// <remarks>A put may then return <c>VersionMismatch</c> although it was executed, because its duplicate found the version that the put
    /// itself had created. The search sets and clears this flag.</remarks>
    internal bool WasDuplicated { get; set; }

    // The base class distrusts VersionMismatch if the whole network duplicates requests. This adds duplicates aimed at this one client. The
    // history records a distrusted VersionMismatch as Maybe.
    protected override bool IsMismatchSure => base.IsMismatchSure && !WasDuplicated;

    private long UnansweredCalls => Node.Calls - Node.CallsAnswered;

    // These overrides call the base class's overloads, which record the operation and enforce the cluster's time limit, Patience.
    public override Task<GetReply> GetAsync(string key) =>
        BeginAsync("gets", key, () => GetAsync(key, (IShardClerk clerk) => clerk.GetAsync(key)));

    public override Task<PutResult> PutAsync(string key, string value, long version) =>
        BeginAsync("puts", key, () => PutAsync(key, value, version, (IShardClerk clerk) => clerk.PutAsync(key, value, version)));

    /// <summary>Puts a value, and fails the trial unless the result is <c>Ok</c>.</summary>
    /// <remarks>Use it only with the right version, while there are no faults and no other client puts this key.</remarks>
    public Task PutsAsync(string key, string value, long version) => PutsAsync(key, value, version, PutResult.Ok);

    /// <summary>Puts a value with a wrong version, and fails the trial unless the result is <c>VersionMismatch</c>.</summary>
    /// <remarks>
    /// <para>Use it only without faults, and after the key's group has answered this clerk.</para>
    /// <para>A call with three arguments always binds to this overload. To select one of the next two, name an extra argument. They differ
    /// in how they detect that a follower was asked. The one with <c>newOwner</c> looks at the servers in <see cref="ShardCluster.Asked"/>,
    /// which is exact, so prefer it. The one with <c>requests</c> only counts, but works for any client, and without that list.</para>
    /// </remarks>
    internal Task MismatchesAsync(string key, string value, long version) => _cluster.Asked is null
        ? MismatchesAsync(key, value, version, requests: 1)
        : MismatchesAsync(key, value, version, newOwner: null);

    /// <summary>Expects <c>VersionMismatch</c>, and finds the cause of a <c>Maybe</c> by counting the clerk's requests.</summary>
    /// <param name="requests">The number of requests that a clerk needs if it asks no follower, including its reads of the configuration
    /// store. Any further request is taken to have gone to a follower.</param>
    internal async Task MismatchesAsync(string key, string value, long version, int requests = 1)
    {
        long callsBefore = Node.Calls;
        var result = await PutAsync(key, value, version);
        long sent = Node.Calls - callsBefore;
        if (CheckResultAndDescribeMaybe(key, value, version, result) is not { } error)
            return;

        throw sent > requests
            ? Rules.RememberLeader.Broken($"{error}; its clerk sent {sent} requests to the store and the groups, although the leader has not changed")
            : Rules.Maybe.Broken($"{error}, but each of its requests got an answer");
    }

    /// <summary>Expects <c>VersionMismatch</c>, and finds the cause of a <c>Maybe</c> from the servers that the clerk has asked.</summary>
    /// <remarks>This works only for client 0, because <see cref="ShardCluster.Asked"/> records no other client's requests.</remarks>
    /// <param name="newOwner">The group to which the key's shard moves, if any. Asking its followers excuses a <c>Maybe</c>, because a
    /// clerk may forget the leaders when it reads a new configuration.</param>
    /// <param name="mayWait">Whether the key may be frozen for a move, or locked by a transaction. A server may then hold the request until
    /// it times out, so an unanswered request excuses a <c>Maybe</c>.</param>
    internal async Task MismatchesAsync(string key, string value, long version, Group? newOwner = null, bool mayWait = false)
    {
        var asked = _cluster.Asked ?? throw new InvalidOperationException("set ShardCluster.Asked before the clients start");
        asked.Clear();
        long unansweredBefore = UnansweredCalls;
        var result = await PutAsync(key, value, version);
        if (CheckResultAndDescribeMaybe(key, value, version, result) is not { } error
            || (mayWait && UnansweredCalls > unansweredBefore))
            return;

        var askedFollowers = _cluster.Groups.SelectMany(group => group.Servers)
            .Where(server => !server.Leads && asked.Contains(server.Node.Address))
            .ToList();
        // Only a request to a follower can explain the Maybe. That follower must belong to newOwner, or else the clerk forgot a leader.
        Rules.Maybe.Check(askedFollowers.Count > 0, $"{error}, although its clerk asked no follower, and no message was lost");
        if (askedFollowers.Except(newOwner?.Servers ?? []).FirstOrDefault() is { } follower)
            throw Rules.RememberLeader.Broken($"{error}; its clerk asked the follower {follower}, although the leader had answered before");
    }

    /// <summary>Gets a key without recording it in the history. The time limit <c>Patience</c> doesn't apply.</summary>
    /// <exception cref="NodeDownException">The client crashed before the operation returned.</exception>
    public Task<GetReply> LookAsync(string key) => BeginAsync("gets", key, () =>
    {
        var get = Node.InvokeAsync((IShardClerk clerk) => clerk.GetAsync(key));
        _cluster.RecordGet(this, key, get); // The history won't see this reply, so have it checked for null when the trial ends.
        return get;
    });

    /// <summary>Puts a value without recording it in the history. The time limit <c>Patience</c> doesn't apply.</summary>
    internal Task<PutResult> PutUnrecordedAsync(string key, string value, long version) =>
        BeginAsync("puts", key, () => Node.InvokeAsync((IShardClerk clerk) => clerk.PutAsync(key, value, version)));

    /// <summary>Executes several puts as one transaction, without recording it in the history.</summary>
    /// <returns>Whether the transaction committed.</returns>
    /// <exception cref="NodeDownException">The client crashed before the transaction returned.</exception>
    public Task<bool> PutAllAsync(IReadOnlyList<Put> puts) =>
        OneAtATimeAsync(() => Node.InvokeAsync((IShardClerk clerk) => clerk.PutAllAsync([.. puts])));

    /// <summary>Queues a get or put behind the earlier operations, and exposes it as <see cref="OpenCall"/> while it runs.</summary>
    private Task<T> BeginAsync<T>(string verb, string key, Func<Task<T>> call) => OneAtATimeAsync(() =>
    {
        var result = call();
        _lastCall = new ClerkCall(this, verb, key, _cluster.World.Now, result);
        return result;
    });

    /// <summary>Fails the trial unless a put with a wrong version has returned <c>VersionMismatch</c> or <c>Maybe</c>.</summary>
    /// <returns>Null if the put has passed the test. For a <c>Maybe</c> in the simulator, the first half of a failure message: the caller
    /// must then find an excuse, or append the cause and throw.</returns>
    private string? CheckResultAndDescribeMaybe(string key, string value, long version, PutResult result)
    {
        if (result == PutResult.VersionMismatch)
            return null;

        string error = $"{this} puts \"{value}\" in \"{key}\" with version {version} and is told {result} instead of VersionMismatch";
        Rules.RightAnswer.Check(result == PutResult.Maybe, error);
        // Outside the simulator, a server may reply late even without faults. The clerk then resends, and can't be sure of the result.
        return _cluster.IsReal ? null : error;
    }
}
