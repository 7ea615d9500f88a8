using Labs.Framework;
using Labs.Simulation;
using static Labs.Testing.LargeSteps;

namespace Labs.Testing;

/// <summary>Turns one run of a randomized test into a stress test, by slipping an oversized step in among the test's ordinary
/// steps.</summary>
/// <remarks>
/// <para>The <paramref name="dimension"/> says what grows: repetitions, lost messages, the length of strings, or time. This class chooses
/// the place and the size. For example, after a client's put it may insert "repeat the last step 500 times, with new values".</para>
/// <para>The lab generates its steps one at a time, so the place can't be chosen in advance. Instead:</para>
/// <list type="number">
/// <item><see cref="WrapStep"/> gives each step a chance of being the place, until the trial has its large step (or three, for long
/// strings). Losses begin at a random message, in <see cref="OnPoint"/>.</item>
/// <item>A lab that knows a good moment can ask for a repetition or a long time there, which leads to <see cref="EnlargeAgain"/>.</item>
/// <item>After the lab's last step, <see cref="SearchScale"/> calls <see cref="Enlarge"/>, in case no place was chosen.</item>
/// </list>
/// <para>A replay runs the recorded steps without this class. So change the world only through <paramref name="steps"/>, whose delegates
/// record a step and run it at once. <c>LargeTrialTests</c> checks that a replay gives the same run.</para>
/// <para>Adding, removing or reordering a use of <paramref name="dice"/>, or changing a percentage, changes the steps that a seed produces.
/// Then raise both <see cref="Release.SamePlansSince"/> and <see cref="Release.SameDeclaredPlansSince"/>.</para>
/// </remarks>
/// <param name="repetitionsMax">The lab's limit on how often steps are repeated.</param>
internal sealed class LargeTrial(SearchContext search, LargeSteps steps, Dice dice, Dimensions dimension, int repetitionsMax)
{
    // All percentages and weights are heuristics.
    private const int LossPercentAtMessage = 8;
    private const int AllSleepPercent = 55;
    private const int OneSleepsPercent = 30;
    private const int RunClocksInsteadOfSleepPercent = 40;
    private const int EachTextPercent = 35;
    private const int RepetitionsMin = 6;

    // A client that wrongly gives up after many attempts is caught only if it keeps running while its operation is pending.
    private const int NobodySleepsWhileWaitingPercent = 50;

    // A size near the maximum also exceeds every smaller limit that a solution may have. So where such a size is cheap, it gets this extra
    // chance.
    private const int NearMaxPercent = 20;

    // How promising a step is as the place to grow. Steps with string arguments are the clients' operations. Those with two strings (a key
    // and a value) are writes, which are most worth enlarging. A long time is most useful while an operation is pending.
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

    // These initializers consume random numbers, so reordering them would change every large trial. The first varies the chance per step,
    // so that some trials grow early and others late.
    private readonly int _percentAtUsualWeight = dice.OneOf(5, 15, 50);
    private readonly int _letters = DrawOftenNearMax(dice, min: 100, max: LettersMax);
    private readonly bool _isEachTextLong = dice.Chance(EachTextPercent);

    private int _largeStepsLeft = dimension == Dimensions.Lengths ? LengthenedStepsMax : 1;

    // Whether a run of losses has begun, and still needs the step that waits for its end.
    private bool _mustAwaitLosses;

    /// <summary>Picks a random size for a lab that places a large step itself, from a hundredth of <paramref name="most"/> up to
    /// <paramref name="most"/>.</summary>
    /// <remarks>An upper bound below 4 is raised to 4.</remarks>
    public static int DrawSize(Dice dice, int most) => DrawOftenNearMax(dice, Math.Max(1, most / 100), Math.Max(4, most));

    /// <summary>Like <see cref="DrawSize"/>, for a time in whole milliseconds.</summary>
    public static TimeSpan DrawTime(Dice dice, TimeSpan most) =>
        DrawSize(dice, (int)(most.Ticks / TimeSpan.TicksPerMillisecond)).Milliseconds();

    /// <summary>Runs one of the lab's steps by calling <paramref name="perform"/>, and may insert a large step before or after
    /// it.</summary>
    public void WrapStep(StepCall call, Action perform)
    {
        // Choose before the step runs, because long strings must be announced in advance. TextCount counts the arguments with strings.
        bool isPlaceToGrow = DrawIsPlaceToGrow(call.TextCount switch { 0 => WeightWithoutText, 1 => UsualWeight, _ => WeightOfWrite });
        if (isPlaceToGrow && dimension == Dimensions.Lengths && call.HasTexts)
        {
            _largeStepsLeft--;
            steps.Lengthen(_isEachTextLong, _letters);
        }

        perform();
        if (_mustAwaitLosses)
            steps.AwaitLosses();
        _mustAwaitLosses = false;

        // For a long time, what matters is whether an operation is pending after the step. So discard the first choice, and choose again.
        // The discarded choice has still consumed a random number, on which stored seeds depend.
        if (dimension == Dimensions.Durations)
            isPlaceToGrow = DrawIsPlaceToGrow(search.Pending() > 0 ? WeightOfTimeInOperation : WeightOfOtherTime);
        if (isPlaceToGrow)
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
        // The arguments are how many of the last steps to repeat, how often, and what to vary. If the lab's limit is below RepetitionsMin,
        // the count exceeds that limit, but the step itself still stops there.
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

    // The chance can exceed 100 %, as for a write if _percentAtUsualWeight is 50. The step is then always chosen.
    private bool DrawIsPlaceToGrow(int weight) => _largeStepsLeft > 0 && dice.Chance(weight * _percentAtUsualWeight / UsualWeight);

    private void DrawLongTime()
    {
        var (nodes, areClocksStopped) = (search.World.Nodes, search.Time.AreClocksStopped);
        // Some tests stop all clocks, so that only steps fire timers. There, a long time is either a stretch in which some clocks run
        // normally (RunClocks, which is null in other tests), or one jump of the sleepers' clocks (LetTimePass).
        if (areClocksStopped && dice.Chance(RunClocksInsteadOfSleepPercent))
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
