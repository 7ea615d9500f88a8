using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds bugs that appear only when two things go wrong together, such as a crash during a long partition.</summary>
/// <remarks>
/// <para>Each of the two is a <see cref="Stress"/>: a kind of fault, or a load such as many requests. The run is otherwise calm. A method
/// named <c>Draw...</c> chooses steps at random and runs them at once. For the pair ("long cut", "short crash"), that may give:</para>
/// <list type="number">
/// <item>A client writes, so that the servers have data to lose.</item>
/// <item>Server 0 is cut off. Clients begin calls, and a long time passes.</item>
/// <item>Server 1 crashes briefly, and clients begin more calls.</item>
/// <item>The cut ends, and a client reads the last written key.</item>
/// </list>
/// <para>Usually the two overlap like this (<see cref="DrawOverlap"/>). Otherwise the second begins just after the first has ended
/// (<see cref="DrawSequence"/>). A trial samples a few pairs at random, and <c>labs soak</c> shows which were covered.</para>
/// <para>Always invoke the action that <c>StressMoves.Begin</c> returns, because a long fault lasts until then.</para>
/// <para>All chances are heuristics, whether inline or in <see cref="GeneratorTuning"/>. Users store seeds, and expect the same steps from
/// them. So if you change a number, or add, remove or reorder a use of <c>Dice</c>, raise <see cref="Release.SameDeclaredPlansSince"/>.
/// <c>.ci/long --only declared</c> checks that the tests still find known bugs.</para>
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

        // Usually keep the calls on the key that was just written, so that a lost or repeated write shows in a later read.
        using var sameKey = Dice.Chance(percent: 70) ? Calls.UseLastWrittenKey() : null;
        if (Dice.Chance(GeneratorTuning.SecondDuringFirst))
            DrawOverlap(first, second, node);
        else
            DrawSequence(first, second, node);

        // Read the last written key at once, because the damage may be visible only for a short time. A lab without clients has no reads.
        if (HasClients)
            ReadBack(FailoverTime);
        if (Dice.Chance(percent: 50))
            _stresses.BeginCallAt(node);
        AwaitAnswer();
    }

    // Begins the second stress while the first is in force, and ends the two in random order.
    private void DrawOverlap(Stress first, Stress second, SimulatedNode firstVictim)
    {
        var endFirst = _stresses.Begin(first, firstVictim);
        var secondVictim = ChooseSecondVictim(second, firstVictim);
        // After each stress begins, the calls prefer the other stress's node. So a call made here may still be under way at the second
        // victim when its own stress hits.
        BeginCallsNear(secondVictim);

        // If the first stress is long, its long wait comes either before the second stress begins, or afterwards.
        bool isSecondLate = first.IsLong && Dice.Chance(percent: 40);
        if (isSecondLate)
            WaitLong();
        else
            WaitAtMost(Timeout);

        var endSecond = _stresses.Begin(second, secondVictim);
        BeginCallsNear(firstVictim);
        bool needsLongTime = second.IsLong || (first.IsLong && !isSecondLate);
        WaitDuringStress(needsLongTime);

        var ends = Dice.Shuffled([endFirst, endSecond]);
        ends[0].Invoke();
        WaitAtMost(FailoverTime);
        ends[1].Invoke();
    }

    private void DrawSequence(Stress first, Stress second, SimulatedNode firstVictim)
    {
        DrawAlone(first, firstVictim);
        WaitAtMost(Timeout);
        DrawAlone(second, ChooseSecondVictim(second, firstVictim));
    }

    private void DrawAlone(Stress stress, SimulatedNode node)
    {
        var end = _stresses.Begin(stress, node);
        BeginCallsNear(node);
        WaitDuringStress(stress.IsLong);
        end();
    }

    // If no node can suffer the second stress now, this returns the first victim anyway, and the step that injects the fault does nothing.
    private SimulatedNode ChooseSecondVictim(Stress second, SimulatedNode firstVictim)
    {
        var victims = _stresses.VictimsOf(second);
        if (victims.Contains(firstVictim) && Dice.Chance(GeneratorTuning.SecondOnSameNode))
            return firstVictim;
        victims.Remove(firstVictim);
        return ChooseVictim(victims) ?? firstVictim;
    }

    // Prefers the result of PickTarget, which is usually the presumed leader. Returns null if there is no candidate.
    private SimulatedNode? ChooseVictim(List<SimulatedNode> victims)
    {
        var server = PickTarget();
        if (victims.Contains(server) && Dice.Chance(percent: 70))
            return server;
        return victims.Count > 0 ? Dice.Pick(victims) : null;
    }

    // Begins calls in the background, mostly from the given node if that is a client. A given pair occurs only a few times while a
    // submission is graded, so there should nearly always be a call that it can harm. CustomMoves are extra steps that the lab's author has
    // defined.
    private void BeginCallsNear(SimulatedNode node)
    {
        if (Dice.Chance(percent: 90))
            _stresses.BeginCallAt(node);
        if (Dice.Chance(percent: 25))
            BeginAnyCall();
        if (Context.CustomMoves.Count > 0 && Dice.Chance(percent: 25))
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
        if (Dice.Chance(percent: 70))
            Time.Wait(DrawTimeBetween(time / 16, time));
    }

    // Waits for as long as a budget of simulator events allows: up to an hour for quiet servers, and less for servers that keep retrying.
    // The cost is unknown in advance, so the wait grows in rounds, as long as the budget can at least double the total time.
    // For example, with a timeout of 100 ms and a budget of 1,000 events:
    // 1. The first round waits the minimum for a long stress: 20 timeouts, or 2 s. Suppose that this costs 100 events.
    // 2. The budget allows 10 times as much, so the second round extends the total to 20 s.
    // 3. That has used about 1,000 events. The total can't be doubled, so the wait ends.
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
