namespace Labs.RaftLab.Tests;

/// <summary>The entries that a server has applied since its last start. Their indexes must rise one by one, and each entry must be the one
/// that the other servers applied at that index.</summary>
internal sealed class AppliedLog(RaftServer server, CommittedLog committedLog, SnapshotPlan plan) : IRaftHost
{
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
        Rules.InOrder.Check(
            message.Index == Last + 1,
            $"{server} applied index {message.Index} {(Last == 0 ? "as its first index after it started" : $"right after index {Last}")}");
        committedLog.Apply(server, message.Index, message.Term, Commands.Text(message.Command));
        Last = LastEntry = message.Index;
    }

    public void ApplySnapshot(SnapshotMessage message)
    {
        if (plan.DemandsRestore)
            CheckReady();
        Rules.Snapshots.Check(
            message.LastIncludedIndex >= Last,
            $"{server} applied a snapshot up to index {message.LastIncludedIndex} after index {Last}, which goes backwards");
        committedLog.ApplySnapshot(server, message);
        Last = message.LastIncludedIndex;
    }

    private void CheckReady() => Rules.Snapshots.Check(
        IsReady, $"{server} called its service from inside its constructor, before the service was ready");
}
