using Labs.Framework;

namespace Labs.PaxosLab;

/// <summary>One server of the group: proposer, acceptor and learner in each instance. Numbers such as 2.2 are sections of 'Paxos Made
/// Simple'.</summary>
public sealed class Paxos : IPaxos, IPaxosProbe
{
    private readonly INode _node;

    /// <summary>Starts a server, for the first time or after a crash.</summary>
    public Paxos(INode node)
    {
        _node = node;

        // TODO(A): load what this server saved before a crash (node.Persister.Load), or begin without any promise.
        // TODO(A): register a handler for each request: node.Handle((Prepare request) => OnPrepare(request)); and so on.
    }

    // ---- Calls of the service ------------------------------------------------------------------------------------------------

    /// <inheritdoc/>
    // TODO(B): return the highest instance that this server has heard of, in any message or from its service.
    public int Max => throw new NotImplementedException("Paxos.Max: part B is not written yet");

    /// <inheritdoc/>
    // TODO(B): return one more than the lowest Done of all servers; 0 until you know the Done of each.
    public int Min => throw new NotImplementedException("Paxos.Min: part B is not written yet");

    /// <inheritdoc/>
    public void Start(int sequence, string value)
    {
        // TODO(A): start an activity (_node.Start) that proposes until the instance is decided. Don't wait for it here.
        // TODO(B): do nothing if the instance is decided, forgotten, or already started here.
        throw new NotImplementedException("Paxos.Start: part A is not written yet");
    }

    /// <inheritdoc/>
    // TODO(A): return what this server knows. The tests call it after every event, so it must not change anything.
    // TODO(B): return Forgotten for instances below Min.
    public PaxosStatus Status(int sequence) => throw new NotImplementedException("Paxos.Status: part A is not written yet");

    /// <inheritdoc/>
    public void Done(int sequence, ReadOnlyMemory<byte> snapshot = default)
    {
        // TODO(B): remember the number, remove the instances below Min, and save both changes and the snapshot with one Save.
        // Ignore a number that is lower than an earlier one.
        throw new NotImplementedException("Paxos.Done: part B is not written yet");
    }

    // ---- State ---------------------------------------------------------------------------------------------------------------

    // TODO(A): add the acceptor's state: the highest ballot that it has promised, and the proposal that it accepted last. Put it into one
    // record, and save it (_node.Persister.Save) in one place, before any other server can learn of the change.

    // TODO(A): return these fields here, too. The tests use them to explain failures; no points depend on them.
    long IPaxosProbe.PromisedBallot(int sequence) => throw new NotImplementedException();

    long IPaxosProbe.AcceptedBallot(int sequence) => throw new NotImplementedException();

    string? IPaxosProbe.AcceptedValue(int sequence) => throw new NotImplementedException();

    // TODO(B): keep this state for each instance, and the last known Done of each server. Save both.

    // ---- The proposer (2.2, 2.4) ---------------------------------------------------------------------------------------------

    // TODO(A): choose a ballot that is higher than any that this server has seen. No other server may use it, and this server may use it
    // only once, even after a crash.

    // TODO(A): phase 1: ask your own acceptor first, so that the ballot is saved. Then send a Prepare to all others at once. Continue when
    // a majority has promised; don't wait for the rest. Phase 2: send an Accept to all acceptors. With which value? (2.2, P2c.)

    // TODO(A): when a majority has accepted, remember the value, and send a Decided to all others.

    // TODO(A): if a ballot fails, wait for a random time, and try a higher one.

    // ---- The acceptor (2.2) --------------------------------------------------------------------------------------------------

    private PrepareReply OnPrepare(Prepare request)
    {
        // TODO(A): follow 2.2, phase 1 (b).
        throw new NotImplementedException("Paxos.OnPrepare: part A is not written yet");
    }

    private AcceptReply OnAccept(Accept request)
    {
        // TODO(A): follow 2.2, phase 2 (b).
        throw new NotImplementedException("Paxos.OnAccept: part A is not written yet");
    }

    // ---- The learner (2.3) ---------------------------------------------------------------------------------------------------

    private DecidedReply OnDecided(Decided request)
    {
        // TODO(A): remember the chosen value.
        throw new NotImplementedException("Paxos.OnDecided: part A is not written yet");
    }
}
