namespace Labs.PaxosLab.Tests;

/// <summary>Checks the safety rules of one Paxos group, by reading a server's <c>Status</c> and <c>Min</c> after each event in which its
/// code ran.</summary>
/// <remarks>
/// <para>The group decides one value in each numbered <i>instance</i> (<c>sequence</c> is the number). The service above each server calls
/// <c>Done</c> for the instances that it no longer needs, and a server forgets the instances below its <c>Min</c>. The
/// <see cref="DecisionLog"/> compares the decisions of different servers. This class adds the rules for a single server:</para>
/// <list type="bullet">
/// <item>It keeps a decision until it restarts or forgets the instance.</item>
/// <item>It reports exactly the instances below its <c>Min</c> as forgotten.</item>
/// <item>Its <c>Min</c> neither decreases nor passes an instance that any service still needs.</item>
/// </list>
/// <para>Only what is visible through <see cref="IPaxos"/> may fail a trial. <see cref="AcceptorWatch"/> reads promises and votes through
/// an optional probe, so it is registered only as an explanation, which adds a cause to a failure that another check has found.</para>
/// </remarks>
internal sealed class Watch
{
    private readonly IReadOnlyList<PaxosServer> _servers;
    private readonly DecisionLog _decisions;
    private readonly ServerMemory[] _memory;
    private readonly bool _isSequence;

    /// <summary>Registers the checks with the world, which runs them for the rest of the trial.</summary>
    /// <param name="isSequence">Whether to read and check <c>Min</c>, which students write only in part B. Otherwise it counts as
    /// 0.</param>
    public Watch(World world, IReadOnlyList<PaxosServer> servers, DecisionLog decisions, bool isSequence)
    {
        (_servers, _decisions, _isSequence) = (servers, decisions, isSequence);
        _memory = [.. servers.Select(_ => new ServerMemory())];
        var acceptors = new AcceptorWatch(servers, decisions);
        world.AddInvariant(node => CheckIfUp(node, Check));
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
        var memory = _memory[server.Id];
        // Query all pending instances, and a sample of the others. A restart may lose decisions, so it makes decided instances pending.
        memory.RecordIncarnation(server.Node.Incarnation);
        var sequences = memory.NextInstancesToCheck(_decisions.InstancesInStartOrder);
        var (min, statuses) = server.Inspect(paxos => (
            _isSequence ? paxos.Min : 0, sequences.Select(sequence => (Sequence: sequence, Status: paxos.Status(sequence))).ToList()));
        // Inspect returns the default value if the server is down or not yet constructed.
        if (statuses is null)
            return;

        if (_isSequence)
            CheckMin(server, memory, min);
        foreach (var (sequence, status) in statuses)
            Check(server, memory, sequence, status, min);
    }

    private void CheckMin(PaxosServer server, ServerMemory memory, int min)
    {
        var incarnation = server.Node.Incarnation;
        Rules.Min.Check(
            min >= server.LastReportedMin,
            $"Min of {server} went back from {server.LastReportedMin} to {min}{(memory.IncarnationOfLastMin < incarnation ? " after a restart" : "")}");
        // The bound is one more than the lowest Done of all services. It isn't enforced in a rerun that simplifies a failed trial by
        // leaving out faults.
        var highestAllowed = _decisions.FirstNeededInstance(_servers.Count);
        Rules.Min.Check(
            min <= highestAllowed || server.Node.World.IsFaultSuppressed,
            $"Min of {server} is {min}, but the servers' Done calls allow at most {highestAllowed}");
        (server.LastReportedMin, memory.IncarnationOfLastMin) = (min, incarnation);
    }

    private void Check(PaxosServer server, ServerMemory memory, int sequence, PaxosStatus? status, int min)
    {
        Rules.Status.Check(
            status is not null,
            $"{server} returns null as the status of instance {sequence}; return new PaxosStatus(Fate.Pending) if it knows no decision");
        var isForgotten = status.Fate == Fate.Forgotten;
        Rules.Forgotten.Check(
            isForgotten == sequence < min, $"{server} reports instance {sequence} as {status.Fate}, but its Min is {min}");
        if (isForgotten)
        {
            memory.MarkForgotten(sequence);
            return;
        }

        if (status.Fate == Fate.Decided)
        {
            // This fails the trial if the value was never proposed, or differs from an earlier report.
            _decisions.CheckAndRecordDecision(server, sequence, status.Value);
            memory.MarkDecided(sequence);
            return;
        }

        Rules.DecisionStays.Check(!memory.HasDecided(sequence), $"{server} has lost the decision of instance {sequence}");
    }
}
