namespace Labs.RaftLab.Tests;

/// <summary>The base class of the code that generates the random plans of <see cref="RaftSearch"/>. It only provides shorthands for the
/// state that this code shares, the <see cref="Drawing"/>.</summary>
/// <remarks>
/// <para>A <i>move</i> is a method that looks at the servers and <i>draws</i> a few steps: it chooses them at random, and runs each at
/// once. The steps are recorded as the trial's <i>plan</i>, and a replay runs only that plan, not the moves. So a move may change the
/// servers and the network only by calling steps.</para>
/// <para>All clocks are stopped, and a message is held back unless a step lets it arrive. Most moves split the servers into two
/// <see cref="Sides"/>, which compete to elect a leader and commit.</para>
/// </remarks>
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

    /// <summary>The probabilities of faults in the current round.</summary>
    protected RoundStyle Style => drawing.Style;

    /// <summary>The server that both sides need for a majority, and at which most faults are aimed.</summary>
    protected RaftServer Witness => drawing.Sides.Witness;

    /// <summary>Crashes a server and restarts it immediately.</summary>
    protected void Restart(RaftServer server) => drawing.Faults.Crash(server.Node, TimeSpan.Zero);

    /// <summary>Proposes a command to a leader. Its requests arrive at the servers in <paramref name="reached"/>, and those to all other
    /// servers are held back.</summary>
    protected void Propose(RaftServer leader, IReadOnlyList<RaftServer> reached) => Steps.Propose(drawing.NextCommand(), leader, reached);

    /// <summary>Has a server's service take a snapshot, which may leave out the last few applied commands but covers at least
    /// one.</summary>
    protected void Snapshot(RaftServer server)
    {
        if (server.LastApplied > 0)
            Steps.Snapshot(server, Math.Min(server.LastApplied - 1, Dice.Pick(Odds.Disturbing.CommandsAfterSnapshot)));
    }

    /// <summary>Returns the requests to a server that are being held back, oldest first.</summary>
    /// <param name="among">How many of the latest messages to look through, counting the messages between all servers.</param>
    protected List<SearchMessage> HeldRequests(RaftServer server, int among) =>
        [.. Messages.All.TakeLast(among).Where(message => message is { IsHeld: true, IsReply: false } && message.To == server.Node)];
}
