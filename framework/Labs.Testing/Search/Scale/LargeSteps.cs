using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The steps that make a trial large. They know no lab, only the kinds of value in its steps.</summary>
internal sealed class LargeSteps
{
    public const int RepetitionsMax = 3000;
    public const int LossesMax = 3000;
    public const int LettersMax = 100_000;

    // A caller sends again after the default timeout of a call at the latest.
    private static readonly TimeSpan Silence = 12.Seconds();

    // If stopped clocks run for longer than this, no faults are drawn during that time.
    private static readonly TimeSpan WatchedRun = 2.Seconds();

    // The wait for a repeated operation. If the operation has no answer by then, the repetitions stop.
    // The wait can't depend on the drawn style, which a saved plan doesn't have.
    private static readonly TimeSpan Patience = 3.Seconds();

    private readonly SearchParts _search;
    private readonly SearchScale _scale;
    private readonly WorkCap _cap;
    private (SearchMessage? First, int Left) _losses;
    private TimelineEntry? _firstLoss;
    private int _rounds;

    public LargeSteps(SearchParts search, SearchScale scale, WorkCap cap)
    {
        (_search, _scale, _cap) = (search, scale, cap);
        var (steps, first) = (search.Steps, search.Run.Forms.Count);
        Repeat = steps.Define(
            "repeat the last {} {} times, with {}",
            StepWord.Choice("STEPS", [1, 2, 3], count => count == 1 ? "step" : $"{count} steps"),
            StepWord.Number(1, RepetitionsMax),
            StepWord.Choice("CHANGE", Enum.GetValues<Change>(), Describe),
            (count, times, change) => Unwatched(Dimensions.Repetitions, () => DoRepeat(count, times, change)));
        Lose = steps.As(StepRole.Loss).Define("lose it, and the next {} messages on its link", StepWord.Number(1, LossesMax), DoLose);
        AwaitLosses = steps.Passive.Define("wait until these messages are lost", () => Unwatched(Dimensions.Losses, DoAwaitLosses));
        Lengthen = steps.Define(
            "in the next step, {} has {} letters",
            StepWord.Choice("TEXTS", [false, true], isEach => isEach ? "each text" : "the first text"),
            StepWord.Number(1, LettersMax),
            DoLengthen);
        Linger = steps.Define(
            "let {} pass, in which these nodes sleep: {}",
            StepWord.Time,
            StepWord.ListOf(StepWord.OneOf(search.World.Nodes)),
            (time, sleepers) => Unwatched(Dimensions.Durations, () => DoLinger(time, sleepers)));
        if (search.Time.AreClocksStopped)
        {
            Run = steps.Define(
                "the clocks of {} run for {}, and they reach only each other",
                StepWord.ListOf(StepWord.OneOf(search.World.Nodes)),
                StepWord.Time,
                DoRun);
        }

        search.Run.Unrepeated.UnionWith(search.Run.Forms.Skip(first));
        var passes = search.Interceptor.Passes;
        search.Interceptor.Passes = message => !IsLost(message) && passes(message);
    }

    /// <summary>The difference between the repetitions of a step.</summary>
    public enum Change
    {
        Nothing,
        Values,
        KeysAndValues,
        Clients,
    }

    public Action<int, int, Change> Repeat { get; }

    public Action<int> Lose { get; }

    public Action AwaitLosses { get; }

    public Action<bool, int> Lengthen { get; }

    public Action<TimeSpan, IReadOnlyList<SimulatedNode>> Linger { get; }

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

    // Faults at thousands of points would make the plan too long to read.
    private void Unwatched(Dimensions dimension, Action step)
    {
        if (_search.Run.Point is null)
            _search.Run.WithoutDrawing(() => _cap.Outside(dimension, step));
    }

    private void DoRepeat(int count, int times, Change change)
    {
        _cap.Begin(Dimensions.Repetitions);
        var calls = _search.Run.Recent.TakeLast(count).ToList();
        _search.Time.WaitUntil(_search.Time.AreClocksStopped ? TimeSpan.Zero : Patience, () => _search.Pending() == 0);
        // Operations that pile up would make the history too hard to check.
        int pending = _search.Pending(), done = 0;
        for (; done < times && _search.Pending() <= pending; done++)
        {
            if (!MayRepeat(done))
            {
                _search.Time.NoteCutShort();
                break;
            }

            string suffix = $"#{++_rounds}";
            foreach (var call in calls)
            {
                if (change == Change.Clients)
                    Restart(call);
                call.WithTexts((text, place) => IsNew(place) ? text + suffix : text).Perform();
                if (_search.Pending() > pending && !_search.Time.AreClocksStopped)
                    _search.Time.WaitUntil(Patience, () => _search.Pending() <= pending);
            }
        }

        _scale.Grow(done * calls.Count);

        bool IsNew(int place) => change == Change.KeysAndValues || (place == 0 && change != Change.Nothing);
    }

