namespace Labs.RaftLab.Tests;

/// <summary>Registers the Raft checks that run on a server after each event in which its code ran.</summary>
/// <remarks>There are two kinds. An <i>invariant</i> can fail the trial, and uses only what a service on top of Raft could observe. An
/// <i>explanation</i> reads the server's internal state through the optional <see cref="IRaftProbe"/>, and only adds a cause to the report
/// of a failure. No points may depend on the probe, so a check that reads it must be an explanation.</remarks>
internal sealed class Watch
{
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

    public ElectionWatch Elections { get; }

    private void Check(RaftServer server)
    {
        server.Events++;
        // If the service has proposed a command from inside Apply, the check of Raft's answer was deferred until now.
        _committedLog.CheckInnerAnswer();
        var status = server.Status;
        // Entries that were first applied in this event are stamped with the server's term, since all leaders of later terms must have
        // them. The status is null if the server has crashed during the event.
        if (_committedLog.Dated < _committedLog.Count)
            _committedLog.Date(status?.Term);
        if (status is not null)
            Elections.Check(server, status);
    }
}
