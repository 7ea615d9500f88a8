using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>Checks that the Raft underneath the service keeps its contract, so that a bug in Raft is not blamed on the service.</summary>
/// <remarks>The first entry that any server applies at an index is taken as the committed one, and every later server must apply the same
/// entry there. Each server must also apply the indexes in order, and may skip ahead only with a snapshot. The suite of the <c>raft</c> lab
/// explains such bugs better.</remarks>
internal sealed class CommittedLog
{
    // Raft's indexes start at 1, so index i is at _entries[i - 1]. "By" is the server that applied the entry first, in the
    // trace event "Event".
    private readonly List<(int Term, byte[] Command, Server By, int Event)> _entries = [];

    /// <summary>The last index that any Raft has applied.</summary>
    public int Count => _entries.Count;

    /// <summary>Returns a checker that must be shown everything that a server's Raft applies. Get a new checker at each start of the
    /// server, because a restarted Raft applies its snapshot and log again.</summary>
    public IRaftHost Watch(Server server) => new Life(this, server);

    // Records the first entry that is applied at an index, and compares later ones with it.
    private void Apply(Server server, ApplyMessage message)
    {
        // The caller has ruled out gaps, so a new index is always Count + 1.
        if (message.Index > Count)
        {
            _entries.Add((message.Term, message.Command.ToArray(), server, server.Node.CurrentEvent));
            return;
        }

        var first = _entries[message.Index - 1];
        if (first.Term == message.Term && first.Command.AsSpan().SequenceEqual(message.Command.Span))
            return;
        first.By.Node.Cite(first.Event);
        server.Node.Cite(server.Node.CurrentEvent);
        throw Rules.RaftContract.Broken(
            $"Raft applied different entries at index {message.Index}: term {first.Term} on {first.By}, and term {message.Term} on {server}");
    }

    // Checks the order of what one server applies, from a start to the next crash.
    private sealed class Life(CommittedLog committedLog, Server server) : IRaftHost
    {
        // The last index that the server has applied, as an entry or in a snapshot.
        private int _last;

        public void Apply(ApplyMessage message)
        {
            Rules.RaftContract.Check(message.Index == _last + 1, $"the Raft of {server} applied index {message.Index} after index {_last}");
            _last = message.Index;
            committedLog.Apply(server, message);
        }

        public void ApplySnapshot(SnapshotMessage message)
        {
            bool isInRange = message.LastIncludedIndex >= _last && message.LastIncludedIndex <= committedLog.Count;
            if (!isInRange)
                server.Node.Cite(server.RaftAdapter!.SnapshotEvent);
            Rules.RaftContract.Check(
                isInRange,
                $"the Raft of {server} applied a snapshot up to index {message.LastIncludedIndex} after index {_last}, but the last index that any server has applied is {committedLog.Count}");
            _last = message.LastIncludedIndex;
        }
    }
}
