using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Lets a randomized test reach bugs that need thousands of operations, many lost messages, long strings or a long time.</summary>
/// <remarks>
/// <para>A trial records its actions, the <i>steps</i>, as the lines of a <i>plan</i>. Thousands of lines would be too many to read or
/// minimize, so each step defined here stands for much work. In this plan, the second line runs 500 more appends:</para>
/// <code>
/// 1. client/0 appends "x" to "k"
/// 2. repeat the last step 500 times, with new values
/// </code>
/// <para>A trial starts with the ordinary rules, and these steps switch it to those of a <i>large</i> trial. Those rules lift budgets, such
/// as a maximum number of messages, and cap the total work instead. Repeating, losing and lengthening switch at once. A step that only lets
/// time pass switches if it turns out to cause much work.</para>
/// <para>Rules for a change, which <c>LargeTrialTests</c> and <c>SavedPlanTests</c> help to check:</para>
/// <list type="bullet">
/// <item>The sentences are stored in plan files, so they must keep their meaning.</item>
/// <item>A long step must stop early once <see cref="WorkCap.MayGrow"/> is false, which means that the trial has done too much work.</item>
/// <item>A step that leaves the solution more to catch up on must call <see cref="SearchScale.Grow"/>, which extends the later
/// timeouts.</item>
/// <item>Some tests stop the nodes' clocks, so that only steps fire timers. A step that lets time pass must handle that mode too.</item>
/// </list>
/// </remarks>
internal sealed class LargeSteps
{
    // The largest numbers that these steps accept. Lowering one could make a saved plan unreadable.
    public const int RepetitionsMax = 3000;
    public const int LossesMax = 3000;
    public const int LettersMax = 100_000;

    // Random faults are injected during a RunClocks step only if it is at most this long. The value is a heuristic: a higher one tests more
    // faults, but each fault adds a line to the plan.
    private static readonly TimeSpan RunWithFaultsMax = 2.Seconds();

    private readonly SearchContext _search;
    private readonly SearchScale _scale;
    private readonly WorkCap _cap;

    public LargeSteps(SearchContext search, SearchScale scale, WorkCap cap)
    {
        (_search, _scale, _cap) = (search, scale, cap);
        var (steps, definitionsBefore) = (search.Steps, search.Run.Forms.Count);
        var repeater = new StepRepeater(search, scale, cap);
        var losses = new LossesInRow(search, cap);
        // Define takes a sentence, a StepWord that prints and parses each {}, and an action. It returns a delegate that records the step in
        // the plan and runs the action. As and Passive only label a step for reports.
        Repeat = steps.Define(
            "repeat the last {} {} times, with {}",
            StepWord.Choice("STEPS", [1, 2, 3], count => count == 1 ? "step" : $"{count} steps"),
            StepWord.Number(1, RepetitionsMax),
            StepWord.Choice("CHANGE", Enum.GetValues<Change>(), Describe),
            (count, times, change) => RunWithoutFaults(Dimensions.Repetitions, () => repeater.Repeat(count, times, change)));
        // Lose needs no RunWithoutFaults: it runs just before a message arrives, and lets no time pass. AwaitLosses does the waiting.
        Lose = steps.As(StepRole.Loss).Define("lose it, and the next {} messages on its link", StepWord.Number(1, LossesMax), losses.Begin);
        AwaitLosses = steps.Passive.Define(
            "wait until these messages are lost", () => RunWithoutFaults(Dimensions.Losses, losses.AwaitEnd));
        Lengthen = steps.Define(
            "in the next step, {} has {} letters",
            StepWord.Choice("TEXTS", [false, true], isEachText => isEachText ? "each text" : "the first text"),
            StepWord.Number(1, LettersMax),
            DoLengthen);
        LetTimePass = steps.Define(
            "let {} pass, in which these nodes sleep: {}",
            StepWord.Time,
            StepWord.ListOf(StepWord.OneOf(search.World.Nodes)),
            (time, sleepers) => RunWithoutFaults(Dimensions.Durations, () => DoLetTimePass(time, sleepers)));
        if (search.Time.AreClocksStopped)
        {
            RunClocks = steps.Define(
                "the clocks of {} run for {}, and they reach only each other",
                StepWord.ListOf(StepWord.OneOf(search.World.Nodes)),
                StepWord.Time,
                DoRunClocks);
        }

        // Forms lists all kinds of step in the order of definition. Those that were added above must not be repeated or lengthened.
        search.Run.ExcludeFromRepeats(definitionsBefore);

        // TryAdmit sees an arriving message before a fault can be injected there. Drop the messages of a run of losses first, so that they
        // get no other fault, and don't appear in the search's list of messages.
        var usualHandling = search.Interceptor.TryAdmit;
        search.Interceptor.TryAdmit = message => !losses.TryLose(message) && usualHandling(message);
    }

