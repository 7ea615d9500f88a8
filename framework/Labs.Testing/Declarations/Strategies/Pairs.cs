using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The strategy for bugs that appear only when two things go wrong together, such as a crash during a long partition.</summary>
/// <remarks>
/// <para>It draws (chooses at random, and runs) two <see cref="Stress"/>es, which are kinds of fault or load, in an otherwise calm run. The
/// second begins during the first or just after it, on the same node or on another. Calls run throughout, to expose any damage.</para>
/// <para>A trial knows only its seed, so trials can't divide the ordered pairs among themselves. Each samples a few, and
/// <see cref="PairCoverageMeter"/> measures which ones were covered.</para>
/// </remarks>
internal sealed class Pairs(MoveContext context) : Moves(context), IStrategy
{
    // Each round of WaitLong multiplies the total time by at most this factor.
    private const int GrowthMax = 16;

    private static readonly TimeSpan LongTimeMax = TimeSpan.FromHours(1);

    private readonly StressMoves _stresses = new(context);

    private long Events => Context.Search.World.Kernel.Events;

    // A stopped server never comes back, so after a stop, the run would not be calm for another pair.
    private bool MayBeginAnotherPair =>
        Events < GeneratorTuning.PairEventsMax
        && Calls.DrawnCount < GeneratorTuning.DenseCallsMax
        && !Servers.Any(server => server.HasStopped);

    public void Draw()
    {
        var weighted = Stress.AllowedIn(Context).SelectMany(stress => Enumerable.Repeat(stress, stress.Weight)).ToList();
        int pairsLeft = Dice.Pick(GeneratorTuning.PairsInTrial);
        do
        {
            var first = Dice.Pick(weighted);
            // Skip the pair of two stops, because the other strategies often stop one server after another.
            var secondCandidates = first.Fault == Harm.Stop ? weighted.FindAll(stress => stress != first) : weighted;
            DrawPair(first, Dice.Pick(secondCandidates));
            pairsLeft--;
        }
        while (pairsLeft > 0 && MayBeginAnotherPair);
    }

    private void DrawPair(Stress first, Stress second)
    {
        // Let the servers recover from the previous pair, and give them some data that they could lose.
        AwaitRecoveryTime();
        Calls.DrawStyle();
        Repeat(Dice.Between(0, 2), () => WriteAndWait(FailoverTime));
        Time.Wait(DrawTimeBetween(Timeout / 4, FailoverTime));
        if (Choose(_stresses.VictimsOf(first)) is not { } node)
            return;

        using var sameKey = Dice.Chance(70) ? Calls.UseLastWrittenKey() : null;
        if (Dice.Chance(GeneratorTuning.SecondDuringFirst))
            DrawOverlap(first, second, node);
        else
            DrawSequence(first, second, node);

        // Read at once, because the damage may be visible to clients only for a short time.
        if (HasClients)
            ReadBack(FailoverTime);
        if (Dice.Chance(50))
            _stresses.BeginCallAt(node);
        AwaitAnswer();
    }

    private void DrawOverlap(Stress first, Stress second, SimulatedNode node)
    {
        var endFirst = _stresses.Begin(first, node);
        var other = ChooseSecondVictim(second, node);
        WorkNear(other);

        // If the first stress is long, its long wait comes either before the second stress begins, or afterwards.
        bool isSecondLate = first.IsLong && Dice.Chance(40);
        if (isSecondLate)
            WaitLong();
        else
            WaitAtMost(Timeout);

        var endSecond = _stresses.Begin(second, other);
        WorkNear(node);
        bool needsLongTime = second.IsLong || (first.IsLong && !isSecondLate);
        WaitDuringStress(needsLongTime);

        var ends = Dice.Shuffled([endFirst, endSecond]);
        ends[0].Invoke();
        WaitAtMost(FailoverTime);
        ends[1].Invoke();
    }

    private void DrawSequence(Stress first, Stress second, SimulatedNode node)
    {
        DrawAlone(first, node);
        WaitAtMost(Timeout);
        DrawAlone(second, ChooseSecondVictim(second, node));
    }

    private void DrawAlone(Stress stress, SimulatedNode node)
    {
        var end = _stresses.Begin(stress, node);
        WorkNear(node);
        WaitDuringStress(stress.IsLong);
        end();
    }

    // Chooses the node for the second stress, given the node of the first. If no node can suffer the stress now, this returns the first
    // node anyway, and the step that injects the fault does nothing.
    private SimulatedNode ChooseSecondVictim(Stress second, SimulatedNode first)
    {
        var victims = _stresses.VictimsOf(second);
        if (victims.Contains(first) && Dice.Chance(GeneratorTuning.SecondOnSameNode))
            return first;
        victims.Remove(first);
        return Choose(victims) ?? first;
    }

    // Prefers the presumed leader. Returns null if there is no candidate.
    private SimulatedNode? Choose(List<SimulatedNode> victims)
    {
        var server = PickTarget();
        if (victims.Contains(server) && Dice.Chance(70))
            return server;
        return victims.Count > 0 ? Dice.Pick(victims) : null;
    }

    // A given pair occurs only a few times in all the trials of a grade, so there should nearly always be a call that it can harm.
    private void WorkNear(SimulatedNode node)
    {
        if (Dice.Chance(90))
            _stresses.BeginCallAt(node);
        if (Dice.Chance(25))
            BeginAnyCall();
        if (Context.CustomMoves.Count > 0 && Dice.Chance(25))
            Dice.Pick(Context.CustomMoves).Invoke();
    }

    private void WaitDuringStress(bool isLong)
    {
        if (isLong)
            WaitLong();
        else
            WaitAtMost(FailoverTime);
    }

    private void WaitAtMost(TimeSpan time)
    {
        if (Dice.Chance(70))
            Time.Wait(DrawTimeBetween(time / 16, time));
    }

    // Waits for as long as a budget of simulator events allows, so that quiet servers get up to an hour, and servers that keep retrying get
    // hundreds of attempts. The cost is unknown in advance. So this waits for the minimum time of a long stress, and then extrapolates from
    // the events used so far, for as long as it can afford to at least double the total.
    private void WaitLong()
    {
        int eventBudget = Dice.Pick(GeneratorTuning.EventsOfLongTime);
        long start = Events;
        var passed = TimeSpan.Zero;
        var targetTime = Stress.LongTimeouts * Timeout;
        while (targetTime >= 2 * passed)
        {
            Scale.Steps.LetTimePass(RoundUpToSeconds(targetTime - passed), []);
            passed = targetTime;
            long affordableFactor = eventBudget / Math.Max(1, Events - start);
            targetTime = TimeSpan.FromTicks(Math.Min(passed.Ticks * Math.Min(affordableFactor, GrowthMax), LongTimeMax.Ticks));
        }
    }

    private static TimeSpan RoundUpToSeconds(TimeSpan time) =>
        TimeSpan.FromSeconds((time.Ticks + TimeSpan.TicksPerSecond - 1) / TimeSpan.TicksPerSecond);
}
