using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>The <see cref="RaftAdapter"/> for the optional part D, in which the service answers gets without putting them in the
/// log.</summary>
/// <remarks>The service asks Raft for a <i>read index</i>, and must wait until it has applied that index before it reads its own copy.
/// Entries usually reach the service so quickly that a missing wait would go unnoticed. So this adapter can hold them back for
/// <see cref="Server.ApplyDelay"/>.</remarks>
/// <param name="node">The server's node.</param>
/// <param name="server">The scenario's handle on the server.</param>
/// <param name="watch">The tests' observer, which checks everything that Raft applies.</param>
/// <param name="usesLeases">Whether Raft is told to use leases, which let a leader return a read index without asking a majority.</param>
internal sealed class ReadingAdapter(INode node, Server server, IRaftHost watch, bool usesLeases)
    : RaftAdapter(node, server, watch), IRaftReads
{
    private readonly INode _node = node;
    private readonly Server _server = server;

    // Callbacks that Raft has made but the service has not finished, oldest first. Arrived is a timestamp of the node's clock.
    // DeliverDelayedAsync is running whenever the queue isn't empty.
    private readonly Queue<(long Arrived, Action Call)> _delayed = new();

    public override IRaft Start(IRaftHost service, Func<IRaftHost, IRaft> create)
    {
        base.Start(service, create);
        if (Raft is not IRaftReads reads)
            throw Subject.Unwritten<IRaftReads>("Raft.ReadIndexAsync: part D needs part E of the lab raft, which is not written yet");
        if (usesLeases)
            reads.UseLeases();
        return this;
    }

    Task<int?> IRaftReads.ReadIndexAsync()
    {
        _server.ReadIndexCalls++;
        return ((IRaftReads)Raft).ReadIndexAsync();
    }

    void IRaftReads.UseLeases() => throw new InvalidOperationException("the tests decide whether Raft uses leases; don't call UseLeases");

    // The base class calls this for each entry or snapshot that Raft applies; "call" hands it to the service.
    protected override void DeliverToService(Action call)
    {
        // Even after the delay has been set back to zero, a callback must not overtake those in the queue.
        if (_delayed.Count == 0 && _server.ApplyDelay == TimeSpan.Zero)
        {
            call();
            return;
        }

        _delayed.Enqueue((_node.Clock.GetTimestamp(), call));
        if (_delayed.Count == 1)
            _node.Start(DeliverDelayedAsync);
    }

    private async Task DeliverDelayedAsync()
    {
        while (_delayed.TryPeek(out var next))
        {
            // If the callback is already overdue, the time is negative, which Delay treats as the shortest possible wait.
            await _node.Delay(_server.ApplyDelay - _node.Clock.GetElapsedTime(next.Arrived));
            next.Call();
            // Dequeue only now, so that a callback made during the call joins the queue without starting a second loop.
            _delayed.Dequeue();
        }
    }
}
