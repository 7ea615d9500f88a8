using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Decides which messages arrive in a search (a scenario with random steps) that has stopped all clocks, so that its steps control
/// exactly who hears from whom.</summary>
/// <remarks>
/// <para>A step opens an <i>exchange</i> among a group of nodes, and only messages within that group arrive. For example, a step fires A's
/// timer in an exchange between A and B. Then A's request to B and B's reply arrive, but A's request to C waits in
/// <see cref="HeldMessages"/> until a later step delivers it. While the clocks run, an exchange holds nothing back.</para>
/// <para><see cref="TryAdmit"/> is called for each message that is due. An admitted message then reaches its <i>point</i>
/// (<see cref="SearchPoint"/>), the moment just before its arrival. There, another step may interrupt the exchange, and still lose or hold
/// the message.</para>
/// </remarks>
internal sealed class StoppedClockExchange(World world, PlanRun run, SearchTime time, HeldMessages held)
{
    // A solution may answer each message with another one, forever. Messages beyond this limit are held.
    private const int MessagesPerExchangeMax = 120;

    // Returns whether a new message belongs to the current exchange, and if so counts it against the limit. Null outside an exchange.
    private Func<SearchMessage, bool>? _tryJoinExchange;

    // The nodes whose clocks RunTogether is moving; null at other times.
    private IReadOnlyList<SimulatedNode>? _runningGroup;

    /// <summary>Whether <see cref="Take"/> or <see cref="Restrict"/> has interfered since the last exchange began.</summary>
    public bool WasCutShort { get; private set; }

    /// <summary>Runs an exchange: calls an action, and lets the resulting messages within the group arrive until none is left.</summary>
    /// <param name="begin">Causes the first messages, for example by firing a timer.</param>
    /// <param name="until">A condition under which further messages are held even within the group.</param>
    public void Run(IReadOnlyList<SimulatedNode> group, Action begin, Func<bool>? until = null)
    {
        // A step that runs at a point begins no new exchange, because no time passes there. The interrupted exchange stays in force.
        if (run.Point is not null)
        {
            begin();
            time.Settle();
            return;
        }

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
    public void RunTogether(IReadOnlyList<SimulatedNode> group, TimeSpan duration, Func<bool> mayGoOn)
    {
        _runningGroup = group;
        // Each round moves all clocks to the earliest next timer of any of them.
        for (long left = duration.Ticks; left > 0 && mayGoOn();)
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

    /// <summary>Keeps the message of the current point from arriving when that point is over. The caller must lose or hold it.</summary>
    public void Take(SearchMessage message)
    {
        message.IsLostOrHeld = true;
        WasCutShort = true;
    }

    /// <summary>Narrows the rest of the current exchange to the messages that satisfy a condition, and holds the others.</summary>
    public void Restrict(Func<SearchMessage, bool> goesOn)
    {
        if (_tryJoinExchange is not { } previousTryJoin || !time.AreClocksStopped)
            return;
        _tryJoinExchange = message => goesOn(message) && previousTryJoin(message);
        WasCutShort = true;
        // The message of the current point was admitted before the restriction, so it must be held here.
        if (run.Point?.Message is { IsLostOrHeld: false, IsHeld: false } current && !goesOn(current))
        {
            Take(current);
            held.AddWaiting(current);
        }
    }
}
