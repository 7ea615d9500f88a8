using Labs.Framework;
using Labs.Simulation;
using static Labs.Testing.LargeSteps;

namespace Labs.Testing;

/// <summary>Decides where and by how much one stress-test trial grows, by inserting <see cref="LargeSteps"/> among the steps that the lab
/// generates.</summary>
/// <remarks>
/// <para>The trial grows in a single <i>dimension</i>: repetitions, lost messages, long strings, or a long time. It usually gets one large
/// step. The lab's steps are generated one at a time, so the place can't be chosen in advance. Instead, each step has a chance of being
/// chosen, which is higher where a bug is more likely to show. Losses begin at a random message instead.</para>
/// <para>This class runs only while the steps are generated (<i>drawn</i>), and not when they are replayed. So it must change the world
/// only through <paramref name="steps"/>, whose delegates record a step and run it at once.</para>
/// <para>Adding, removing or reordering a use of <paramref name="dice"/>, or changing a percentage, changes the steps that a seed produces.
/// Record such a change in both <see cref="Release.SamePlansSince"/> and <see cref="Release.SameDeclaredPlansSince"/>.</para>
/// </remarks>
/// <param name="repetitionsMax">The lab's limit on how often steps are repeated.</param>
internal sealed class LargeTrial(SearchContext search, LargeSteps steps, Dice dice, Dimensions dimension, int repetitionsMax)
{
    private const int LossPercentAtMessage = 8;
    private const int AllSleepPercent = 55;
    private const int OneSleepsPercent = 30;
    private const int StoppedClocksRunPercent = 40;
    private const int EachTextPercent = 35;
    private const int RepetitionsMin = 6;

    // A client that wrongly gives up after many attempts is caught only if it keeps running while its operation is pending.
    private const int NobodySleepsWhileWaitingPercent = 50;

    // A size near the maximum also exceeds every smaller limit that a solution may have. So where such a size is cheap, it gets this extra
    // chance.
    private const int NearMaxPercent = 20;

    // A step is chosen with the chance _usualPercent * weight / UsualWeight. Steps with string arguments are the clients' operations. Those
    // with two strings (a key and a value) are writes, which are most worth enlarging. A long time is most useful while an operation is
    // pending.
    private const int UsualWeight = 4;
    private const int WeightWithoutText = 1;
    private const int WeightOfWrite = 12;
    private const int WeightOfTimeInOperation = 6;
    private const int WeightOfOtherTime = 2;

    private const int LengthenedStepsMax = 3;
    private const int SecondsMin = 5;

    // Simulating hours is cheap only if no node is running. Both times must stay within StepWord.SecondsMax, or a saved step couldn't be
    // parsed.
    private const int SecondsAsleepMax = 7200;
    private const int SecondsAwakeMax = 300;

    // These initializers consume random numbers, so reordering them would change every large trial.
    private readonly int _usualPercent = dice.OneOf(5, 15, 50);
    private readonly int _letters = DrawOftenNearMax(dice, min: 100, max: LettersMax);
    private readonly bool _isEachTextLong = dice.Chance(EachTextPercent);

    private int _largeStepsLeft = dimension == Dimensions.Lengths ? LengthenedStepsMax : 1;

    // Whether a run of losses has begun, and still needs the step that waits for its end.
    private bool _mustAwaitLosses;

    /// <summary>Draws a number of up to <paramref name="most"/>, and of at least a hundredth of that. An upper bound below 4 is raised
    /// to 4.</summary>
    public static int DrawSize(Dice dice, int most) => DrawOftenNearMax(dice, Math.Max(1, most / 100), Math.Max(4, most));

    public static TimeSpan DrawTime(Dice dice, TimeSpan most) =>
        DrawSize(dice, (int)(most.Ticks / TimeSpan.TicksPerMillisecond)).Milliseconds();

