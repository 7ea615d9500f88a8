namespace Labs.RaftLab.Tests;

/// <summary>The entries that a server has applied since its last start. Their indexes must rise one by one, and each entry must be the one
/// that the other servers applied at that index.</summary>
internal sealed class AppliedLog(RaftServer server, CommittedLog committedLog, SnapshotPlan plan) : IRaftHost
{
    private int _lastEvent;

    /// <summary>The last index that was applied since the server's last start; 0 before the first one.</summary>
    public int Last { get; private set; }

    /// <summary>The last index that was applied as an entry, and not by a snapshot.</summary>
    public int LastEntry { get; private set; }

    /// <summary>Whether the server's constructor has returned. Before that, the service isn't ready.</summary>
    public bool IsReady { get; set; }

    public void ApplyMembers(MembersMessage message) =>
        Apply(new ApplyMessage(message.Index, message.Term, Commands.Bytes(Commands.OfChange(message.Members))));

    public void Apply(ApplyMessage message)
    {
        CheckReady();
        var isNext = message.Index == Last + 1;
        if (!isNext)
            CiteLastTwo();
        Rules.InOrder.Check(
            isNext,
            $"{server} applied index {message.Index} {(Last == 0 ? "as its first index after it started" : $"right after index {Last}")}");
        committedLog.Apply(server, message.Index, message.Term, Commands.Text(message.Command));
        Last = LastEntry = message.Index;
        _lastEvent = server.Node.CurrentEvent;
    }

    public void ApplySnapshot(SnapshotMessage message)
    {
        if (plan.DemandsRestore)
            CheckReady();
        var isForward = message.LastIncludedIndex >= Last;
        if (!isForward)
            CiteLastTwo();
        Rules.Snapshots.Check(
            isForward,
            $"{server} applied a snapshot up to index {message.LastIncludedIndex} after index {Last}, which goes backwards");
        committedLog.ApplySnapshot(server, message);
        Last = message.LastIncludedIndex;
        _lastEvent = server.Node.CurrentEvent;
    }

    private void CiteLastTwo()
    {
        server.Node.Cite(_lastEvent);
        server.Node.Cite(server.Node.CurrentEvent);
    }

    private void CheckReady() => Rules.Snapshots.Check(
        IsReady, $"{server} called its service from inside its constructor, before the service was ready");
}
