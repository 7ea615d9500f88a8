using Labs.Framework;
using Labs.Simulation;
using static Labs.Testing.LargeSteps;

namespace Labs.Testing;

/// <summary>Draws the large steps of one trial, and puts them between the steps that the lab draws.</summary>
internal sealed class LargeTrial
{
    private const int LossPercentAtMessage = 8;
    private const int AllSleepPercent = 55;
    private const int OneSleepsPercent = 30;
    private const int StoppedClocksRunPercent = 40;
    private const int EachTextPercent = 35;

    // A client that gives up after many attempts shows only if it stays awake while it waits.
    private const int NobodySleepsWhileWaitingPercent = 50;

    // The largest size finds all smaller limits, too. It is drawn more often where it costs little.
    private const int NearMaxPercent = 20;

    // Hours are cheap only if no node runs.
    private const int SecondsAsleepMax = 7200;
    private const int SecondsAwakeMax = 300;

    private readonly SearchParts _search;
    private readonly LargeSteps _steps;
    private readonly Dice _dice;
    private readonly Dimensions _dimension;
    private readonly int _percentAtStep;
    private readonly int _letters;
    private readonly bool _isEachTextLong;
    private readonly int _repetitionsMax;
    private int _left;
    private bool _isLosing;

    public LargeTrial(SearchParts search, LargeSteps steps, Dice dice, Dimensions dimension, int repetitionsMax)
    {
        (_search, _steps, _dice, _dimension, _repetitionsMax) = (search, steps, dice, dimension, repetitionsMax);
        (_percentAtStep, _letters) = (dice.OneOf(5, 15, 50), CheapSize(dice, 100, LettersMax));
        _isEachTextLong = dice.Chance(EachTextPercent);
        _left = dimension == Dimensions.Lengths ? 3 : 1;
    }

    /// <summary>Draws a number of up to <paramref name="most"/>, and of at least a hundredth of that.</summary>
    public static int DrawSize(Dice dice, int most) => CheapSize(dice, Math.Max(1, most / 100), Math.Max(4, most));

    public static TimeSpan DrawTime(Dice dice, TimeSpan most) =>
        DrawSize(dice, (int)(most.Ticks / TimeSpan.TicksPerMillisecond)).Milliseconds();

    /// <summary>Does a step that the lab has drawn, and perhaps a large one before or after it.</summary>
    public void Around(StepCall call, Action perform)
    {
        // Steps with texts are the clients' operations, and those with a key and a value write. These are worth enlarging most.
        bool isChosen = IsChosen(call.Texts switch { 0 => 1, 1 => 4, _ => 12 });
        if (isChosen && _dimension == Dimensions.Lengths && call.HasTexts)
        {
            _left--;
            _steps.Lengthen(_isEachTextLong, _letters);
        }

        perform();
        if (_isLosing)
            _steps.AwaitLosses();
        _isLosing = false;
        if (_dimension == Dimensions.Durations ? IsChosen(_search.Pending() > 0 ? 6 : 2) : isChosen)
            Enlarge();
    }

    /// <summary>Draws whether the losses begin at a point.</summary>
    public void At(SearchPoint point)
    {
        if (_dimension != Dimensions.Losses || _left == 0 || point.Message is not { IsTaken: false } || !_dice.Chance(LossPercentAtMessage))
            return;
        (_left, _isLosing) = (0, true);
        _steps.Lose(_dice.Magnitude(4, LossesMax));
    }

    /// <summary>Draws the repetition or the long time now, unless the trial has had it.</summary>
    public void Enlarge()
    {
        if (_left == 0 || _dimension is not (Dimensions.Repetitions or Dimensions.Durations))
            return;
        _left--;
        if (_dimension == Dimensions.Durations)
        {
            Linger();
            return;
        }

        var change = _dice.OneOf(Change.Nothing, Change.Values, Change.KeysAndValues, Change.KeysAndValues, Change.Clients);
        _steps.Repeat(_dice.OneOf(1, 1, 1, 2, 3), _dice.Magnitude(6, _repetitionsMax), change);
    }

    /// <summary>Draws the repetition or the long time now, even if the trial has had one.</summary>
    public void EnlargeAgain()
    {
        if (_dimension is Dimensions.Repetitions or Dimensions.Durations)
            _left = 1;
        Enlarge();
    }

    private static int CheapSize(Dice dice, int min, int max) =>
        dice.Chance(NearMaxPercent) ? dice.Between(3 * (max / 4), max) : dice.Magnitude(min, max);

    private bool IsChosen(int quarters) => _left > 0 && _dice.Chance(quarters * _percentAtStep / 4);

    private void Linger()
    {
        var (nodes, areStopped) = (_search.World.Nodes, _search.Time.AreClocksStopped);
        if (areStopped && _dice.Chance(StoppedClocksRunPercent))
        {
            _steps.Run!(_dice.SomeOf(nodes), _dice.Magnitude(5, SecondsAwakeMax).Seconds());
            return;
        }

        IReadOnlyList<SimulatedNode> sleepers = !areStopped && _search.Pending() > 0 && _dice.Chance(NobodySleepsWhileWaitingPercent) ? []
            : _dice.Chance(AllSleepPercent) ? nodes
            : areStopped || _dice.Chance(OneSleepsPercent) ? [_dice.Pick(nodes)]
            : [];
        bool isCheap = areStopped
            || nodes.All(node => !node.IsUp || node.IsPaused || (sleepers.Contains(node) && _search.Faults.Allows(Harm.Pause, node)));
        _steps.Linger((isCheap ? CheapSize(_dice, 5, SecondsAsleepMax) : _dice.Magnitude(5, SecondsAwakeMax)).Seconds(), [.. sleepers]);
    }
}
