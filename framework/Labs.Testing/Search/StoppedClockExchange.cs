using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Lets a randomized test decide exactly who hears from whom, by delivering only the messages within a chosen group of
/// nodes.</summary>
/// <remarks>
/// <para>This is for tests that stop all clocks, so that nothing happens unless a step of the test causes it. One burst of messages within
/// a group is an <i>exchange</i>. For example, a step runs an exchange between A and B, which begins by firing A's timer:</para>
/// <list type="number">
/// <item>A sends requests to B and C. <see cref="TryAdmit"/> is called for each when it is due.</item>
/// <item>C is outside the group, so its request waits in <see cref="HeldMessages"/> until a later step delivers it.</item>
/// <item>B's request is admitted. Just before it arrives (at its <i>point</i>), a fault may interrupt the exchange, and still lose or hold
/// this message (<see cref="Take"/>) or the rest (<see cref="Restrict"/>).</item>
/// <item>B's reply goes the same way. Once the nodes are quiet, <see cref="Run"/> returns.</item>
/// </list>
/// <para>While the clocks are stopped, messages outside any exchange are held. While they run, nothing is held. Saved runs depend on which
/// messages are admitted, so check a change with <c>PlanSearchTests</c> and <c>SavedPlanTests</c>.</para>
/// </remarks>
internal sealed class StoppedClockExchange(World world, PlanRun run, SearchTime time, HeldMessages held)
{
    // A solution may answer each message with another one, forever. Messages beyond this limit are held.
    private const int MessagesPerExchangeMax = 120;

    // Returns whether a new message belongs to the current exchange, and if so counts it against the limit. Null outside an exchange.
    private Func<SearchMessage, bool>? _tryJoinExchange;

    // The nodes whose clocks RunTogether is moving; null at other times.
    private IReadOnlyList<SimulatedNode>? _runningGroup;

    /// <summary>Whether a fault has lost or held a message since the last exchange began, or has restricted that exchange.</summary>
    /// <remarks>A step that retries, such as an election, reads this to give up, because another attempt would undo the fault's
    /// effect.</remarks>
    public bool WasCutShort { get; private set; }

    /// <summary>Runs an exchange: calls an action, and lets the resulting messages within the group arrive until none is left.</summary>
    /// <param name="begin">Causes the first messages, for example by firing a timer.</param>
    /// <param name="until">A condition under which further messages are held even within the group.</param>
    public void Run(IReadOnlyList<SimulatedNode> group, Action begin, Func<bool>? until = null)
    {
        // A step that interrupts another step at a point can't wait for messages, because time stands still there. So it begins no exchange
        // of its own, and the interrupted one stays in force. Here, Settle only runs the events that are already due.
        if (run.Point is not null)
        {
            begin();
            time.Settle();
            return;
        }

        // outerExchange is null unless the begin action of another exchange has called this method.
        var (outerExchange, messagesLeft) = (_tryJoinExchange, MessagesPerExchangeMax);
        WasCutShort = false;
        _tryJoinExchange = TryJoin;
        begin();
        // Runs the simulation until the nodes are quiet, for a bounded time. This is where the messages arrive.
        time.Settle();
        _tryJoinExchange = outerExchange;

        bool TryJoin(SearchMessage message)
        {
            if (!message.IsWithin(group) || until?.Invoke() == true)
                return false;
            messagesLeft--;
            return messagesLeft >= 0;
        }
    }

    /// <summary>Moves the stopped clocks of a group in lockstep, from timer to timer, while its nodes exchange messages.</summary>
    /// <remarks>New messages from or to other nodes are lost instead of held. The list of held messages is bounded, so holding them would
    /// push out the earlier ones.</remarks>
    public void RunTogether(IReadOnlyList<SimulatedNode> group, TimeSpan duration, Func<bool> hasWorkBudget)
    {
        _runningGroup = group;
        // Each round moves all clocks to the earliest next timer of any of them.
        for (long left = duration.Ticks; left > 0 && hasWorkBudget();)
        {
            var clocks = group.Where(node => !node.IsPaused).Select(node => node.Clock.StoppedClock).OfType<StoppedClock>().ToList();
            long ticks = Math.Max(1, clocks.Select(clock => clock.TicksToNextTimer ?? left).Append(left).Min());
            Run(group, begin: () => clocks.ForEach(clock => clock.AdvanceBy(ticks)));
            left -= ticks;
        }

        _runningGroup = null;
    }

    /// <summary>Returns true if a new message may go on to its point. Otherwise, holds or loses the message, and returns false.</summary>
    public bool TryAdmit(SearchMessage message)
    {
        if (!time.AreClocksStopped || _tryJoinExchange?.Invoke(message) == true)
            return true;
        if (_runningGroup is { } group && !message.IsWithin(group))
            world.Network.Lose(message.Transit);
        else
            held.AddWaiting(message);
        return false;
    }

    /// <summary>Takes the message of the current point away from the network, so that it doesn't arrive when that point is over.</summary>
    /// <remarks>The caller must then lose or hold it.</remarks>
    public void Take(SearchMessage message)
    {
        message.IsLostOrHeld = true;
        WasCutShort = true;
    }

    /// <summary>Narrows the rest of the current exchange to the messages that satisfy a condition, and holds the others.</summary>
    public void Restrict(Func<SearchMessage, bool> mayArrive)
    {
        if (_tryJoinExchange is not { } previousTryJoin || !time.AreClocksStopped)
            return;
        _tryJoinExchange = message => mayArrive(message) && previousTryJoin(message);
        WasCutShort = true;
        // The message of the current point was admitted before the restriction, so hold it here. Leave it alone if a fault has already
        // taken it (IsLostOrHeld), or has duplicated it and is holding the copy (IsHeld).
        if (run.Point?.Message is { IsLostOrHeld: false, IsHeld: false } current && !mayArrive(current))
        {
            Take(current);
            held.AddWaiting(current);
        }
    }
}
