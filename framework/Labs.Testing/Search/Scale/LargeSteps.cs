using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The steps that make a trial large. They know no lab, only the kinds of value in its steps.</summary>
/// <remarks><see cref="LargeTrial"/> draws most of them. A step that takes long stops early when <see cref="WorkCap.MayGrow"/> becomes
/// false. <see cref="SearchScale.Grow"/> gives the trial's later waits more time.</remarks>
internal sealed class LargeSteps
{
    public const int RepetitionsMax = 3000;
    public const int LossesMax = 3000;
    public const int LettersMax = 100_000;

    // If stopped clocks run for longer than this, no faults are drawn during that time.
    private static readonly TimeSpan RunWithFaultsMax = 2.Seconds();

    private readonly SearchParts _search;
    private readonly SearchScale _scale;
    private readonly WorkCap _cap;

    public LargeSteps(SearchParts search, SearchScale scale, WorkCap cap)
    {
        (_search, _scale, _cap) = (search, scale, cap);
        var (steps, firstForm) = (search.Steps, search.Run.Forms.Count);
        var repeater = new StepRepeater(search, scale, cap);
        var losses = new LossesInRow(search, cap);
        Repeat = steps.Define(
            "repeat the last {} {} times, with {}",
            StepWord.Choice("STEPS", [1, 2, 3], count => count == 1 ? "step" : $"{count} steps"),
            StepWord.Number(1, RepetitionsMax),
            StepWord.Choice("CHANGE", Enum.GetValues<Change>(), Describe),
            (count, times, change) => RunWithoutFaults(Dimensions.Repetitions, () => repeater.Repeat(count, times, change)));
        Lose = steps.As(StepRole.Loss).Define("lose it, and the next {} messages on its link", StepWord.Number(1, LossesMax), losses.Begin);
        AwaitLosses = steps.Passive.Define(
            "wait until these messages are lost", () => RunWithoutFaults(Dimensions.Losses, losses.AwaitEnd));
        Lengthen = steps.Define(
            "in the next step, {} has {} letters",
            StepWord.Choice("TEXTS", [false, true], isEach => isEach ? "each text" : "the first text"),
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

        search.Run.ExcludeFromRepeats(firstForm);

        // The losses in a row come before the usual handling, so these messages have no points and are not listed.
        var usualHandling = search.Interceptor.TryAdmit;
        search.Interceptor.TryAdmit = message => !losses.TryLose(message) && usualHandling(message);
    }

    /// <summary>The difference between the repetitions of a step. New clients are restarted ones, and use new values, too.</summary>
    public enum Change
    {
        Nothing,
        Values,
        KeysAndValues,
        Clients,
    }

    /// <summary>The step that repeats the last steps. It takes their number, the number of repetitions, and the change.</summary>
    public Action<int, int, Change> Repeat { get; }

    /// <summary>The step, at the point of a message, that loses it and a number of further ones on its link.</summary>
    public Action<int> Lose { get; }

    /// <summary>The step that waits while those losses go on, and then cancels the remaining ones.</summary>
    public Action AwaitLosses { get; }

    /// <summary>The step that lengthens each text of the next step, or else only the first, to a number of letters.</summary>
    public Action<bool, int> Lengthen { get; }

    /// <summary>The step that lets a time pass, in which some nodes are paused as far as the fault model allows. While the clocks stand
    /// still, the clocks of these nodes skip the time instead.</summary>
    public Action<TimeSpan, IReadOnlyList<SimulatedNode>> LetTimePass { get; }

    /// <summary>The step that lets some stopped clocks run; null if the search's clocks run anyway.</summary>
    public Action<IReadOnlyList<SimulatedNode>, TimeSpan>? RunClocks { get; }

    private static string Describe(Change change) => change switch
    {
        Change.Nothing => "the same texts",
        Change.Values => "new values",
        Change.KeysAndValues => "new keys and values",
        _ => "new clients",
    };

    // A digit now and then shows if pieces of the text were swapped or repeated.
    private static string Filler(int letters) =>
        new([.. Enumerable.Range(1, Math.Max(0, letters)).Select(place => place % 50 == 0 ? (char)('0' + (place / 50 % 7)) : '.')]);

    // Draws nothing at the step's points, because faults at thousands of them would make the plan too long to read. No time can pass at
    // a point, so there the step does nothing.
    private void RunWithoutFaults(Dimensions dimension, Action step)
    {
        if (_search.Run.Point is null)
            _search.Run.WithoutDrawing(() => _cap.RunLongStep(dimension, step));
    }

    // The texts after the first are usually keys. They grow at the front, so that two of them differ only at their ends.
    private void DoLengthen(bool isEach, int letters) => _search.Run.Repeatable.ChangeNext(call =>
    {
        _cap.MakeLarge(Dimensions.Lengths);
        // A solution that sends a long value in small pieces needs more time.
        _scale.Grow(letters / 100);
        return call.WithTexts((text, place) => place switch
        {
            StepCall.FirstText => text + Filler(letters - text.Length),
            _ when isEach => Filler(letters - text.Length) + text,
            _ => text,
        });
    });

    private void DoLetTimePass(TimeSpan time, IReadOnlyList<SimulatedNode> sleepers)
    {
        if (_search.Time.AreClocksStopped)
        {
            _search.Time.Skip(sleepers, time);
            return;
        }

        // A sleeper that comes back from an earlier crash or pause goes to sleep, too.
        for (var end = _search.World.Now + time; _search.World.Now < end && _cap.MayGrow;)
        {
            var left = end - _search.World.Now;
            foreach (var node in sleepers)
                _search.Faults.Pause(node, left);
            var resting = sleepers.Where(node => !IsAwake(node)).ToList();
            _search.Time.WaitUntil(left, () => !_cap.MayGrow || resting.Exists(IsAwake));
        }

        static bool IsAwake(SimulatedNode node) => node is { IsUp: true, IsPaused: false };
    }

    private void DoRunClocks(IReadOnlyList<SimulatedNode> group, TimeSpan time)
    {
        if (time > RunWithFaultsMax)
            RunWithoutFaults(Dimensions.Durations, Together);
        else if (_search.Run.Point is null)
            _cap.RunLongStep(Dimensions.Durations, Together);

        void Together() => _search.Messages.Exchanges.RunTogether(group, time, () => _cap.MayGrow);
    }
}
