using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Decides which messages arrive while the clocks stand still.</summary>
/// <remarks>A new message arrives only within the group of nodes of the current <i>exchange</i>. For example, a step fires A's timer in an
/// exchange between A and B. Then A's request to B and B's reply arrive, but A's request to C waits. While the clocks run, an exchange
/// holds nothing back.</remarks>
internal sealed class StoppedClockExchange(World world, PlanRun run, SearchTime time, HeldMessages held)
{
    // A solution may answer each message with another one, forever.
    private const int MessagesMax = 120;

    // Whether a new message belongs to the current exchange; null outside an exchange.
    private Func<SearchMessage, bool>? _joins;

    // The nodes whose clocks RunTogether is moving; null at other times.
    private IReadOnlyList<SimulatedNode>? _runningGroup;

    /// <summary>Whether a step has taken a message, or restricted the exchange, since the last exchange began.</summary>
    public bool WasCutShort { get; private set; }

    /// <inheritdoc cref="SearchMessages.Exchange"/>
    public void Run(IReadOnlyList<SimulatedNode> group, Action begin, Func<bool>? until = null)
    {
        // No time passes at a point, so no exchange begins there. One that is under way goes on.
        if (run.Point is not null)
        {
            begin();
            time.Settle();
            return;
        }

        var (outerExchange, messagesLeft) = (_joins, MessagesMax);
        WasCutShort = false;
        _joins = TryJoin;
        begin();
        time.Settle();
        _joins = outerExchange;

        bool TryJoin(SearchMessage message)
        {
            if (!message.IsWithin(group) || until?.Invoke() == true)
                return false;
            messagesLeft--;
            return messagesLeft >= 0;
        }
    }

    /// <summary>Moves the stopped clocks of some nodes in step, from timer to timer. Their messages to each other arrive, and all other new
    /// messages are lost, so that they don't push out the held ones.</summary>
    public void RunTogether(IReadOnlyList<SimulatedNode> group, TimeSpan duration, Func<bool> mayGoOn)
    {
        _runningGroup = group;
        // Each round moves all clocks to the earliest next timer of any of them.
        for (long left = duration.Ticks; left > 0 && mayGoOn();)
        {
            var clocks = group.Where(node => !node.IsPaused).Select(node => node.Clock.Stopped).OfType<StoppedClock>().ToList();
            long ticks = Math.Max(1, clocks.Select(clock => clock.Next ?? left).Append(left).Min());
            Run(group, () => clocks.ForEach(clock => clock.Skip(ticks)));
            left -= ticks;
        }

        _runningGroup = null;
    }

    /// <summary>Lets a new message go on to its point. If it may not, this loses it or lets it wait, and returns false.</summary>
    public bool TryAdmit(SearchMessage message)
    {
        if (!time.AreClocksStopped || _joins?.Invoke(message) == true)
            return true;
        if (_runningGroup is { } group && !message.IsWithin(group))
            world.Network.Lose(message.Transit);
        else
            held.AddWaiting(message);
        return false;
    }

    /// <summary>Keeps the message of the current point from arriving when that point is over.</summary>
    public void Take(SearchMessage message)
    {
        message.IsTaken = true;
        WasCutShort = true;
    }

    /// <summary>Lets only some messages of the current exchange go on. The others wait, including the one at the current point.</summary>
    public void Restrict(Func<SearchMessage, bool> goesOn)
    {
        if (_joins is not { } before || !time.AreClocksStopped)
            return;
        _joins = message => goesOn(message) && before(message);
        WasCutShort = true;
        if (run.Point?.Message is { IsTaken: false, IsHeld: false } current && !goesOn(current))
        {
            Take(current);
            held.AddWaiting(current);
        }
    }
}
