using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The strategy that lets two stresses meet in an otherwise calm run: the second begins during the first, or just after it, on
/// the same node or on another.</summary>
/// <remarks>A trial knows only its seed, so it draws a few of the ordered pairs. <see cref="PairLog"/> tells which ones have met.</remarks>
internal sealed class Pairs(MoveContext context) : Moves(context), IStrategy
{
    // Each further part of a long time makes it at most this many times as long.
    private const int GrowthMax = 16;

    private static readonly TimeSpan LongTimeMax = TimeSpan.FromHours(1);

    private readonly StressMoves _stresses = new(context);

    private long Events => Context.Search.World.Kernel.Events;

    // A stop never ends, so the run would not be calm for a further pair.
    private bool HasRoom =>
        Events < DeclaredOdds.EventsOfPairs
        && Calls.Drawn < DeclaredOdds.DenseCallsMax
        && !Servers.Any(server => server.HasStopped);

    public void Draw()
    {
        var weighted = Stress.AllowedIn(Context).SelectMany(stress => Enumerable.Repeat(stress, stress.Weight)).ToList();
        int left = Dice.Pick(DeclaredOdds.PairsInTrial);
        do
        {
            var first = Dice.Pick(weighted);
            // The other strategies often stop one server after the other.
            var seconds = first.Fault == Harm.Stop ? weighted.FindAll(stress => stress != first) : weighted;
            DrawPair(first, Dice.Pick(seconds));
            left--;
        }
        while (left > 0 && HasRoom);
    }

    private void DrawPair(Stress first, Stress second)
    {
        // The servers recover from the last pair, and get something to lose.
        AwaitRecoveryTime();
        Calls.DrawStyle();
        Times(Dice.Between(0, 2), () => Write(Reaction));
        Time.Wait(AnyTime(Timeout / 4, Reaction));
        if (Choose(_stresses.VictimsOf(first)) is not { } node)
            return;

        using var sameKey = Dice.Chance(70) ? Calls.FollowKey() : null;
        if (Dice.Chance(DeclaredOdds.SecondDuringFirst))
            DrawOverlap(first, second, node);
        else
            DrawSequence(first, second, node);

        // A client may see the damage only for a short time.
        if (HasClients)
            Observe(Reaction);
        if (Dice.Chance(50))
            _stresses.WorkAt(node);
        AwaitAnswer();
    }

    private void DrawOverlap(Stress first, Stress second, SimulatedNode node)
    {
        var endFirst = _stresses.Begin(first, node);
        var other = ChooseSecond(second, node);
        WorkNear(other);

        // The second stress comes early or late in a long first one.
        bool isLate = first.IsLong && Dice.Chance(40);
        if (isLate)
            WaitLong();
        else
            WaitAtMost(Timeout);

        var endSecond = _stresses.Begin(second, other);
        WorkNear(node);
        bool needsLongTime = second.IsLong || (first.IsLong && !isLate);
        LetLast(needsLongTime);

        var ends = Dice.Shuffled([endFirst, endSecond]);
        ends[0].Invoke();
        WaitAtMost(Reaction);
        ends[1].Invoke();
    }

    private void DrawSequence(Stress first, Stress second, SimulatedNode node)
    {
        DrawAlone(first, node);
        WaitAtMost(Timeout);
        DrawAlone(second, ChooseSecond(second, node));
    }

    private void DrawAlone(Stress stress, SimulatedNode node)
    {
        var end = _stresses.Begin(stress, node);
        WorkNear(node);
        LetLast(stress.IsLong);
        end();
    }

    // If no node can suffer the stress now, its step does nothing.
    private SimulatedNode ChooseSecond(Stress second, SimulatedNode first)
    {
        var victims = _stresses.VictimsOf(second);
        if (victims.Contains(first) && Dice.Chance(DeclaredOdds.SecondOnSameNode))
            return first;
        victims.Remove(first);
        return Choose(victims) ?? first;
    }

    private SimulatedNode? Choose(List<SimulatedNode> victims)
    {
        var server = Target();
        if (victims.Contains(server) && Dice.Chance(70))
            return server;
        return victims.Count > 0 ? Dice.Pick(victims) : null;
    }

    // A pair meets only a few times in a grade, so there should nearly always be work that it can harm.
    private void WorkNear(SimulatedNode node)
    {
        if (Dice.Chance(90))
            _stresses.WorkAt(node);
        if (Dice.Chance(25))
            Work();
        if (Context.OwnMoves.Count > 0 && Dice.Chance(25))
            Dice.Pick(Context.OwnMoves).Invoke();
    }

    private void LetLast(bool isLong)
    {
        if (isLong)
            WaitLong();
        else
            WaitAtMost(Reaction);
    }

    private void WaitAtMost(TimeSpan time)
    {
        if (Dice.Chance(70))
            Time.Wait(AnyTime(time / 16, time));
    }

    // Lets as much time pass as a number of events pays for. So quiet servers get an hour, and those that retry get hundreds of attempts.
    private void WaitLong()
    {
        int budget = Dice.Pick(DeclaredOdds.EventsOfLongTime);
        long start = Events;
        var passed = TimeSpan.Zero;
        var total = Stress.LongTimeouts * Timeout;
        while (total >= 2 * passed)
        {
            Scale.Steps.LetTimePass(WholeSeconds(total - passed), []);
            passed = total;
            long affordable = budget / Math.Max(1, Events - start);
            total = TimeSpan.FromTicks(Math.Min(passed.Ticks * Math.Min(affordable, GrowthMax), LongTimeMax.Ticks));
        }
    }

    private static TimeSpan WholeSeconds(TimeSpan time) =>
        TimeSpan.FromSeconds((time.Ticks + TimeSpan.TicksPerSecond - 1) / TimeSpan.TicksPerSecond);
}
