using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The steps that make a trial large. They know no lab, only the kinds of value in its steps.</summary>
/// <remarks>This class only defines and does the steps; <see cref="LargeTrial"/> draws most of them. A step that takes long stops early
/// when <see cref="WorkCap.MayGrow"/> becomes false. <see cref="SearchScale.Grow"/> gives the trial's later waits more time.</remarks>
internal sealed class LargeSteps
{
    public const int RepetitionsMax = 3000;
    public const int LossesMax = 3000;
    public const int LettersMax = 100_000;

    // The place of the value in a write. StepCall.WithTexts counts declared keys last, and KvSearch's steps name the value first.
    private const int FirstText = 0;

    // A caller sends again after the default timeout of a call at the latest.
    private static readonly TimeSpan ResendWait = 12.Seconds();

    // If stopped clocks run for longer than this, no faults are drawn during that time.
    private static readonly TimeSpan RunWithFaultsMax = 2.Seconds();

    // The wait for a repeated operation. If the operation has no answer by then, the repetitions stop.
    // The wait can't depend on the drawn style, which a saved plan doesn't have.
    private static readonly TimeSpan AnswerWait = 3.Seconds();

    private readonly SearchParts _search;
    private readonly SearchScale _scale;
    private readonly WorkCap _cap;

    // The losses in a row: the message that began them, and how many more on its link are lost. The timeline has one entry for them all.
    private (SearchMessage? First, int Left) _losses;
    private TimelineEntry? _lossEntry;

    // The repetitions of the whole trial, which number the new texts.
    private int _repetitions;

    public LargeSteps(SearchParts search, SearchScale scale, WorkCap cap)
    {
        (_search, _scale, _cap) = (search, scale, cap);
        var (steps, first) = (search.Steps, search.Run.Forms.Count);
        Repeat = steps.Define(
            "repeat the last {} {} times, with {}",
            StepWord.Choice("STEPS", [1, 2, 3], count => count == 1 ? "step" : $"{count} steps"),
            StepWord.Number(1, RepetitionsMax),
            StepWord.Choice("CHANGE", Enum.GetValues<Change>(), Describe),
            (count, times, change) => RunWithoutFaults(Dimensions.Repetitions, () => DoRepeat(count, times, change)));
        Lose = steps.As(StepRole.Loss).Define("lose it, and the next {} messages on its link", StepWord.Number(1, LossesMax), DoLose);
        AwaitLosses = steps.Passive.Define(
            "wait until these messages are lost", () => RunWithoutFaults(Dimensions.Losses, DoAwaitLosses));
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
            Run = steps.Define(
                "the clocks of {} run for {}, and they reach only each other",
                StepWord.ListOf(StepWord.OneOf(search.World.Nodes)),
                StepWord.Time,
                DoRunClocks);
        }

        search.Run.ExcludeFromRepeats(first);

        // The losses in a row come before the usual handling, so these messages have no points and are not listed.
        var usualHandling = search.Interceptor.MayReachPoint;
        search.Interceptor.MayReachPoint = message => !TryLoseInRow(message) && usualHandling(message);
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
    public Action<IReadOnlyList<SimulatedNode>, TimeSpan>? Run { get; }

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

    private void DoRepeat(int count, int times, Change change)
    {
        _cap.MakeLarge(Dimensions.Repetitions);
        var calls = _search.Run.Recent.TakeLast(count).ToList();
        _search.Time.WaitUntil(_search.Time.AreClocksStopped ? TimeSpan.Zero : AnswerWait, () => _search.Pending() == 0);
        // Operations that pile up would make the history too hard to check.
        int pendingBefore = _search.Pending();
        int done = 0;
        for (; done < times && _search.Pending() <= pendingBefore; done++)
        {
            if (!MayRepeat(done))
            {
                _search.Time.NoteCutShort();
                break;
            }

            RepeatOnce(calls, change, pendingBefore);
        }

        _scale.Grow(done * calls.Count);
    }

    // A new text is the old one with the repetition's number, such as "x#7".
    private void RepeatOnce(List<StepCall> calls, Change change, int pendingBefore)
    {
        _repetitions++;
        string suffix = $"#{_repetitions}";
        foreach (var call in calls)
        {
            if (change == Change.Clients)
                RestartClientsOf(call);
            call.WithTexts((text, place) => IsNew(place) ? text + suffix : text).Perform();
            if (_search.Pending() > pendingBefore && !_search.Time.AreClocksStopped)
                _search.Time.WaitUntil(AnswerWait, () => _search.Pending() <= pendingBefore);
        }

        bool IsNew(int place) => change == Change.KeysAndValues || (place == FirstText && change != Change.Nothing);
    }

    // At full size, a plan's steps do all that they say, so they ignore the lab's limits on repetitions. If the history is then too long
    // for the lab's checks, the trial stays unchecked.
    private bool MayRepeat(int done) =>
        _cap.MayGrow && (_search.World.Kernel.Options.IsFullSize || (done < _scale.RepetitionsMax && _scale.MayRepeat()));

    private void RestartClientsOf(StepCall call)
    {
        var nodes = call.Values.Select(value => (value as NodeHandle)?.Node ?? value as SimulatedNode);
        foreach (var client in nodes.OfType<SimulatedNode>().Where(node => node.IsClient))
            _search.Faults.Crash(client, TimeSpan.Zero);
    }

    private void DoLose(int more)
    {
        if (_search.Run.Point?.Message is not { IsTaken: false } message || !_search.Faults.Allows(Harm.Lose, message.Caller))
            return;
        _cap.MakeLarge(Dimensions.Losses);
        _search.Messages.Lose();
        _losses = (message, more);
        _lossEntry = _search.Faults.Timeline?.FindLast(entry => entry.Harm == Harm.Lose);
    }

    private bool TryLoseInRow(SearchMessage message)
    {
        if (_losses is not { Left: > 0, First: { } first } || (message.From, message.To) != (first.From, first.To)
            || !_search.Faults.Allows(Harm.Lose, message.Caller))
        {
            return false;
        }

        _losses.Left--;
        _lossEntry?.Amount += 1;
        _lossEntry?.End = _search.World.Now;
        _search.World.SuiteCode.Run(() => _search.Messages.LoseNow(message));
        return true;
    }

    private void DoAwaitLosses()
    {
        // While the clocks stand still, a timeout may send to another node first.
        int waitsMax = _search.Time.AreClocksStopped ? 3 : 1;
        for (int waitsWithoutLoss = 0; _losses.Left > 0 && _cap.MayGrow && waitsWithoutLoss < waitsMax;)
        {
            int left = _losses.Left;
            if (_search.Time.AreClocksStopped)
                _search.Messages.Exchange(
                    [_losses.First!.From, _losses.First.To], () => _search.Time.TimeOut(_losses.First.Caller, ResendWait));
            else
                _search.Time.WaitUntil(ResendWait, () => _losses.Left < left);
            waitsWithoutLoss = _losses.Left < left ? 0 : waitsWithoutLoss + 1;
        }

        _losses = default;
    }

    // A solution that sends a long value in small pieces needs more time. The texts after the first are usually keys. They grow at the
    // front, so that two of them differ only at their ends.
    private void DoLengthen(bool isEach, int letters) => _search.Run.ChangeNext(call =>
    {
        _cap.MakeLarge(Dimensions.Lengths);
        _scale.Grow(letters / 100);
        return call.WithTexts((text, place) => place switch
        {
            FirstText => text + Filler(letters - text.Length),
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

        void Together() => _search.Messages.RunTogether(group, time, () => _cap.MayGrow);
    }
}
