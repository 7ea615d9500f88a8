using Labs.Framework;
using Labs.Simulation;
using static Labs.Testing.LargeSteps;

namespace Labs.Testing;

/// <summary>Draws the large steps of one trial, and puts them between the steps that the lab draws.</summary>
internal sealed class LargeTrial(SearchParts search, LargeSteps steps, Dice dice, Dimensions dimension, int repetitionsMax)
{
    private const int LossPercentAtMessage = 8;
    private const int AllSleepPercent = 55;
    private const int OneSleepsPercent = 30;
    private const int StoppedClocksRunPercent = 40;
    private const int EachTextPercent = 35;
    private const int RepetitionsMin = 6;

    // A client that gives up after many attempts shows only if it stays awake while it waits.
    private const int NobodySleepsWhileWaitingPercent = 50;

    // The largest size finds all smaller limits, too. It is drawn more often where it costs little.
    private const int NearMaxPercent = 20;

    // Hours are cheap only if no node runs.
    private const int SecondsAsleepMax = 7200;
    private const int SecondsAwakeMax = 300;

    private readonly int _percentAtStep = dice.OneOf(5, 15, 50);
    private readonly int _letters = CheapSize(dice, 100, LettersMax);
    private readonly bool _isEachTextLong = dice.Chance(EachTextPercent);
    private int _left = dimension == Dimensions.Lengths ? 3 : 1;
    private bool _isLosing;

    /// <summary>Draws a number of up to <paramref name="most"/>, and of at least a hundredth of that.</summary>
    public static int DrawSize(Dice dice, int most) => CheapSize(dice, Math.Max(1, most / 100), Math.Max(4, most));

    public static TimeSpan DrawTime(Dice dice, TimeSpan most) =>
        DrawSize(dice, (int)(most.Ticks / TimeSpan.TicksPerMillisecond)).Milliseconds();

    /// <summary>Does a step that the lab has drawn, and perhaps a large one before or after it.</summary>
    public void Around(StepCall call, Action perform)
    {
        // Steps with texts are the clients' operations, and those with a key and a value write. These are worth enlarging most.
        bool isChosen = IsChosen(call.Texts switch { 0 => 1, 1 => 4, _ => 12 });
        if (isChosen && dimension == Dimensions.Lengths && call.HasTexts)
        {
            _left--;
            steps.Lengthen(_isEachTextLong, _letters);
        }

        perform();
        if (_isLosing)
            steps.AwaitLosses();
        _isLosing = false;
        if (dimension == Dimensions.Durations ? IsChosen(search.Pending() > 0 ? 6 : 2) : isChosen)
            Enlarge();
    }

    /// <summary>Draws whether the losses begin at a point.</summary>
    public void At(SearchPoint point)
    {
        if (dimension != Dimensions.Losses || _left == 0 || point.Message is not { IsTaken: false } || !dice.Chance(LossPercentAtMessage))
            return;
        (_left, _isLosing) = (0, true);
        steps.Lose(dice.Magnitude(4, LossesMax));
    }

    /// <summary>Draws the repetition or the long time now, unless the trial has had it.</summary>
    public void Enlarge()
    {
        if (_left == 0 || dimension is not (Dimensions.Repetitions or Dimensions.Durations))
            return;
        _left--;
        if (dimension == Dimensions.Durations)
        {
            Linger();
            return;
        }

        var change = dice.OneOf(Change.Nothing, Change.Values, Change.KeysAndValues, Change.KeysAndValues, Change.Clients);
        // If the search allows fewer repetitions than the smallest drawn number, the step stops at that limit.
        steps.Repeat(dice.OneOf(1, 1, 1, 2, 3), dice.Magnitude(RepetitionsMin, Math.Max(RepetitionsMin, repetitionsMax)), change);
    }

    /// <summary>Draws the repetition or the long time now, even if the trial has had one.</summary>
    public void EnlargeAgain()
    {
        if (dimension is Dimensions.Repetitions or Dimensions.Durations)
            _left = 1;
        Enlarge();
    }

    private static int CheapSize(Dice dice, int min, int max) =>
        dice.Chance(NearMaxPercent) ? dice.Between(3 * (max / 4), max) : dice.Magnitude(min, max);

    private bool IsChosen(int quarters) => _left > 0 && dice.Chance(quarters * _percentAtStep / 4);

    private void Linger()
    {
        var (nodes, areStopped) = (search.World.Nodes, search.Time.AreClocksStopped);
        if (areStopped && dice.Chance(StoppedClocksRunPercent))
        {
            steps.Run!(dice.SomeOf(nodes), dice.Magnitude(5, SecondsAwakeMax).Seconds());
            return;
        }

        IReadOnlyList<SimulatedNode> sleepers = !areStopped && search.Pending() > 0 && dice.Chance(NobodySleepsWhileWaitingPercent) ? []
            : dice.Chance(AllSleepPercent) ? nodes
            : areStopped || dice.Chance(OneSleepsPercent) ? [dice.Pick(nodes)]
            : [];
        bool isCheap = areStopped
            || nodes.All(node => !node.IsUp || node.IsPaused || (sleepers.Contains(node) && search.Faults.Allows(Harm.Pause, node)));
        steps.Linger((isCheap ? CheapSize(dice, 5, SecondsAsleepMax) : dice.Magnitude(5, SecondsAwakeMax)).Seconds(), [.. sleepers]);
    }
}
