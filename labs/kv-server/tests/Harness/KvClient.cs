namespace Labs.KvServerLab.Tests;

/// <summary>Lets a scenario call the student's code on one simulated client, and disturb that client's link to the server.</summary>
/// <remarks>
/// <para>This class never hands out the student's objects, so that every call is checked. For example, <c>AcquireAsync("l")</c>:</para>
/// <list type="number">
/// <item>records the call in <see cref="LockWatch"/>;</item>
/// <item>runs the student's method on the client's node, where a <see cref="ClientProgram"/> owns the student's objects;</item>
/// <item>records the return, which fails the trial if someone else holds "l".</item>
/// </list>
/// <para>The base class does the same for gets and puts, which go to the student's client library, the <i>clerk</i>.</para>
/// <para>A crash destroys the student's objects, but not this one. Pending calls, and calls while the node is down, throw
/// <see cref="NodeDownException"/>.</para>
/// </remarks>
public sealed class KvClient(SimulatedNode node, KvCluster cluster)
    : VersionedClient<GetReply, PutResult>(node, cluster, cluster.History, Contract.Answers)
{
    private readonly KvCluster _cluster = cluster;

    // The lock objects that are between the call of AcquireAsync and the return of ReleaseAsync. The key includes the node's incarnation
    // (its number of starts), because a restarted client has new objects, which are not in use.
    private readonly HashSet<(string Name, int Holder, int Incarnation)> _locksInUse = [];

    public override Task<GetReply> GetAsync(string key) => GetAsync(key, (ClientProgram client) => client.Clerk.GetAsync(key));

    public override Task<PutResult> PutAsync(string key, string value, long version) =>
        PutAsync(key, value, version, (ClientProgram client) => client.Clerk.PutAsync(key, value, version));

    /// <summary>Puts a value through a clerk that is created for this one call.</summary>
    public Task<PutResult> PutByNewClerkAsync(string key, string value, long version) =>
        PutAsync(key, value, version, (ClientProgram client) => client.CreateClerk().PutAsync(key, value, version));

    // A put that returns VersionMismatch must not have been executed. By default, that is not checked on a network that duplicates
    // requests: the original could succeed, and the refusal of its duplicate could arrive first. This lab promises that the reply to a
    // duplicate never arrives first, so the check applies on such a network too.
    protected override bool IsMismatchSure => true;

    // ---- Locks ---------------------------------------------------------------------------------------------------------------

    /// <summary>Acquires a lock, and fails the trial if another holder has it at the moment when the student's call returns.</summary>
    /// <remarks><see cref="ILock"/> promises that the tests never acquire through an object that is still in use. If the object is in use,
    /// this method therefore first waits until its release has returned.</remarks>
    /// <param name="name">The lock's name.</param>
    /// <param name="holder">Selects one of this client's lock objects for that name. Each object is a separate rival for the lock.</param>
    /// <exception cref="NodeDownException">The client crashed before it got the lock.</exception>
    public async Task AcquireAsync(string name, int holder = 0)
    {
        int incarnation = Node.Incarnation;
        while (IsUp && _locksInUse.Contains((name, holder, incarnation)))
        {
            // If the trial fails meanwhile, its report says that the tests were holding this call back.
            using var waiting = NoteWaitingCall();
            await _cluster.PassAsync(10.Milliseconds());
            if (Node.Incarnation != incarnation)
                throw new NodeDownException(Node.Address);
        }

        // If the client is down, InvokeAsync throws, so the object is not in use. The call is still recorded, which is harmless: only a
        // recorded return makes a holder.
        if (IsUp)
            _locksInUse.Add((name, holder, incarnation));
        var call = _cluster.Locks.RecordAcquireCall(name, this, holder);
        await Node.InvokeAsync((ClientProgram client) => client.Lock(name, holder).AcquireAsync());
        _cluster.Locks.RecordAcquireReturn(call);
    }

    /// <summary>Releases a lock that this holder has, and fails the trial if the student's call returns too early.</summary>
    /// <exception cref="NodeDownException">The client crashed before the release returned.</exception>
    public async Task ReleaseAsync(string name, int holder = 0)
    {
        var call = _cluster.Locks.RecordReleaseCall(name, this, holder);
        int incarnation = Node.Incarnation;
        long repliesBefore = Node.CallsAnswered;
        await Node.InvokeAsync((ClientProgram client) => client.Lock(name, holder).ReleaseAsync());
        _locksInUse.Remove((name, holder, incarnation));
        _cluster.Locks.Released(call); // Records the return.

        // Without any reply, the client can't know that the server has executed the release. With real processes (IsReal), the simulator
        // doesn't see the replies, so it can't check this.
        // MarkRelease returns the call's time, but also highlights the call as wrong in the report. So keep it inside the interpolated
        // string, which Check evaluates only on failure.
        Rules.Released.Check(
            Node.CallsAnswered > repliesBefore || _cluster.IsReal,
            $"the release of \"{name}\" returned at {_cluster.Locks.MarkRelease(call, "no reply has come")}, before any reply had reached {this}");
    }

    // ---- Faults --------------------------------------------------------------------------------------------------------------

    /// <summary>Cuts the link from this client to the server.</summary>
    public void CutRequests() => _cluster.Network.Cut(Node, _cluster.Server);

    /// <summary>Cuts the link from the server to this client.</summary>
    public void CutReplies() => _cluster.Network.Cut(_cluster.Server, Node);

    /// <summary>Sets the range of one-way delays between this client and the server, for both directions.</summary>
    public void SlowDown(TimeSpan least, TimeSpan most)
    {
        _cluster.Network.SetLatency(Node, _cluster.Server, least, most);
        _cluster.Network.SetLatency(_cluster.Server, Node, least, most);
    }

    /// <summary>Reconnects this client with the server, in both directions. Delays from <see cref="SlowDown"/> stay.</summary>
    public void Reconnect() => _cluster.Network.Reconnect(Node);
}
