namespace Labs.RaftLab.Tests;

/// <summary>A group of moves. A move looks at the servers, and draws a few steps.</summary>
internal abstract class Moves(Drawing drawing)
{
    protected Drawing Drawing => drawing;

    protected RaftCluster Cluster => drawing.Cluster;

    protected IReadOnlyList<RaftServer> All => drawing.Cluster.Servers;

    protected RaftSteps Steps => drawing.Steps;

    protected Dice Dice => drawing.Dice;

    protected SearchMessages Messages => drawing.Messages;

    protected SearchTime Time => drawing.Time;

    protected Sides Sides => drawing.Sides;

    protected RoundStyle Style => drawing.Style;

    protected RaftServer Witness => drawing.Sides.Witness;

    protected void Restart(RaftServer server) => drawing.Faults.Crash(server.Node, TimeSpan.Zero);

    protected void Propose(RaftServer leader, IReadOnlyList<RaftServer> reached) => Steps.Propose(drawing.NextCommand(), leader, reached);

    protected void Snapshot(RaftServer server)
    {
        if (server.LastApplied > 0)
            Steps.Snapshot(server, Math.Min(server.LastApplied - 1, Dice.Pick(Odds.Disturbing.CommandsAfterSnapshot)));
    }

    /// <summary>Returns the held requests to a server, among a number of the latest messages.</summary>
    protected List<SearchMessage> HeldRequests(RaftServer server, int among) =>
        [.. Messages.All.TakeLast(among).Where(message => message is { IsHeld: true, IsReply: false } && message.To == server.Node)];
}
