using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

// This class is the facade that labs call. A trial goes through it in this order:
// 1. Allow creates LargeSteps, which defines the oversized steps. It also picks the trial's dimension, if any (Drawn).
// 2. Draw runs the lab's code that generates the plan. Meanwhile, LargeTrial inserts oversized steps among the lab's own. A replay skips
//    this stage, and takes all steps from the saved plan.
// 3. An oversized step runs, and usually makes the trial large. From then on, WorkCap limits the trial's cost.
// Adding, removing or reordering a use of _dice changes the plan that a seed produces. Then raise both Release.SamePlansSince and
// Release.SameDeclaredPlansSince. Check a change with LargeTrialTests and ScaleMisuseTests.

/// <summary>Turns some runs of a randomized test into stress tests, to find bugs that appear only with much data or after a long
/// time.</summary>
/// <remarks>
/// <para>The test (a <i>search</i>) chooses random steps, runs them, and records them as a <i>plan</i> that can be replayed. After
/// <c>Allow(Dimensions.All, percent: 5)</c>, one trial in twenty is chosen to grow in one dimension: many repetitions, many lost messages
/// in a row, long strings, or a long time. The growth is one more step of the plan, at a random place and of a random size, such as "repeat
/// the last step 500 times, with new values".</para>
/// <para>A lab can also choose the place itself, with the methods whose names begin with <c>Draw</c>, which means "choose at random".
/// <see cref="DrawNow"/> adds a repetition or a long time if the trial was chosen for that, and the others add a specific kind of growth.
/// Call them from the code that generates the plan, and not from inside a step.</para>
/// <para>Being chosen changes no rule yet. The trial becomes <i>large</i> only when a step makes it so, as through <see cref="Grow"/>, and
/// therefore in a replay too. A correct solution must never fail just because a trial is large. So timeouts are then extended for
/// repetitions and long strings, and budgets, such as a maximum number of messages, don't apply. If the solution needs much work, the trial
/// stops growing and goes on to its final checks. During those checks, too much work without an answer does fail the trial.</para>
/// </remarks>
public sealed class SearchScale
{
    // The extra time for each unit of growth, such as a log entry. A correct solution may need two heartbeats per entry: it backs up by one
    // entry per heartbeat, and then catches up at the same rate.
    private static readonly TimeSpan TimePerUnit = 400.Milliseconds();

    // The final checks consist of several waits, each of which may use the extra time. So the limit of the whole run grows by this
    // multiple.
    private const int WaitsAtEnd = 8;

    private readonly SearchContext _search;
    private readonly WorkCap _cap;
    private readonly Dice _dice;
    private LargeSteps? _steps;

    // These two are set only while the plan is being generated, and only in the trials that use them.
    private LargeTrial? _largeStepInserter;
    private TransferFaults? _transferFaults;

    internal SearchScale(SearchContext search)
    {
        _search = search;
        _cap = new WorkCap(search.World, search.Time, new LivelockWatch(search));
        _dice = new Dice(search.World.RandomFor("scale"));
        // If a saved plan passes, but the limits on work have cut a step short, the plan is run again with higher limits ("at full size").
        // Even a plain wait can then be very long, so treat the trial as large from the start.
        if (search.World.Kernel.Options.IsFullSize)
            _cap.MakeLarge();
    }

    /// <summary>The dimension in which this trial was chosen to grow; <see cref="Dimensions.None"/> for an ordinary trial.</summary>
    /// <remarks>Only the code that generates the plan may read this value. Steps and checks must not, because a replayed plan may grow in
    /// another dimension, or not at all.</remarks>
    public Dimensions Drawn { get; private set; }

    /// <summary>The largest number of times that steps are repeated, up to 3,000. Lower it if the lab's checks can't handle a history that
    /// long.</summary>
    public int RepetitionsMax { get; set; } = LargeSteps.RepetitionsMax;

    /// <summary>Called before each repetition. It returns false if the history would become too long for the lab's checks.</summary>
    internal Func<bool> MayRepeat { get; set; } = () => true;

    internal LargeSteps Steps => _steps ?? throw new InvalidOperationException(
        "a search that draws a size or a time must call Scale.Allow in its constructor; with 0 percent, no other trial becomes large");

    /// <summary>Lets some trials be large. Call it once, at the end of the search's constructor.</summary>
    /// <remarks>It also defines the steps that <see cref="DrawRepetitions"/>, <see cref="DrawSleep"/> and similar methods need. Call it
    /// last, because those steps know only the nodes that exist by then. They also depend on whether the search has stopped the nodes'
    /// clocks, so that only steps fire timers.</remarks>
    /// <param name="dimensions">The dimensions that make sense for the lab's steps.</param>
    /// <param name="percent">The share of the trials that are chosen to grow.</param>
    public void Allow(Dimensions dimensions, int percent)
    {
        _steps = new LargeSteps(_search, this, _cap);
        // Stop growing once the submission's code has made this many calls and loop iterations, which the kernel calls steps, too.
        _search.World.Kernel.WorkLimits.SlowSteps = WorkCap.GrowthStepsMax;

        // Repetitions are twice as likely as each other dimension.
        Dimensions[] weighted =
            [Dimensions.Repetitions, Dimensions.Repetitions, Dimensions.Losses, Dimensions.Lengths, Dimensions.Durations];
        if (_dice.Chance(percent) && Array.FindAll(weighted, dimension => dimensions.HasFlag(dimension)) is { Length: > 0 } allowed)
            Drawn = _dice.Pick(allowed);
    }

