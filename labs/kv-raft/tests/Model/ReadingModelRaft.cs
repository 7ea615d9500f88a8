using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>Extends <see cref="ModelRaft"/>, the tests' stand-in for a real Raft, with read indexes (<see cref="IRaftReads"/>), and exposes
/// its state for failure reports and diagrams (<see cref="IRaftProbe"/>).</summary>
/// <remarks>
/// <para>A read index lets a service answer a get without a log entry (section 6.4 of Ongaro's dissertation). The leader notes its commit
/// index, <c>Known</c>, and then confirms with a majority that it still leads. <c>OfferAsync</c> serves as the round of heartbeats: it
/// sends the server's log, <c>Copy</c>, to all others, and runs its callback later, once a majority has replied.</para>
/// <para>The model has no votes. The group's all-knowing <see cref="ModelLog"/> appoints the leaders.</para>
/// </remarks>
internal sealed class ReadingModelRaft(ModelLog log, INode node, IRaftHost host) : ModelRaft(log, node, host), IRaftReads, IRaftProbe
{
    // If a majority has acknowledged none of this many offers, ReadIndexAsync gives up and returns null.
    private const int OffersMax = 10;

    private static readonly TimeSpan RetryInterval = 100.Milliseconds();

    private readonly ModelLog _log = log;
    private readonly INode _node = node;
    private bool _usesLeases;

    RaftRole IRaftProbe.Role => Status.IsLeader ? RaftRole.Leader : RaftRole.Follower;

    int IRaftProbe.CurrentTerm => Status.Term;

    int? IRaftProbe.VotedFor => null;

    int IRaftProbe.LastIncludedIndex => Copy.SnapshotIndex;

    int IRaftProbe.LastLogIndex => Copy.Last().Index;

    int IRaftProbe.CommitIndex => Known;

    int IRaftProbe.LastApplied => Applied;

    public async Task<int?> ReadIndexAsync()
    {
        var (status, index) = (Status, Known);
        // Refuse until the entry at the commit index is of this leader's own term. Before that, the commit index may be behind that of an
        // earlier leader.
        if (!status.IsLeader || Copy.PlaceOf(index).Term != status.Term)
            return null;
        // A lease saves the round of messages. The model needs no clocks for that: it looks up whether this server is the latest leader,
        // and still reaches a majority (IsLed).
        if (_usesLeases && _log.Leader == this && _log.IsLed)
            return index;
        var confirmed = new TaskCompletionSource();
        for (int offersLeft = OffersMax; offersLeft > 0 && Status == status && !confirmed.Task.IsCompleted; offersLeft--)
        {
            await OfferAsync(() => confirmed.TrySetResult());
            await Task.WhenAny(confirmed.Task, _node.Delay(RetryInterval));
        }

        return confirmed.Task.IsCompleted ? index : null;
    }

    public void UseLeases() => _usesLeases = true;

    int IRaftProbe.TermAt(int index) => Copy.At(index).Term;

    ReadOnlyMemory<byte> IRaftProbe.CommandAt(int index) => Copy.At(index).Command;
}