    // At full size, a history that is too long for the lab's checks leaves the trial unchecked.
    private bool MayRepeat(int done) =>
        _cap.HasRoom && (_search.World.Kernel.Options.IsFullSize || (done < _scale.RepetitionsMax && _scale.MayRepeat()));

    private void Restart(StepCall call)
    {
        var nodes = call.Values.Select(value => (value as NodeHandle)?.Node ?? value as SimulatedNode);
        foreach (var client in nodes.OfType<SimulatedNode>().Where(node => node.IsClient))
            _search.Faults.Crash(client, TimeSpan.Zero);
    }

    private void DoLose(int more)
    {
        if (_search.Run.Point?.Message is not { IsTaken: false } message || !_search.Faults.Allows(Harm.Lose, message.Caller))
            return;
        _cap.Begin(Dimensions.Losses);
        _search.Messages.Lose();
        _losses = (message, more);
        _firstLoss = _search.Faults.Timeline?.FindLast(entry => entry.Harm == Harm.Lose);
    }

    private bool IsLost(SearchMessage message)
    {
        if (_losses is not { Left: > 0, First: { } first } || (message.From, message.To) != (first.From, first.To)
            || !_search.Faults.Allows(Harm.Lose, message.Caller))
        {
            return false;
        }

        _losses.Left--;
        _firstLoss?.Amount += 1;
        _firstLoss?.End = _search.World.Now;
        _search.World.SuiteCode.Run(() => _search.Messages.LoseNow(message));
        return true;
    }

    private void DoAwaitLosses()
    {
        // While the clocks stand still, a timeout may send to another node first.
        for (int idle = 0; _losses.Left > 0 && _cap.HasRoom && idle < (_search.Time.AreClocksStopped ? 3 : 1);)
        {
            int left = _losses.Left;
            if (_search.Time.AreClocksStopped)
                _search.Messages.Exchange(
                    [_losses.First!.From, _losses.First.To], () => _search.Time.TimeOut(_losses.First.Caller, Silence));
            else
                _search.Time.WaitUntil(Silence, () => _losses.Left < left);
            idle = _losses.Left < left ? 0 : idle + 1;
        }

        _losses = default;
    }

    // A solution that sends a long value in small pieces needs more time. The texts after the first are usually keys. They grow at the
    // front, so that two of them differ only at their ends.
    private void DoLengthen(bool isEach, int letters) => _search.Run.ChangeNext(call =>
    {
        _cap.Begin(Dimensions.Lengths);
        _scale.Grow(letters / 100);
        return call.WithTexts((text, place) => place == 0 ? text + Filler(letters - text.Length)
            : isEach ? Filler(letters - text.Length) + text
            : text);
    });

    private void DoLinger(TimeSpan time, IReadOnlyList<SimulatedNode> sleepers)
    {
        if (_search.Time.AreClocksStopped)
        {
            _search.Time.Skip(sleepers, time);
            return;
        }

        // A sleeper that comes back from an earlier crash or pause goes to sleep, too.
        for (var end = _search.World.Now + time; _search.World.Now < end && _cap.HasRoom;)
        {
            var left = end - _search.World.Now;
            foreach (var node in sleepers)
                _search.Faults.Pause(node, left);
            var resting = sleepers.Where(node => !IsAwake(node)).ToList();
            _search.Time.WaitUntil(left, () => !_cap.HasRoom || resting.Exists(IsAwake));
        }

        static bool IsAwake(SimulatedNode node) => node is { IsUp: true, IsPaused: false };
    }

    private void DoRun(IReadOnlyList<SimulatedNode> group, TimeSpan time)
    {
        if (time > WatchedRun)
            Unwatched(Dimensions.Durations, Together);
        else if (_search.Run.Point is null)
            _cap.Outside(Dimensions.Durations, Together);

        void Together() => _search.Messages.RunTogether(group, time, () => _cap.HasRoom);
    }
}
