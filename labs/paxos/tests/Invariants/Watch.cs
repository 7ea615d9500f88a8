namespace Labs.PaxosLab.Tests;

/// <summary>Fails a trial as soon as a Paxos server reports something that it must not, such as a second value or a lost
/// decision.</summary>
/// <remarks>
/// <para>A wrong state can be gone again by the end of a test, so this class questions a server after every event in which its code ran.
/// For example, a server reports that <i>instance</i> 3 (one slot of the log; <c>sequence</c> in the code) is decided. If it later reports
/// instance 3 as pending, without having restarted, the trial fails. Each check goes like this:</para>
/// <list type="number">
/// <item>Read the server's <c>Min</c>, the lowest instance that it has not forgotten, and the <c>Status</c> of some instances.</item>
/// <item><c>Min</c> must neither decrease nor pass an instance that the application on any server (its <i>service</i>) still needs.</item>
/// <item>Exactly the instances below <c>Min</c> must be reported as forgotten.</item>
/// <item>A decision must agree with those of all other servers, and must stay until the server restarts or forgets the instance.</item>
/// </list>
/// <para>Only what is visible through <see cref="IPaxos"/> may fail a trial, because students are free to design the rest.</para>
/// </remarks>
internal sealed class Watch
{
    private readonly IReadOnlyList<PaxosServer> _servers;
    private readonly DecisionLog _decisions;

    // This class's notes on what each server has reported so far, indexed by the server's id. They survive the server's crashes.
    private readonly ServerMemory[] _earlierReports;
    private readonly bool _checksMin;

    /// <summary>Registers the checks with the world, which runs them for the rest of the trial.</summary>
    /// <param name="isSequence">Whether to read and check <c>Min</c>, which students write only in part B. Otherwise it counts as
    /// 0.</param>
    public Watch(World world, IReadOnlyList<PaxosServer> servers, DecisionLog decisions, bool isSequence)
    {
        (_servers, _decisions, _checksMin) = (servers, decisions, isSequence);
        _earlierReports = [.. servers.Select(_ => new ServerMemory())];
        var acceptors = new AcceptorWatch(servers, decisions);
        world.AddInvariant(node => CheckIfUp(node, Check));
        // This check reads promises and votes through an optional interface. So it fails no trial, and only adds a cause to a failure.
        world.AddExplanation(node => CheckIfUp(node, acceptors.Check));
    }

    // The world calls this for every node. Ids are unique only within a group, so a client or a server of another group can have the id of
    // one of these servers.
    private void CheckIfUp(SimulatedNode node, Action<PaxosServer> check)
    {
        if (node.IsRunning && node.Id < _servers.Count && _servers[node.Id] is { Paxos: not null } server && server.Node == node)
            check(server);
    }

    private void Check(PaxosServer server)
    {
        var earlier = _earlierReports[server.Id];
        // A restart may lose decisions, so after one, the server's decided instances count as pending again.
        earlier.RecordIncarnation(server.Node.Incarnation);
        // Querying every instance after every event would be slow. Take all pending ones, and in rotation one decided and one forgotten
        // instance. So a lost decision may be noticed only some events later.
        var sequences = earlier.NextInstancesToCheck(_decisions.InstancesInStartOrder);
        var (min, statuses) = server.Inspect(paxos => (
            _checksMin ? paxos.Min : 0, sequences.Select(sequence => (Sequence: sequence, Status: paxos.Status(sequence))).ToList()));
        // Inspect returns the default value if the server is down or not yet constructed.
        if (statuses is null)
            return;

        if (_checksMin)
            CheckMin(server, earlier, min);
        foreach (var (sequence, status) in statuses)
            Check(server, earlier, sequence, status, min);
    }

    private void CheckMin(PaxosServer server, ServerMemory earlier, int min)
    {
        var incarnation = server.Node.Incarnation;
        Rules.Min.Check(
            min >= server.LastReportedMin,
            $"Min of {server} went back from {server.LastReportedMin} to {min}{(earlier.IncarnationOfLastMin < incarnation ? " after a restart" : "")}");
        // A service releases instances by calling Done, so the bound is one more than the lowest Done of all services. The bound isn't
        // enforced in a rerun that simplifies a failed trial by leaving out faults.
        var highestAllowed = _decisions.FirstNeededInstance(_servers.Count);
        Rules.Min.Check(
            min <= highestAllowed || server.Node.World.IsFaultSuppressed,
            $"Min of {server} is {min}, but the servers' Done calls allow at most {highestAllowed}");
        // Min is stored on the server's handle because other failure messages quote it.
        (server.LastReportedMin, earlier.IncarnationOfLastMin) = (min, incarnation);
    }

    private void Check(PaxosServer server, ServerMemory earlier, int sequence, PaxosStatus? status, int min)
    {
        Rules.Status.Check(
            status is not null,
            $"{server} returns null as the status of instance {sequence}; return new PaxosStatus(Fate.Pending) if it knows no decision");
        var isForgotten = status.Fate == Fate.Forgotten;
        // The condition reads as isForgotten == (sequence < min).
        Rules.Forgotten.Check(
            isForgotten == sequence < min, $"{server} reports instance {sequence} as {status.Fate}, but its Min is {min}");
        if (isForgotten)
        {
            earlier.MarkForgotten(sequence);
            return;
        }

        if (status.Fate == Fate.Decided)
        {
            // This fails the trial if the value was never proposed, or differs from an earlier report.
            _decisions.CheckAndRecordDecision(server, sequence, status.Value);
            earlier.MarkDecided(sequence);
            return;
        }

        // The instance is pending, which is wrong if the server has reported its decision since its last restart.
        Rules.DecisionStays.Check(!earlier.HasDecided(sequence), $"{server} has lost the decision of instance {sequence}");
    }
}
