using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The strategy for bugs that appear only when two things go wrong together, such as a crash during a long partition.</summary>
/// <remarks>
/// <para>It draws (chooses at random, and runs) two <see cref="Stress"/>es, which are kinds of fault or load, in an otherwise calm run. The
/// second begins during the first or just after it, on the same node or on another. Calls run throughout, to expose any damage.</para>
/// <para><c>StressMoves.Begin</c> starts a stress, and returns an action that must be invoked to end it. A long stress lasts until then, so
/// this class must let the time pass. <c>Timeout</c> is the time after which a typical solution gives up on another node, and
/// <c>FailoverTime</c> the longer time that it needs to work around a fault.</para>
/// <para>A trial knows only its seed, so trials can't divide the ordered pairs among themselves. Each samples a few, and
/// <see cref="PairCoverageMeter"/> measures which ones were covered. Adding or reordering a use of <c>Dice</c> changes the steps that a
/// seed produces. <c>Dice.Chance</c> takes a percentage.</para>
/// </remarks>
internal sealed class Pairs(MoveContext context) : Moves(context), IStrategy
{
    // Each round of WaitLong multiplies the total time by at most this factor.
    private const int GrowthMax = 16;

    private static readonly TimeSpan LongTimeMax = TimeSpan.FromHours(1);

    private readonly StressMoves _stresses = new(context);

    // The number of events that the simulator has run, as a measure of the trial's cost so far.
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
        // Let the servers recover from the previous pair, if the lab requires a fault-free time between crashes. Then choose a new mix of
        // calls (DrawStyle), and give the servers some data that they could lose.
        AwaitRecoveryTime();
        Calls.DrawStyle();
        Repeat(Dice.Between(0, 2), () => WriteAndWait(FailoverTime));
        Time.Wait(DrawTimeBetween(Timeout / 4, FailoverTime));
        if (ChooseVictim(_stresses.VictimsOf(first)) is not { } node)
            return;

        using var sameKey = Dice.Chance(70) ? Calls.UseLastWrittenKey() : null;
        if (Dice.Chance(GeneratorTuning.SecondDuringFirst))
            DrawOverlap(first, second, node);
        else
            DrawSequence(first, second, node);

        // Read the last written key at once, because the damage may be visible only for a short time. A lab without clients has no reads.
        if (HasClients)
            ReadBack(FailoverTime);
        if (Dice.Chance(50))
            _stresses.BeginCallAt(node);
        AwaitAnswer();
    }

    // Begins the second stress while the first is in force, and ends the two in random order.
    private void DrawOverlap(Stress first, Stress second, SimulatedNode node)
    {
        var endFirst = _stresses.Begin(first, node);
        var other = ChooseSecondVictim(second, node);
        BeginCallsNear(other);

        // If the first stress is long, its long wait comes either before the second stress begins, or afterwards.
        bool isSecondLate = first.IsLong && Dice.Chance(40);
        if (isSecondLate)
            WaitLong();
        else
            WaitAtMost(Timeout);

        var endSecond = _stresses.Begin(second, other);
        BeginCallsNear(node);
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
        BeginCallsNear(node);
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
        return ChooseVictim(victims) ?? first;
    }

    // Prefers the result of PickTarget, which is usually the presumed leader. Returns null if there is no candidate.
    private SimulatedNode? ChooseVictim(List<SimulatedNode> victims)
    {
        var server = PickTarget();
        if (victims.Contains(server) && Dice.Chance(70))
            return server;
        return victims.Count > 0 ? Dice.Pick(victims) : null;
    }

    // Begins calls in the background, mostly from the given node if that is a client. A given pair occurs only a few times while a
    // submission is graded, so there should nearly always be a call that it can harm. CustomMoves are extra steps that the lab's author has
    // defined.
    private void BeginCallsNear(SimulatedNode node)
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
    // hundreds of attempts. The cost is unknown in advance, so the wait grows in rounds. The first round is the minimum time of a long
    // stress. Each later round extrapolates from the events used so far, and runs only if the budget can at least double the total time.
    private void WaitLong()
    {
        int eventBudget = Dice.Pick(GeneratorTuning.EventsOfLongTime);
        long start = Events;
        var passed = TimeSpan.Zero;
        var targetTime = Stress.LongTimeouts * Timeout;
        while (targetTime >= 2 * passed)
        {
            // LetTimePass is a wait during which no new faults are injected. The empty list means that it pauses no node.
            Scale.Steps.LetTimePass(RoundUpToSeconds(targetTime - passed), []);
            passed = targetTime;
            long affordableFactor = eventBudget / Math.Max(1, Events - start);
            targetTime = TimeSpan.FromTicks(Math.Min(passed.Ticks * Math.Min(affordableFactor, GrowthMax), LongTimeMax.Ticks));
        }
    }

    private static TimeSpan RoundUpToSeconds(TimeSpan time) =>
        TimeSpan.FromSeconds((time.Ticks + TimeSpan.TicksPerSecond - 1) / TimeSpan.TicksPerSecond);
}
