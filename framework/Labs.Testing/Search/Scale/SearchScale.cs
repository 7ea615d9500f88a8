using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

// This class is what labs call. LargeSteps defines and does the large steps, LargeTrial draws them between the lab's steps, and WorkCap
// limits their work.

/// <summary>Makes some trials of a search large in one dimension, to find bugs that show only past a size or a time.</summary>
/// <remarks>
/// <para>The size is drawn log-uniformly, and becomes a step of the plan, so the trial shrinks and replays like any other.</para>
/// <para>A large trial never blames a solution for being large. It gets more time for each repetition and for long texts. It is not held to
/// budgets. If the solution needs much work, the trial stops growing, and goes on to its ending. There, too much work without an answer
/// fails it.</para>
/// <para>A trial is <i>drawn</i> as large by <see cref="Allow"/>. It is <i>judged</i> as large once a step has made it so, as through
/// <see cref="Grow"/>. Methods such as <see cref="DrawNow"/> let a lab ask for a large step at a moment of its choice.</para>
/// </remarks>
public sealed class SearchScale
{
    // A correct solution may catch up by only one entry in each heartbeat, after it has gone back by one in each.
    private static readonly TimeSpan TimePerUnit = 400.Milliseconds();

    // The end of a run consists of several waits.
    private const int WaitsAtEnd = 8;

    private readonly SearchParts _search;
    private readonly WorkCap _cap;
    private readonly Dice _dice;
    private LargeSteps? _steps;
    private LargeTrial? _trial;
    private TransferFaults? _transferFaults;

    internal SearchScale(SearchParts search)
    {
        _search = search;
        _cap = new WorkCap(search.World, search.Time, new AnswerWatch(search));
        _dice = new Dice(search.World.RandomFor("scale"));
        // Even a plain wait may be long now, so the limits of a large trial apply from the start.
        if (search.World.Kernel.Options.IsFullSize)
            _cap.MakeLarge();
    }

    /// <summary>The dimension in which the drawn plan is large. Only the code that draws may read it.</summary>
    public Dimensions Drawn { get; private set; }

    /// <summary>The largest number of times that steps are repeated, up to 3,000. Lower it if the lab's checks can't take a history that
    /// long.</summary>
    public int RepetitionsMax { get; set; } = LargeSteps.RepetitionsMax;

    /// <summary>Returns whether the lab's checks can take one more repetition.</summary>
    internal Func<bool> MayRepeat { get; set; } = () => true;

    internal LargeSteps Steps => _steps ?? throw new InvalidOperationException(
        "a search that draws a size or a time must call Scale.Allow in its constructor; with 0 percent, no other trial becomes large");

    /// <summary>Lets some trials be large. Call it once, at the end of the constructor.</summary>
    /// <remarks>It defines the steps that the methods which draw a size or a time need. These steps know only the nodes that exist by then,
    /// and depend on whether the clocks are stopped.</remarks>
    /// <param name="dimensions">The dimensions in which the lab's steps can be large.</param>
    /// <param name="percent">The share of the trials that are large.</param>
    public void Allow(Dimensions dimensions, int percent)
    {
        _steps = new LargeSteps(_search, this, _cap);
        _search.World.Kernel.WorkLimits.SlowSteps = WorkCap.GrowthStepsMax;

        // Repetitions are twice as likely as each other dimension.
        Dimensions[] weighted =
            [Dimensions.Repetitions, Dimensions.Repetitions, Dimensions.Losses, Dimensions.Lengths, Dimensions.Durations];
        if (_dice.Chance(percent) && Array.FindAll(weighted, dimension => dimensions.HasFlag(dimension)) is { Length: > 0 } allowed)
            Drawn = _dice.Pick(allowed);
    }

    /// <summary>Makes the trial a large one. Call it inside one of the lab's steps that can be large, such as one that sets the
    /// input.</summary>
    /// <param name="units">The number of things that a solution has to deal with. Each gives all later waits 400 ms more.</param>
    public void Grow(int units)
    {
        _cap.MakeLarge();
        _search.Cluster.Grace += units * TimePerUnit;
        _search.World.Kernel.ExtraTime += WaitsAtEnd * units * TimePerUnit.Ticks;
    }