    /// <summary>Runs one of the lab's steps by calling <paramref name="perform"/>, and may insert a large step before or after
    /// it.</summary>
    public void WrapStep(StepCall call, Action perform)
    {
        // TextCount is the number of the step's arguments that contain strings.
        bool isChosen = DrawIsChosen(call.TextCount switch { 0 => WeightWithoutText, 1 => UsualWeight, _ => WeightOfWrite });
        if (isChosen && dimension == Dimensions.Lengths && call.HasTexts)
        {
            _largeStepsLeft--;
            steps.Lengthen(_isEachTextLong, _letters);
        }

        perform();
        if (_mustAwaitLosses)
            steps.AwaitLosses();
        _mustAwaitLosses = false;

        // The chance of a long time depends on whether a client's operation is pending after the step, so the choice is made again.
        if (dimension == Dimensions.Durations)
            isChosen = DrawIsChosen(search.Pending() > 0 ? WeightOfTimeInOperation : WeightOfOtherTime);
        if (isChosen)
            Enlarge();
    }

    /// <summary>Called at each point where a fault can be injected. If a message is about to arrive, a run of losses may begin with
    /// it.</summary>
    public void OnPoint(SearchPoint point)
    {
        bool mayBegin = dimension == Dimensions.Losses && _largeStepsLeft > 0 && point.Message is { IsLostOrHeld: false };
        if (!mayBegin || !dice.Chance(LossPercentAtMessage))
            return;
        (_largeStepsLeft, _mustAwaitLosses) = (0, true);
        steps.Lose(dice.Magnitude(min: 4, max: LossesMax));
    }

    /// <summary>Adds the trial's repetition or long time right now, unless the trial already has it. Does nothing in other
    /// dimensions.</summary>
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
        // If the lab's limit is below RepetitionsMin, the drawn count exceeds it, but the step itself still stops at the limit.
        steps.Repeat(dice.OneOf(1, 1, 1, 2, 3), dice.Magnitude(RepetitionsMin, Math.Max(RepetitionsMin, repetitionsMax)), change);
    }

    /// <summary>Like <see cref="Enlarge"/>, but adds the step even if the trial already has one.</summary>
    public void EnlargeAgain()
    {
        if (dimension is Dimensions.Repetitions or Dimensions.Durations)
            _largeStepsLeft = 1;
        Enlarge();
    }

    // Usually log-uniform, but sometimes from the top quarter of the range.
    private static int DrawOftenNearMax(Dice dice, int min, int max) =>
        dice.Chance(NearMaxPercent) ? dice.Between(3 * (max / 4), max) : dice.Magnitude(min, max);

    private bool DrawIsChosen(int weight) => _largeStepsLeft > 0 && dice.Chance(weight * _usualPercent / UsualWeight);

    private void DrawLongTime()
    {
        var (nodes, areClocksStopped) = (search.World.Nodes, search.Time.AreClocksStopped);
        // Some tests stop all clocks, so that only steps fire timers. Only then does RunClocks exist. It runs some nodes' clocks for a
        // time.
        if (areClocksStopped && dice.Chance(StoppedClocksRunPercent))
        {
            steps.RunClocks!(dice.SomeOf(nodes), dice.Magnitude(SecondsMin, SecondsAwakeMax).Seconds());
            return;
        }

        var sleepers = DrawSleepers();
        // The time is cheap to simulate if no node will run during it.
        bool isCheap = areClocksStopped
            || nodes.All(node => !node.IsUp || node.IsPaused || (sleepers.Contains(node) && search.Faults.Allows(Harm.Pause, node)));
        int seconds = isCheap ? DrawOftenNearMax(dice, SecondsMin, SecondsAsleepMax) : dice.Magnitude(SecondsMin, SecondsAwakeMax);
        steps.LetTimePass(seconds.Seconds(), [.. sleepers]);
    }

    // Chooses the nodes that are paused during a long time: all, one or none. If the test has stopped the clocks, time passes only for
    // the sleepers, so there must be at least one.
    private IReadOnlyList<SimulatedNode> DrawSleepers()
    {
        var (nodes, areClocksStopped) = (search.World.Nodes, search.Time.AreClocksStopped);
        if (!areClocksStopped && search.Pending() > 0 && dice.Chance(NobodySleepsWhileWaitingPercent))
            return [];
        if (dice.Chance(AllSleepPercent))
            return nodes;
        return areClocksStopped || dice.Chance(OneSleepsPercent) ? [dice.Pick(nodes)] : [];
    }
}
