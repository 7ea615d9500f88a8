namespace Labs.RaftLab.Tests;

/// <summary>A scenario's handle on one Raft server, through which it reads the server's status and proposes commands.</summary>
/// <remarks>
/// <para>The handle lasts for the whole trial, while the student's object is created anew at each restart, and is never exposed to
/// scenarios. The <i>service</i> is the tests' state machine, to which the server applies its commands.</para>
/// <para>The checkers keep their notes about a server in the internal properties here. An <i>event</i> is an uninterrupted run of the
/// node's code. A node's <i>incarnation</i> is the number of its latest start.</para>
/// <para>Every proposal must be registered with <see cref="CommittedLog.Offer"/> before the server sees it. Otherwise, applying the command
/// would count as applying something that nobody proposed.</para>
/// </remarks>
public sealed partial class RaftServer : NodeHandle
{
    private readonly CommittedLog _committedLog;

    internal RaftServer(SimulatedNode node, CommittedLog committedLog)
        : base(node, $"server {node.Id}") => _committedLog = committedLog;

    /// <summary>The server's current status; <see langword="null"/> while it is down.</summary>
    public RaftStatus? Status => Node.Inspect<IRaft, RaftStatus>(static raft => raft.Status);

    /// <summary>The number of the event in which the server last became leader, for reports.</summary>
    internal int ElectionEvent { get; set; }

    /// <summary>Whether the server is up and believes that it leads.</summary>
    public bool Leads => Status is { IsLeader: true };

    /// <summary>The server's term; 0 while it is down.</summary>
    public int Term => Status?.Term ?? 0;

    /// <summary>The last index that the server's service has applied since its last start; 0 while the server is down.</summary>
    public int LastApplied => IsUp ? AppliedLog?.Last ?? 0 : 0;

    /// <summary>The highest index that the server's service has ever applied, across restarts.</summary>
    internal int HighestApplied { get; set; }

    /// <summary>The number of finished events in which the server's code has run. If it hasn't changed, the server can't have received
    /// anything.</summary>
    internal long Events { get; set; }

    /// <summary>Tracks what the server's service has applied since its last start. Each start replaces it; it is null before the
    /// first.</summary>
    internal AppliedLog? AppliedLog { get; set; }

    /// <summary>A hook that the service calls at the end of each Apply, with the student's object and the command, so that a test can call
    /// Raft reentrantly.</summary>
    internal Action<IRaft, string>? AfterApplyHook { get; set; }

    /// <summary>Lists the ids of these servers for a message.</summary>
    internal static string FormatIds(IReadOnlyList<RaftServer> servers) =>
        servers.Count == 0 ? "none" : string.Join(", ", servers.Select(server => server.Id));

    /// <summary>Whether the server is up and believes that it leads in this term.</summary>
    public bool LeadsIn(int term) => Status == new RaftStatus(term, IsLeader: true);

    /// <summary>Proposes a command, and checks the result. The command may equal an earlier one.</summary>
    /// <param name="command">The command.</param>
    /// <param name="isNeeded">Whether the scenario depends on the command. If so, and shrinking leaves the command out, a later failed
    /// check of the scenario only makes that run inconclusive.</param>
    /// <returns>The index and term that the server has promised; <see langword="null"/> if it doesn't lead, is paused or down, or crashes
    /// before it answers.</returns>
    public Task<Proposal?> ProposeAsync(string command, bool isNeeded = true) => ProposeTogetherAsync([command], isNeeded);

    /// <summary>Proposes commands in one event, so that no other code of the server runs between them.</summary>
    /// <returns>The result of <see cref="ProposeAsync"/> for the last command.</returns>
    internal async Task<Proposal?> ProposeTogetherAsync(IReadOnlyList<string> commands, bool isNeeded = true)
    {
        if (!IsUp || Node.IsPaused)
            return null;
        // ShouldInclude is always true, except during shrinking, which reruns a failed trial with fewer operations.
        var included = commands
            .Where(command => Node.World.ShouldInclude(Node.Address, () => $"{command} is proposed to {this}", isNeeded))
            .ToList();
        if (included.Count == 0)
            return null;

        foreach (string command in included)
            _committedLog.Offer(command);
        var incarnation = Node.Incarnation;
        try
        {
            return await Node.InvokeAsync<IRaft, Proposal?>(raft =>
            {
                Proposal? proposal = null;
                foreach (string command in included)
                {
                    proposal = raft.Propose(Commands.Bytes(command));
                    // Answer fails the trial if the result contradicts the server's status or its earlier results. MayRefuse excuses a
                    // leader that is handing over or is no longer a member. Skip the check if a planned crash has struck inside Propose.
                    if (Node.IsRunning && Node.Incarnation == incarnation)
                        _committedLog.Answer(this, command, proposal, raft.Status, MayRefuse(raft));
                }

                return proposal;
            });
        }
        catch (NodeDownException)
        {
            return null;
        }
    }
}
