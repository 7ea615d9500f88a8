namespace Labs.RaftLab.Tests;

/// <summary>A server of the cluster, as a scenario uses it. It never exposes the student's object.</summary>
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
    public int LastApplied => IsUp ? Applied?.Last ?? 0 : 0;

    /// <summary>The highest index that the server's service has applied, also before its last start.</summary>
    internal int HighestApplied { get; set; }

    /// <summary>The number of finished events in which the server's code has run. While it stays the same, the server learns
    /// nothing.</summary>
    internal long Events { get; set; }

    /// <summary>The entries that the server's service has applied since its last start.</summary>
    internal AppliedLog? Applied { get; set; }

    /// <summary>The last step of the service inside Apply. It gets the server and the executed command, and can call the server
    /// again.</summary>
    internal Action<IRaft, string>? Executed { get; set; }

    /// <summary>Lists the numbers of these servers for a message.</summary>
    internal static string Numbers(IReadOnlyList<RaftServer> servers) =>
        servers.Count == 0 ? "none" : string.Join(", ", servers.Select(server => server.Id));

    /// <summary>Whether the server is up and believes that it leads in this term.</summary>
    public bool LeadsIn(int term) => Status == new RaftStatus(term, IsLeader: true);

    /// <summary>Proposes a command, for the first time or again.</summary>
    /// <param name="command">The command.</param>
    /// <param name="isNeeded">Whether the scenario depends on the command. If not, a shrunk run may leave it out.</param>
    /// <returns>The promised position; <see langword="null"/> if the server doesn't lead, is paused or down, or crashes before it
    /// answers.</returns>
    public Task<Proposal?> ProposeAsync(string command, bool isNeeded = true) => ProposeTogetherAsync([command], isNeeded);

    /// <summary>Proposes commands in one event, so that no other code of the server runs between them.</summary>
    /// <returns>The result of <see cref="ProposeAsync"/> for the last one.</returns>
    internal async Task<Proposal?> ProposeTogetherAsync(IReadOnlyList<string> commands, bool isNeeded = true)
    {
        if (!IsUp || Node.IsPaused)
            return null;
        var included = commands
            .Where(command => Node.World.ShouldInclude(Node.Address, () => $"{command} is proposed to {this}", isNeeded))
            .ToList();
        if (included.Count == 0)
            return null;

        foreach (string command in included)
            _committedLog.Offer(command);
        var life = Node.Incarnation;
        try
        {
            return await Node.InvokeAsync<IRaft, Proposal?>(raft =>
            {
                Proposal? answer = null;
                foreach (string command in included)
                {
                    answer = raft.Propose(Commands.Bytes(command));
                    // The answer of a crashed server doesn't count.
                    if (Node.IsRunning && Node.Incarnation == life)
                        _committedLog.Answer(this, command, answer, raft.Status, MayRefuse(raft));
                }

                return answer;
            });
        }
        catch (NodeDownException)
        {
            return null;
        }
    }
}
