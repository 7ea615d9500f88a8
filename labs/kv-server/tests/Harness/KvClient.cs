namespace Labs.KvServerLab.Tests;

/// <summary>A client, as a scenario uses it. It never exposes the student's object.</summary>
public sealed class KvClient(SimulatedNode node, KvCluster cluster)
    : VersionedClient<GetReply, PutResult>(node, cluster, cluster.History, Contract.Answers)
{
    private readonly KvCluster _cluster = cluster;

    // The lock objects that are between the call of AcquireAsync and the return of ReleaseAsync.
    private readonly HashSet<(string Name, int Holder, int Life)> _locksInUse = [];

    public override Task<GetReply> GetAsync(string key) => GetAsync(key, (ClientProgram client) => client.Clerk.GetAsync(key));

    public override Task<PutResult> PutAsync(string key, string value, long version) =>
        PutAsync(key, value, version, (ClientProgram client) => client.Clerk.PutAsync(key, value, version));

    /// <summary>Puts a value through a new clerk.</summary>
    public Task<PutResult> PutByNewClerkAsync(string key, string value, long version) =>
        PutAsync(key, value, version, (ClientProgram client) => client.NewClerk().PutAsync(key, value, version));

    // Where this lab's tests deliver a request twice, the reply to the copy never overtakes the first reply: see Networks.Twice.
    protected override bool IsMismatchSure => true;

    // ---- Locks ---------------------------------------------------------------------------------------------------------------

    /// <summary>Waits until a holder on this client has the lock.</summary>
    /// <remarks>If that holder is in use, the call first waits until its release has returned, as the contract promises.</remarks>
    /// <exception cref="NodeDownException">The client crashed before it got the lock.</exception>
    public async Task AcquireAsync(string name, int holder = 0)
    {
        int life = Node.Incarnation;
        while (IsUp && _locksInUse.Contains((name, holder, life)))
        {
            using var waiting = NoteWaitingCall();
            await _cluster.PassAsync(10.Milliseconds());
            if (Node.Incarnation != life)
                throw new NodeDownException(Node.Address);
        }

        if (IsUp)
            _locksInUse.Add((name, holder, life));
        var call = _cluster.Locks.Acquires(name, this, holder);
        await Node.InvokeAsync((ClientProgram client) => client.Lock(name, holder).AcquireAsync());
        _cluster.Locks.Acquired(call);
    }

    /// <summary>Releases the lock.</summary>
    /// <exception cref="NodeDownException">The client crashed before the release returned.</exception>
    public async Task ReleaseAsync(string name, int holder = 0)
    {
        var call = _cluster.Locks.Releases(name, this, holder);
        int life = Node.Incarnation;
        long answered = Node.CallsAnswered;
        await Node.InvokeAsync((ClientProgram client) => client.Lock(name, holder).ReleaseAsync());
        _locksInUse.Remove((name, holder, life));
        _cluster.Locks.Released(call);
        Rules.Released.Check(
            Node.CallsAnswered > answered || _cluster.IsReal,
            $"the release of \"{name}\" returned at {_cluster.Locks.MarkRelease(call, "no reply has come")}, before any reply had reached {this}");
    }

    // ---- Faults --------------------------------------------------------------------------------------------------------------

    /// <summary>Cuts the link from this client to the server.</summary>
    public void CutRequests() => _cluster.Network.Cut(Node, _cluster.Server);

    /// <summary>Cuts the link from the server to this client.</summary>
    public void CutReplies() => _cluster.Network.Cut(_cluster.Server, Node);

    /// <summary>Sets the range of delays for messages between this client and the server.</summary>
    public void SlowDown(TimeSpan least, TimeSpan most)
    {
        _cluster.Network.SetLatency(Node, _cluster.Server, least, most);
        _cluster.Network.SetLatency(_cluster.Server, Node, least, most);
    }

    /// <summary>Reconnects this client with the server, in both directions.</summary>
    public void Reconnect() => _cluster.Network.Reconnect(Node);
}
