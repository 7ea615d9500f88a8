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

    // The weights of the places for a large step, relative to the usual one. Steps with texts are the clients' operations, and those
    // with a key and a value write. These are worth enlarging most. A long time is best while an operation is under way.
    private const int UsualWeight = 4;
    private const int WeightWithoutText = 1;
    private const int WeightOfWrite = 12;
    private const int WeightOfTimeInOperation = 6;
    private const int WeightOfOtherTime = 2;

    private const int LengthenedStepsMax = 3;
    private const int SecondsMin = 5;

    // Hours are cheap only if no node runs.
    private const int SecondsAsleepMax = 7200;
    private const int SecondsAwakeMax = 300;

    // These are drawn in the order of their lines; another order would change every large trial.
    private readonly int _usualPercent = dice.OneOf(5, 15, 50);
    private readonly int _letters = DrawOftenNearMax(dice, 100, LettersMax);
    private readonly bool _isEachTextLong = dice.Chance(EachTextPercent);

    private int _largeStepsLeft = dimension == Dimensions.Lengths ? LengthenedStepsMax : 1;
    private bool _isLosing;

    /// <summary>Draws a number of up to <paramref name="most"/>, and of at least a hundredth of that.</summary>
    public static int DrawSize(Dice dice, int most) => DrawOftenNearMax(dice, Math.Max(1, most / 100), Math.Max(4, most));

    public static TimeSpan DrawTime(Dice dice, TimeSpan most) =>
        DrawSize(dice, (int)(most.Ticks / TimeSpan.TicksPerMillisecond)).Milliseconds();

    /// <summary>Does a step that the lab has drawn, and perhaps a large one before or after it.</summary>
    public void Around(StepCall call, Action perform)
    {
        bool isChosen = DrawIsChosen(call.Texts switch { 0 => WeightWithoutText, 1 => UsualWeight, _ => WeightOfWrite });
        if (isChosen && dimension == Dimensions.Lengths && call.HasTexts)
        {
            _largeStepsLeft--;
            steps.Lengthen(_isEachTextLong, _letters);
        }

        perform();
        if (_isLosing)
            steps.AwaitLosses();
        _isLosing = false;

        // Whether a long time follows depends on what the step has left under way, so it is drawn anew.
        if (dimension == Dimensions.Durations)
            isChosen = DrawIsChosen(search.Pending() > 0 ? WeightOfTimeInOperation : WeightOfOtherTime);
        if (isChosen)
            Enlarge();
    }

    /// <summary>Draws whether the losses begin at a point.</summary>
    public void At(SearchPoint point)
    {
        bool mayBegin = dimension == Dimensions.Losses && _largeStepsLeft > 0 && point.Message is { IsTaken: false };
        if (!mayBegin || !dice.Chance(LossPercentAtMessage))
            return;
        (_largeStepsLeft, _isLosing) = (0, true);
        steps.Lose(dice.Magnitude(4, LossesMax));
    }

    /// <summary>Draws the repetition or the long time now, unless the trial has had it.</summary>
    public void Enlarge()
    {
        if (_largeStepsLeft == 0 || dimension is not (Dimensions.Repetitions or Dimensions.Durations))
            return;
        _largeStepsLeft--;
        if (dimension == Dimensions.Durations)
        {
            DrawLongTime();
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
            _largeStepsLeft = 1;
        Enlarge();
    }

    private static int DrawOftenNearMax(Dice dice, int min, int max) =>
        dice.Chance(NearMaxPercent) ? dice.Between(3 * (max / 4), max) : dice.Magnitude(min, max);

    private bool DrawIsChosen(int weight) => _largeStepsLeft > 0 && dice.Chance(weight * _usualPercent / UsualWeight);

    private void DrawLongTime()
    {
        var (nodes, areStopped) = (search.World.Nodes, search.Time.AreClocksStopped);
        if (areStopped && dice.Chance(StoppedClocksRunPercent))
        {
            steps.RunClocks!(dice.SomeOf(nodes), dice.Magnitude(SecondsMin, SecondsAwakeMax).Seconds());
            return;
        }

        var sleepers = DrawSleepers();
        bool isCheap = areStopped
            || nodes.All(node => !node.IsUp || node.IsPaused || (sleepers.Contains(node) && search.Faults.Allows(Harm.Pause, node)));
        int seconds = isCheap ? DrawOftenNearMax(dice, SecondsMin, SecondsAsleepMax) : dice.Magnitude(SecondsMin, SecondsAwakeMax);
        steps.LetTimePass(seconds.Seconds(), [.. sleepers]);
    }

    // While the clocks stand still, time passes only for the sleepers, so there must be one.
    private IReadOnlyList<SimulatedNode> DrawSleepers()
    {
        var (nodes, areStopped) = (search.World.Nodes, search.Time.AreClocksStopped);
        if (!areStopped && search.Pending() > 0 && dice.Chance(NobodySleepsWhileWaitingPercent))
            return [];
        if (dice.Chance(AllSleepPercent))
            return nodes;
        return areStopped || dice.Chance(OneSleepsPercent) ? [dice.Pick(nodes)] : [];
    }
}