    /// <summary>Makes the trial count as large, and extends its timeouts. Call it inside a step of the lab that adds much data, such as one
    /// that sets the input.</summary>
    /// <param name="units">The number of items that a solution has to process. Each adds 400 ms to all later timeouts.</param>
    public void Grow(int units)
    {
        _cap.MakeLarge();
        // Grace is added to the time limit of each wait, and ExtraTime to that of the whole run.
        _search.Cluster.Grace += units * TimePerUnit;
        _search.World.Kernel.ExtraTime += WaitsAtEnd * units * TimePerUnit.Ticks;
    }

    /// <summary>Adds a repetition of the last steps, or a long time, if the trial was chosen to grow in that dimension.</summary>
    /// <remarks>Call it at a moment when that is likely to expose a bug. It adds the step even if the trial has already grown
    /// elsewhere.</remarks>
    public void DrawNow() => _largeStepInserter?.EnlargeAgain();

    /// <summary>Repeats the last step a random number of times, with new keys or by restarted clients, which makes the trial
    /// large.</summary>
    /// <remarks>In a trial that was chosen for long strings, nothing is repeated.</remarks>
    /// <param name="most">The largest number of repetitions, from 100 to 3,000. The smallest is a hundredth of it.</param>
    public void DrawRepetitions(int most) => DrawCrowd(most, steps: 1);

    /// <summary>Repeats the last step with new keys and values, to create more data than fits into a typical chunk or batch. This makes the
    /// trial large.</summary>
    /// <remarks>It also calls <see cref="DrawTransferFaults"/>. In a trial that was chosen for long strings, nothing is repeated.</remarks>
    /// <param name="most">The largest number of repetitions, from 2 to 3,000. The smallest is half of it.</param>
    public void DrawFill(int most)
    {
        Repeat(steps: 1, times: _dice.Between(most / 2, most), LargeSteps.Change.KeysAndValues);
        DrawTransferFaults();
    }

    /// <summary>For the rest of the plan, injects faults into the calls that carry much data, as far as the fault model allows.</summary>
    /// <remarks>It does nothing if <see cref="Drawn"/> names a dimension, because repeating a transfer could then cost too much.</remarks>
    public void DrawTransferFaults()
    {
        if (Drawn == Dimensions.None)
            _transferFaults ??= new TransferFaults(_search, _dice);
    }

    /// <summary>Pauses some nodes for a random time, to find state that wrongly expires.</summary>
    /// <remarks>If the clocks are stopped, the clocks of these nodes jump ahead instead. It works in any trial, large or not, and costs
    /// almost nothing if no other node is running.</remarks>
    /// <param name="most">The longest time. The shortest is a hundredth of it.</param>
    public void DrawSleep(IReadOnlyList<SimulatedNode> nodes, TimeSpan most) => Steps.LetTimePass(LargeTrial.DrawTime(_dice, most), nodes);

    /// <summary>Runs the stopped clocks of some nodes for a random time, during which these nodes can reach only each other.</summary>
    /// <remarks>This finds forgotten timers, and state that expires while all seems well. It works in any trial, large or not.</remarks>
    /// <inheritdoc cref="DrawSleep"/>
    public void DrawRun(IReadOnlyList<SimulatedNode> nodes, TimeSpan most)
    {
        var run = Steps.RunClocks
            ?? throw new InvalidOperationException("Scale.DrawRun is for stopped clocks; call StopClocks before Scale.Allow");
        run(nodes, LargeTrial.DrawTime(_dice, most));
    }

    /// <summary>Like <see cref="DrawRepetitions"/>, but repeats the last one, two or three steps as a group.</summary>
    internal void DrawCrowd(int most, int steps) =>
        Repeat(steps, LargeTrial.DrawSize(_dice, most), _dice.OneOf(LargeSteps.Change.KeysAndValues, LargeSteps.Change.Clients));

    /// <summary>Runs the lab's code that generates the plan, and inserts large steps among its steps.</summary>
    /// <remarks>That code is aborted once the trial has done too much work.</remarks>
    internal void Draw(Action draw)
    {
        _largeStepInserter = Drawn == Dimensions.None ? null : new LargeTrial(_search, Steps, _dice, Drawn, RepetitionsMax);
        // Until this method returns, the lab's top-level steps go through this hook, which is given an action that records and runs the
        // step.
        _search.Run.Repeatable.Around = PerformOrAbortPlan;
        using var hookRemover = new Scope(() => _search.Run.Repeatable.Around = null);
        try
        {
            draw();
            // If no earlier place was chosen for the repetition or the long time, add it at the end.
            _largeStepInserter?.Enlarge();
        }
        catch (PlanFullException)
        {
            // The steps so far are a valid plan, so the trial goes on to its final checks.
        }

        _largeStepInserter = null;
        _transferFaults = null;
    }

    /// <summary>May begin a run of lost messages, or disturb a transfer of much data.</summary>
    /// <param name="point">A moment within a step at which a fault can be injected, such as just before a message arrives.</param>
    internal void DrawAt(SearchPoint point)
    {
        _largeStepInserter?.OnPoint(point);
        _transferFaults?.OnPoint(point);
    }

    // A trial that was chosen for long strings repeats nothing. With hundreds of long strings, a correct solution that copies its state a
    // few times would reach the limits on processor time or memory.
    private void Repeat(int steps, int times, LargeSteps.Change change)
    {
        if (Drawn != Dimensions.Lengths)
            Steps.Repeat(steps, times, change);
    }

    private void PerformOrAbortPlan(StepCall call, Action perform)
    {
        if (_cap.IsPlanFull)
            throw new PlanFullException();
        if (_largeStepInserter is null)
            perform();
        else
            _largeStepInserter.WrapStep(call, perform);
    }

    /// <summary>Unwinds the lab's code that generates the plan. Merely skipping its steps wouldn't do, because that code may be waiting for
    /// a step to have an effect.</summary>
    private sealed class PlanFullException : Exception;
}