    /// <summary>What differs between the repetitions of a step. <c>Clients</c> restarts the step's clients each time, and also uses new
    /// values.</summary>
    public enum Change
    {
        Nothing,
        Values,
        KeysAndValues,
        Clients,
    }

    /// <summary>The step that repeats the most recent steps. Its arguments are how many steps, how many times, and what to vary.</summary>
    public Action<int, int, Change> Repeat { get; }

    /// <summary>The step that loses the message that is about to arrive, and the given number of further messages on its link.</summary>
    public Action<int> Lose { get; }

    /// <summary>The step that waits for the losses that <see cref="Lose"/> began, and cancels the rest if the link goes quiet.</summary>
    public Action AwaitLosses { get; }

    /// <summary>The step that pads strings of the next step to the given length: all of them if the flag is true, and otherwise only the
    /// first.</summary>
    public Action<bool, int> Lengthen { get; }

    /// <summary>The step that lets time pass while the given nodes sleep, which means that they are paused if the fault model allows
    /// it.</summary>
    /// <remarks>If the clocks are stopped, the clocks of these nodes jump ahead by that time instead.</remarks>
    public Action<TimeSpan, IReadOnlyList<SimulatedNode>> LetTimePass { get; }

    /// <summary>The step that runs the stopped clocks of some nodes for a time; null if the test doesn't stop its clocks.</summary>
    public Action<IReadOnlyList<SimulatedNode>, TimeSpan>? RunClocks { get; }

    private static string Describe(Change change) => change switch
    {
        Change.Nothing => "the same texts",
        Change.Values => "new values",
        Change.KeysAndValues => "new keys and values",
        _ => "new clients",
    };

    // Returns padding of the given length. Occasional digits among the dots reveal if a solution swaps or repeats pieces of the string. The
    // pattern repeats every 50 * 7 letters. Other numbers would do, but would change the strings of saved plans.
    private static string Filler(int letters) =>
        new([.. Enumerable.Range(1, Math.Max(0, letters)).Select(i => i % 50 == 0 ? (char)('0' + (i / 50 % 7)) : '.')]);

    // Runs a long step without injecting random faults. The step passes thousands of injection points (arrivals of messages, saves, ...),
    // and faults at those would make the plan too long to read. It does nothing if it is itself called at such a point (Run.Point), where
    // no time can pass.
    private void RunWithoutFaults(Dimensions dimension, Action work)
    {
        // WithoutDrawing switches off the random faults. RunLongStep exempts the work from the plan's time limit, and switches to the rules
        // for large trials if there was much of it.
        if (_search.Run.Point is null)
            _search.Run.WithoutDrawing(() => _cap.RunLongStep(dimension, work));
    }

    // Schedules padding for the next step that has strings. Its first string is usually the stored value, and is padded at the end. The
    // others are usually keys. They are padded at the front, so that two long keys differ only at their ends.
    private void DoLengthen(bool isEachText, int letters) => _search.Run.Repeatable.ChangeNext(call =>
    {
        _cap.MakeLarge(Dimensions.Lengths);
        // A solution may send a long value in small pieces. So extend the later timeouts as if each 100 letters were an item to process.
        _scale.Grow(units: letters / 100);
        return call.WithTexts((text, textIndex) => textIndex switch
        {
            StepCall.FirstText => text + Filler(letters - text.Length),
            _ when isEachText => Filler(letters - text.Length) + text,
            _ => text,
        });
    });

    private void DoLetTimePass(TimeSpan time, IReadOnlyList<SimulatedNode> sleepers)
    {
        if (_search.Time.AreClocksStopped)
        {
            _search.Time.AdvanceClocks(sleepers, time);
            return;
        }

        // A sleeper that is already crashed or paused may come back during the wait. So stop waiting when one does, and pause it for the
        // remaining time.
        for (var end = _search.World.Now + time; _search.World.Now < end && _cap.MayGrow;)
        {
            var left = end - _search.World.Now;
            foreach (var node in sleepers)
                _search.Faults.Pause(node, left);
            var downOrPaused = sleepers.Where(node => !IsAwake(node)).ToList();
            _search.Time.WaitUntil(left, () => !_cap.MayGrow || downOrPaused.Exists(IsAwake));
        }

        static bool IsAwake(SimulatedNode node) => node is { IsUp: true, IsPaused: false };
    }

    private void DoRunClocks(IReadOnlyList<SimulatedNode> group, TimeSpan time)
    {
        if (time > RunWithFaultsMax)
            RunWithoutFaults(Dimensions.Durations, RunGroup);
        else if (_search.Run.Point is null)
            _cap.RunLongStep(Dimensions.Durations, RunGroup);

        // Moves the group's clocks in lockstep. Meanwhile, messages from or to other nodes are lost.
        void RunGroup() => _search.Messages.Exchanges.RunTogether(group, time, () => _cap.MayGrow);
    }
}
