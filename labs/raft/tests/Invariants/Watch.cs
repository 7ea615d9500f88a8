namespace Labs.RaftLab.Tests;

/// <summary>Registers the Raft checks that run on a server after each event in which its code ran.</summary>
/// <remarks>There are two kinds. An <i>invariant</i> can fail the trial, and uses only what a server's <i>service</i>, the state machine on
/// top of Raft, could observe. An <i>explanation</i> reads the server's internal state through the optional <see cref="IRaftProbe"/>, and
/// only adds a cause to the report of a failure. No points may depend on the probe, so a check that reads it must be an
/// explanation.</remarks>
internal sealed class Watch
{
    // All proposals, and the entries that any server has applied so far.
    private readonly CommittedLog _committedLog;

    public Watch(World world, IReadOnlyList<RaftServer> servers, CommittedLog committedLog)
    {
        _committedLog = committedLog;
        Elections = new ElectionWatch(servers);
        var votes = new VoteWatch(servers);
        var logs = new LogWatch(servers, committedLog);
        world.AddInvariant(node => Check(servers[node.Id]));
        world.AddExplanation(node => votes.Check(servers[node.Id]));
        world.AddExplanation(node => logs.Check(servers[node.Id]));
    }

    /// <summary>The invariant that checks terms and leaders, and records who has led in which term.</summary>
    public ElectionWatch Elections { get; }

    private void Check(RaftServer server)
    {
        // This count lets another check prove that a server can't have received a command: it has had no event since the proposal.
        server.Events++;
        // A service may call Propose from inside Apply, which may itself run inside an outer Propose. The outer result must be checked
        // first, so the check of the inner result has waited until now.
        _committedLog.CheckDeferredAnswer();
        var status = server.Status;
        // The entries that have no stamp yet were first applied in this event. They were committed no later than in the server's current
        // term, so all leaders of later terms must have them. The status is null if the server has crashed during the event.
        if (_committedLog.StampedCount < _committedLog.Count)
            _committedLog.StampCommitTerm(status?.Term);
        if (status is not null)
            Elections.Check(server, status);
    }
}
