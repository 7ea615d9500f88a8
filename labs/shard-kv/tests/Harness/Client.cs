using Labs.KvRaftLab;
using Labs.KvRaftLab.Tests;

namespace Labs.ShardKvLab.Tests;

/// <summary>A client, as a scenario uses it. If it is busy, an operation waits for the earlier ones.</summary>
public sealed class Client(SimulatedNode node, ShardCluster cluster)
    : VersionedClient<GetReply, PutResult>(node, cluster, cluster.History, Contract.Answers)
{
    private readonly ShardCluster _cluster = cluster;
    private ClerkCall? _lastCall;

    /// <summary>The get or put that has not returned yet; null if there is none.</summary>
    internal ClerkCall? OpenCall => _lastCall is { Result.IsCompleted: false } ? _lastCall : null;

    /// <summary>Whether a search has duplicated one of its requests during its current operation.</summary>
    internal bool WasDuplicated { get; set; }

    protected override bool IsMismatchSure => base.IsMismatchSure && !WasDuplicated;

    private long UnansweredCalls => Node.Calls - Node.CallsAnswered;

    public override Task<GetReply> GetAsync(string key) =>
        BeginAsync("gets", key, () => GetAsync(key, (IShardClerk clerk) => clerk.GetAsync(key)));

    public override Task<PutResult> PutAsync(string key, string value, long version) =>
        BeginAsync("puts", key, () => PutAsync(key, value, version, (IShardClerk clerk) => clerk.PutAsync(key, value, version)));

    /// <summary>Puts a value with the right version, without faults and without other clients that put this key.</summary>
    public Task PutsAsync(string key, string value, long version) => PutsAsync(key, value, version, PutResult.Ok);

    /// <summary>Puts a value with a wrong version, without faults, after the clerk has got an answer from the key's group.</summary>
    internal Task MismatchesAsync(string key, string value, long version) => _cluster.Asked is null
        ? MismatchesAsync(key, value, version, requests: 1)
        : MismatchesAsync(key, value, version, newOwner: null);

    /// <summary>Puts a value with a wrong version. If the clerk answers <c>Maybe</c>, the number of its requests tells why.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="version">The wrong version.</param>
    /// <param name="requests">The number of requests that a clerk needs if it asks no follower.</param>
    internal async Task MismatchesAsync(string key, string value, long version, int requests = 1)
    {
        long before = Node.Calls;
        var result = await PutAsync(key, value, version);
        long sent = Node.Calls - before;
        if (WrongMaybe(key, value, version, result) is not { } told)
            return;

        throw sent > requests
            ? Rules.RememberLeader.Broken($"{told}; its clerk sent {sent} requests to the store and the groups, although the leader has not changed")
            : Rules.Maybe.Broken($"{told}, but each of its requests got an answer");
    }

    /// <summary>Puts a value with a wrong version. If the clerk answers <c>Maybe</c>, <see cref="ShardCluster.Asked"/> tells why.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="version">The wrong version.</param>
    /// <param name="newOwner">The group to which the key's shard moves. The clerk may forget its leader with the new configuration.</param>
    /// <param name="mayWait">Whether the key is frozen or locked, so that a server may hold the request until it times out.</param>
    internal async Task MismatchesAsync(string key, string value, long version, Group? newOwner = null, bool mayWait = false)
    {
        var asked = _cluster.Asked ?? throw new InvalidOperationException("set ShardCluster.Asked before the clients start");
        asked.Clear();
        long unansweredBefore = UnansweredCalls;
        var result = await PutAsync(key, value, version);
        if (WrongMaybe(key, value, version, result) is not { } told || (mayWait && UnansweredCalls > unansweredBefore))
            return;

        var followers = _cluster.Groups.SelectMany(group => group.Servers)
            .Where(server => !server.Leads && asked.Contains(server.Node.Address))
            .ToList();
        Rules.Maybe.Check(followers.Count > 0, $"{told}, although its clerk asked no follower, and no message was lost");
        if (followers.Except(newOwner?.Servers ?? []).FirstOrDefault() is { } follower)
            throw Rules.RememberLeader.Broken($"{told}; its clerk asked the follower {follower}, although the leader had answered before");
    }

    /// <summary>Gets a key without recording it in the history, which can't represent transactions.</summary>
    /// <exception cref="NodeDownException">The client crashed before the operation returned.</exception>
    public Task<GetReply> LookAsync(string key) => BeginAsync("gets", key, () =>
    {
        var get = Node.InvokeAsync((IShardClerk clerk) => clerk.GetAsync(key));
        _cluster.NoteGet(this, key, get);
        return get;
    });

    /// <summary>Puts a value without recording it in the history.</summary>
    internal Task<PutResult> PutUnrecordedAsync(string key, string value, long version) =>
        BeginAsync("puts", key, () => Node.InvokeAsync((IShardClerk clerk) => clerk.PutAsync(key, value, version)));

    /// <summary>Does several puts as one transaction.</summary>
    /// <returns>Whether the puts were done.</returns>
    /// <exception cref="NodeDownException">The client crashed before the transaction returned.</exception>
    public Task<bool> PutAllAsync(IReadOnlyList<Put> puts) =>
        OneAtATimeAsync(() => Node.InvokeAsync((IShardClerk clerk) => clerk.PutAllAsync([.. puts])));

    private Task<T> BeginAsync<T>(string verb, string key, Func<Task<T>> call) => OneAtATimeAsync(() =>
    {
        var result = call();
        _lastCall = new ClerkCall(this, verb, key, _cluster.World.Now, result);
        return result;
    });

    /// <summary>Checks the result of a put with a wrong version. Returns the words for a suspect <c>Maybe</c>, or null.</summary>
    private string? WrongMaybe(string key, string value, long version, PutResult result)
    {
        if (result == PutResult.VersionMismatch)
            return null;

        string told = $"{this} puts \"{value}\" in \"{key}\" with version {version} and is told {result} instead of VersionMismatch";
        Rules.RightAnswer.Check(result == PutResult.Maybe, told);
        // A real server may answer late even without faults. The clerk then sends the request again, and can't be sure of the result.
        return _cluster.IsReal ? null : told;
    }
}
