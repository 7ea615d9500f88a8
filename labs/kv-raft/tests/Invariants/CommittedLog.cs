using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>The log of the group's Rafts: the first entry that any of them applied at each index.</summary>
/// <remarks>A failure here is a bug of the submission's Raft, not of the service above it. Raft's own lab explains such a bug
/// better.</remarks>
internal sealed class CommittedLog
{
    private readonly List<(int Term, byte[] Command, Server By)> _entries = [];

    /// <summary>The last index that any Raft has applied.</summary>
    public int Count => _entries.Count;

    /// <summary>Returns a host that checks everything that a server's Raft applies until the server crashes.</summary>
    public IRaftHost Watch(Server server) => new Life(this, server);

    private void Apply(Server server, ApplyMessage message)
    {
        var command = message.Command.ToArray();
        if (message.Index > Count)
        {
            _entries.Add((message.Term, command, server));
            return;
        }

        var first = _entries[message.Index - 1];
        Rules.RaftContract.Check(
            first.Term == message.Term && first.Command.AsSpan().SequenceEqual(command),
            $"Raft applied different entries at index {message.Index}: term {first.Term} on {first.By}, and term {message.Term} on {server}");
    }

    private sealed class Life(CommittedLog committedLog, Server server) : IRaftHost
    {
        private int _last;

        public void Apply(ApplyMessage message)
        {
            Rules.RaftContract.Check(message.Index == _last + 1, $"the Raft of {server} applied index {message.Index} after index {_last}");
            _last = message.Index;
            committedLog.Apply(server, message);
        }

        public void ApplySnapshot(SnapshotMessage message)
        {
            Rules.RaftContract.Check(
                message.LastIncludedIndex >= _last && message.LastIncludedIndex <= committedLog.Count,
                $"the Raft of {server} applied a snapshot up to index {message.LastIncludedIndex} after index {_last}, but the last index that any server has applied is {committedLog.Count}");
            _last = message.LastIncludedIndex;
        }
    }
}
