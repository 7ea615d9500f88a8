namespace Labs.PaxosLab.Tests;

/// <summary>Checks a server of a group after each event in which its code ran.</summary>
/// <remarks>Only what a service can observe decides a trial. The state that a probe shows explains a failure.</remarks>
internal sealed class Watch
{
    private readonly IReadOnlyList<PaxosServer> _servers;
    private readonly DecisionLog _decisions;
    private readonly ServerMemory[] _memory;
    private readonly bool _isSequence;

    /// <param name="world">The world of the servers.</param>
    /// <param name="servers">The group.</param>
    /// <param name="decisions">The group's proposals and decisions.</param>
    /// <param name="isSequence">Whether the student has already written Min, in part B and later.</param>
    public Watch(World world, IReadOnlyList<PaxosServer> servers, DecisionLog decisions, bool isSequence)
    {
        (_servers, _decisions, _isSequence) = (servers, decisions, isSequence);
        _memory = [.. servers.Select(_ => new ServerMemory())];
        var acceptors = new AcceptorWatch(servers, decisions);
        world.AddInvariant(node => CheckIfUp(node, Check));
        world.AddExplanation(node => CheckIfUp(node, acceptors.Check));
    }

    // The node may belong to a client or to another group.
    private void CheckIfUp(SimulatedNode node, Action<PaxosServer> check)
    {
        if (node.IsRunning && node.Id < _servers.Count && _servers[node.Id] is { Paxos: not null } server && server.Node == node)
            check(server);
    }

    private void Check(PaxosServer server)
    {
        var memory = _memory[server.Id];
        memory.Live(server.Node.Incarnation);
        var sequences = memory.Look(_decisions.ByBeginning);
        var (min, views) = server.Look(paxos => (
            _isSequence ? paxos.Min : 0, sequences.Select(sequence => (Sequence: sequence, Status: paxos.Status(sequence))).ToList()));
        if (views is null)
            return;

        if (_isSequence)
            CheckMin(server, memory, min);
        foreach (var (sequence, status) in views)
            Check(server, memory, sequence, status, min);
    }

    private void CheckMin(PaxosServer server, ServerMemory memory, int min)
    {
        var life = server.Node.Incarnation;
        Rules.Min.Check(
            min >= server.LastMin,
            $"Min of {server} went back from {server.LastMin} to {min}{(memory.MinLife < life ? " after a restart" : "")}");
        var most = _decisions.MinMax(_servers.Count);
        Rules.Min.Check(
            min <= most || server.Node.World.IsFaultSuppressed,
            $"Min of {server} is {min}, but the servers' Done calls allow at most {most}");
        (server.LastMin, memory.MinLife) = (min, life);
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
            memory.Settle(sequence);
            return;
        }

        if (status.Fate == Fate.Decided)
        {
            _decisions.Decide(server, sequence, status.Value);
            memory.Decide(sequence);
            return;
        }

        Rules.DecisionStays.Check(!memory.HasDecided(sequence), $"{server} has lost the decision of instance {sequence}");
    }
}
