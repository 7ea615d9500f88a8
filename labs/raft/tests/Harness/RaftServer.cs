namespace Labs.RaftLab.Tests;

/// <summary>A scenario's handle on one Raft server, through which it reads the server's status and proposes commands.</summary>
/// <remarks>
/// <para>A crash destroys the student's object, and each restart creates a new one. So scenarios hold this handle instead, which lasts for
/// the whole trial. For example, after <c>server.Crash()</c>, <see cref="Status"/> is null. After <c>server.Restart()</c>, the same handle
/// reaches the new object. RaftServer.Optional.cs adds leadership transfer and membership changes.</para>
/// <para>The <i>service</i> is the tests' state machine, to which the server applies its commands. An <i>event</i> is an uninterrupted run
/// of the server's code, such as the handling of one message.</para>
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

    /// <summary>The trace event in which the server last became leader, which <see cref="ElectionWatch"/> notes for failure
    /// reports.</summary>
    internal int ElectionEvent { get; set; }

    /// <summary>The trace event in which the server's service got a snapshot, if it has applied no entry since; otherwise 0. A failed check
    /// cites it.</summary>
    internal int SnapshotEvent { get; set; }

    /// <summary>Whether the server is up and believes that it leads.</summary>
    public bool Leads => Status is { IsLeader: true };

    /// <summary>The server's term; 0 while it is down.</summary>
    public int Term => Status?.Term ?? 0;

    /// <summary>The last index that the server's service has applied since its last start; 0 while the server is down.</summary>
    public int LastApplied => IsUp ? AppliedLog?.Last ?? 0 : 0;

    /// <summary>The highest index that the server's service has ever applied, across restarts; raised by
    /// <see cref="AppliedLog"/>.</summary>
    internal int HighestApplied { get; set; }

    /// <summary>A counter that <see cref="Watch"/> increments after each of this server's events.</summary>
    /// <remarks>Receiving a message is an event. So if the counter is the same at two moments, no message was handled in between.</remarks>
    internal long Events { get; set; }

    /// <summary>Tracks what the server's service has applied since its last start; null before the first start.</summary>
    /// <remarks>Each start replaces the instance.</remarks>
    internal AppliedLog? AppliedLog { get; set; }

    /// <summary>A hook that a test sets to call Raft reentrantly: the service calls it at the end of each Apply, with the student's object
    /// and the command.</summary>
    internal Action<IRaft, string>? AfterApplyHook { get; set; }

    /// <summary>Lists the ids of these servers for a message.</summary>
    internal static string FormatIds(IReadOnlyList<RaftServer> servers) =>
        servers.Count == 0 ? "none" : string.Join(", ", servers.Select(server => server.Id));

    /// <summary>Whether the server is up and believes that it leads in this term.</summary>
    public bool LeadsIn(int term) => Status == new RaftStatus(term, IsLeader: true);

    /// <summary>Proposes a command, and checks the result. The command may equal an earlier one.</summary>
    /// <param name="command">The command.</param>
    /// <param name="isNeeded">Whether the scenario's later checks rely on this command. To simplify a failed trial, Labs reruns it with
    /// commands left out. If a needed command is missing, a failed check of the scenario proves nothing, so that rerun is
    /// inconclusive.</param>
    /// <returns>The index and term that the server has promised; <see langword="null"/> if it doesn't lead, is paused or down, or crashes
    /// before it answers.</returns>
    public Task<Proposal?> ProposeAsync(string command, bool isNeeded = true) => ProposeTogetherAsync([command], isNeeded);

    /// <summary>Proposes commands in one event, so that no other code of the server runs between them.</summary>
    /// <returns>The result of <see cref="ProposeAsync"/> for the last command.</returns>
    internal async Task<Proposal?> ProposeTogetherAsync(IReadOnlyList<string> commands, bool isNeeded = true)
    {
        if (!IsUp || Node.IsPaused)
            return null;
        // All commands are included, except in a rerun that simplifies a failed trial.
        var included = commands
            .Where(command => Node.World.ShouldInclude(Node.Address, () => $"{command} is proposed to {this}", isNeeded))
            .ToList();
        if (included.Count == 0)
            return null;

        foreach (string command in included)
            _committedLog.Offer(command);
        // The incarnation counts the node's starts, so it reveals a restart during the call.
        var incarnation = Node.Incarnation;
        try
        {
            return await Node.InvokeAsync<IRaft, Proposal?>(raft =>
            {
                Proposal? proposal = null;
                foreach (string command in included)
                {
                    proposal = raft.Propose(Commands.Bytes(command));
                    // A simulated crash can strike inside Propose, which still returns. So check the result only if the server has
                    // survived. Answer fails the trial if the result contradicts the server's status or earlier results. MayRefuse
                    // (RaftServer.Optional.cs) excuses a leader that is handing over or is no longer a member.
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
