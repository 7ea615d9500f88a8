using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>A server of the model of Raft that also offers read indexes, for part D, and shows its state in the picture of a run.</summary>
internal sealed class ReadingModelRaft(ModelLog log, INode node, IRaftHost host) : ModelRaft(log, node, host), IRaftReads, IRaftProbe
{
    private const int OffersMax = 10;

    private static readonly TimeSpan OfferTime = 100.Milliseconds();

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
        if (!status.IsLeader || Copy.PlaceOf(index).Term != status.Term)
            return null;
        if (_usesLeases && _log.Leader == this && _log.IsLed)
            return index;
        var confirmed = new TaskCompletionSource();
        for (int left = OffersMax; left > 0 && Status == status && !confirmed.Task.IsCompleted; left--)
        {
            await OfferAsync(() => confirmed.TrySetResult());
            await Task.WhenAny(confirmed.Task, _node.Delay(OfferTime));
        }

        return confirmed.Task.IsCompleted ? index : null;
    }

    public void UseLeases() => _usesLeases = true;

    int IRaftProbe.TermAt(int index) => Copy.At(index).Term;

    ReadOnlyMemory<byte> IRaftProbe.CommandAt(int index) => Copy.At(index).Command;
}