    /// <summary>Draws a repetition of the last steps, or a long time, if the trial is large in that way. Call it while you draw, at a
    /// moment at which that is likely to show a bug.</summary>
    public void DrawNow() => _trial?.EnlargeAgain();

    /// <summary>Draws how often the last step is repeated, with new keys or by new clients. The trial becomes large by it. In a trial
    /// with long texts, nothing is repeated.</summary>
    /// <param name="most">The largest number, from 100 to 3,000. The smallest is a hundredth of it.</param>
    public void DrawRepetitions(int most) => DrawCrowd(most, steps: 1);

    /// <summary>Repeats the last step with new keys and values, until there is more data than fits into a usual chunk or batch. The trial
    /// becomes large by it. In a trial with long texts, nothing is repeated.</summary>
    /// <remarks>It also calls <see cref="DrawTransferFaults"/>.</remarks>
    /// <param name="most">The largest number of repetitions, from 2 to 3,000. The smallest is half of it.</param>
    public void DrawFill(int most)
    {
        Repeat(1, _dice.Between(most / 2, most), LargeSteps.Change.KeysAndValues);
        DrawTransferFaults();
    }

    /// <summary>Aims faults at the calls that carry much data, for the rest of the plan and as far as the fault model allows.</summary>
    /// <remarks>It does nothing if <see cref="Drawn"/> names a dimension, because repeating a transfer could then cost too much.</remarks>
    public void DrawTransferFaults()
    {
        if (Drawn == Dimensions.None)
            _transferFaults ??= new TransferFaults(_search, _dice);
    }

    /// <summary>Draws a time for which some nodes sleep, to find state that expires. Any trial may have it, and it costs next to nothing if
    /// no other node runs.</summary>
    /// <param name="most">The longest time. The shortest is a hundredth of it.</param>
    public void DrawSleep(IReadOnlyList<SimulatedNode> nodes, TimeSpan most) => Steps.LetTimePass(LargeTrial.DrawTime(_dice, most), nodes);

    /// <summary>Draws a time for which the stopped clocks of some nodes run, and in which these nodes reach only each other. It finds
    /// timers that were left behind, and state that expires while all seems well. Any trial may have it.</summary>
    /// <inheritdoc cref="DrawSleep"/>
    public void DrawRun(IReadOnlyList<SimulatedNode> nodes, TimeSpan most)
    {
        var run = Steps.RunClocks
            ?? throw new InvalidOperationException("Scale.DrawRun is for stopped clocks; call StopClocks before Scale.Allow");
        run(nodes, LargeTrial.DrawTime(_dice, most));
    }

    /// <summary>Draws how often the last one, two or three steps are repeated, with new keys or by new clients.</summary>
    internal void DrawCrowd(int most, int steps) =>
        Repeat(steps, LargeTrial.DrawSize(_dice, most), _dice.OneOf(LargeSteps.Change.KeysAndValues, LargeSteps.Change.Clients));

    /// <summary>Draws the lab's plan, with the large steps in between. It stops the lab's code early if the plan is full.</summary>
    internal void Draw(Action draw)
    {
        _trial = Drawn == Dimensions.None ? null : new LargeTrial(_search, Steps, _dice, Drawn, RepetitionsMax);
        _search.Run.Repeatable.Around = DoUnlessPlanIsFull;
        using var enlarging = new Scope(() => _search.Run.Repeatable.Around = null);
        try
        {
            draw();
            _trial?.Enlarge();
        }
        catch (PlanFullException)
        {
            // The steps so far are a valid plan, so the trial goes on to its ending.
        }

        _trial = null;
        _transferFaults = null;
    }

    internal void DrawAt(SearchPoint point)
    {
        _trial?.At(point);
        _transferFaults?.At(point);
    }

    // Hundreds of long texts would bring a right solution to the host's limits, if it copies its state a few times.
    private void Repeat(int steps, int times, LargeSteps.Change change)
    {
        if (Drawn != Dimensions.Lengths)
            Steps.Repeat(steps, times, change);
    }

    private void DoUnlessPlanIsFull(StepCall call, Action perform)
    {
        if (_cap.IsPlanFull)
            throw new PlanFullException();
        if (_trial is null)
            perform();
        else
            _trial.Around(call, perform);
    }

    /// <summary>Leaves the lab's code that draws, which may be waiting for the effect of a step.</summary>
    private sealed class PlanFullException : Exception;
}
