using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Makes the rows that show where an append was lost or doubled, which may be long before the read that reveals it.</summary>
/// <remarks>For example, a row has the detail <c>loses "[2]": _values["k"]: "[1][2]" -> "[1]"</c>. <see cref="WrongAppend"/> says which
/// text to follow, <see cref="ValuePlaceChoice"/> where the student stores it, and <see cref="AppendTrail"/> which steps to show.</remarks>
internal sealed class AppendRows
{
    private const int OtherChangesMax = 3;

    private readonly FailureScene _scene;
    private readonly FieldHistory _fields;
    private readonly WrongAppend _append;
    private readonly ValuePlace _place;
    private readonly AppendTrail _trail;
    private readonly string _answerer;

    private AppendRows(FailureScene scene, WrongAppend append, ValuePlace place, string answerer)
    {
        (_scene, _fields, _append, _place, _answerer) = (scene, scene.Fields, append, place, answerer);
        _trail = new AppendTrail(scene, append, place, answerer);
    }

    // Whether both the place and the copies in it are certainly those of the append. Otherwise no row gets the mark.
    private bool IsCertain { get; init; }

    private string Name => TraceText.Excerpt(_append.Text, at: 0);

    /// <summary>Returns the rows; none if the failure is not about an append, or if the student's fields don't show its text.</summary>
    public static List<Evidence> Of(FailureScene scene)
    {
        if (WrongAppend.Of(scene) is not { } append || scene.Reply?.Node is not { } answerer)
            return [];
        var choice = new ValuePlaceChoice(scene, append, answerer);
        if (choice.Find() is not { } place)
            return [];
        var rows = new AppendRows(scene, append, place, answerer) { IsCertain = append.IsUnique && choice.IsCertain(place) };
        return [.. append.IsDoubled ? rows.OfDoubling() : rows.OfLoss()];
    }

    private IEnumerable<Evidence> OfDoubling()
    {
        if (_trail.FindDoubling() is not { } doubling)
            yield break;
        string times = doubling.After == 2 ? "twice" : $"{doubling.After} times";
        var row = RowOf(doubling, $"now has {Name} {times}", _append.Text);
        yield return WithDecision(row, doubling.StepIndex) with { Kind = KindOfHarm(doubling) };
        if (doubling.Before > 0 && _trail.GainBefore(doubling) is { } first)
            yield return WithOtherChanges(RowOfGain(first), first.StepIndex);
    }

    private List<Evidence> OfLoss()
    {
        var loss = _trail.FindLoss();
        if (loss is null || !_trail.Explains(loss))
            return [.. OfMissedServer(), .. loss is null ? (Evidence[])[] : [RowOfLoss(loss)]];
        List<Evidence> rows = [WithDecision(RowOfLoss(loss), loss.StepIndex) with { Kind = KindOfHarm(loss) }];
        if (_trail.GainBefore(loss) is { } gain)
            rows.Add(RowOfGain(gain));
        if (_trail.FindLossOfAnswerer() is { Step.IsStart: false } copied && copied != loss)
            rows.Add(RowOfLoss(copied));
        return rows;
    }

    // No write has removed the text, so it has never reached the value that was read. The rows show who has stored it, what became of the
    // last request that carried it to the server that lacks it, and how that server has gone on without it.
    private IEnumerable<Evidence> OfMissedServer()
    {
        if (!_append.IsUnique)
            yield break;
        if (_trail.FindFirstGain() is { } gain)
            yield return RowOfGain(gain);
        string lacking = _answerer;
        if (_append.FindNextText() is { } next && _trail.FindGap(next) is { } gap)
        {
            lacking = gap.Node;
            yield return RowOf(gap, $"has never stored {Name}", next) with { Kind = FactKind.LastWrite };
        }

        if (!_trail.HasHeld(lacking) && LastRequestWithText(lacking) is { } request)
            yield return request;
    }

    private Evidence? LastRequestWithText(string server)
    {
        string quoted = FieldText.Quote(_append.Text);
        var calls = _scene.Index.Calls.Where(call => call.Target == server && call.Send.Id > _append.Began)
            .Where(call => call.Send.Id < _scene.FocusEvent.Id && call.Send.Value?.Contains(quoted, StringComparison.Ordinal) == true)
            .ToList();
        if (calls.FindLast(call => call.Receive?.Id < _scene.FocusEvent.Id) is not { } arrived)
        {
            var lost = calls.FindLast(call => !IsAmongCallsOfWrite(call));
            return lost is null ? null : new CallTree(_scene.Index, _scene.Words).Row([lost]);
        }

        var turn = _scene.Turns.Of(arrived.Receive!);
        var reads = _scene.Reads.BeforeEvent(arrived.Reply ?? arrived.Receive!, turn);
        return new SliceRows(_scene).WithReads(new TurnText(_scene).Of(turn), turn, reads);
    }

    // AnswerFinder lists the calls of the write that the read contradicts, and those that its handlers make.
    private bool IsAmongCallsOfWrite(TracedCall call)
    {
        if (FailedOperation.WriteBefore(_scene.Index, _scene.Operation!) is not { } write || write.Begin.Id != _append.Began)
            return false;
        var begin = _scene.Index.ActivityOf(call.Send.Activity, call.Caller).FirstOrDefault();
        var request = begin?.Event == EventKind.Receive ? _scene.Index.CallOf(begin) : call;
        return request?.Send.Activity == write.Activity;
    }

    // A last write is shown as prominently as a loss, but never gets the mark.
    private FactKind KindOfHarm(CountChange harm)
    {
        bool isHarmless = harm.After < harm.Before && Restart.At(_scene, harm.StepIndex) is { } restart
            && (_place.Count(_append.Text, restart.LastRevealed) <= harm.After || restart.CanRebuild(_place.Root, _append.Text));
        return IsCertain && !isHarmless ? FactKind.Loss : FactKind.LastWrite;
    }

    private Evidence RowOfGain(CountChange gain) => RowOf(gain, $"stores {Name}", _append.Text);

    private Evidence RowOfLoss(CountChange loss) => RowOf(loss, $"loses {Name}", _append.Text);

    // Of a value that is kept in pieces, the row names the piece that has gained or lost the text.
    private Evidence RowOf(CountChange change, string what, string text)
    {
        var (before, after) = (_fields.Before(change.StepIndex), _fields.After(change.StepIndex));
        int holder = _place.HoldersOf(text).First(path => Math.Sign(GainOf(path)) == Math.Sign(change.After - change.Before));
        return RowOf(change.StepIndex, what, holder);

        int GainOf(int path) => _place.Count(text, after, path) - _place.Count(text, before, path);
    }

    private Evidence RowOf(int stepIndex, string what, int path)
    {
        var change = FieldChange.InStep(stepIndex, path, _fields);
        // The usual description of a long text leaves out its middle, where the change may be.
        string text = (_scene.Contents.Of(change.Before, path), _scene.Contents.Of(change.After, path)) is ([_, ..] old, [_, ..] now)
            ? $"{_fields.NameOf(path)}: {TraceText.Contrast(old, now)} -> {TraceText.Contrast(now, old)}"
            : change.ToString();
        return new TurnText(_scene).OfStep(stepIndex, [$"{what}: {text}"], [.. new[] { path, _place.Root }.Distinct()]);
    }

    // Adds what the step has read and changed besides the value. That usually shows why it has happened, as a client's number does.
    private Evidence WithDecision(Evidence row, int stepIndex)
    {
        var turn = _scene.Turns.At(stepIndex);
        return new SliceRows(_scene).WithReads(WithOtherChanges(row, stepIndex), turn, _scene.Reads.UpToStep(stepIndex, turn));
    }

    // The fields that are nearest to the value come first, because one step may also change unrelated ones, such as those of a protocol.
    private Evidence WithOtherChanges(Evidence row, int stepIndex)
    {
        var outer = _fields.AncestryOf(_place.Root).ToList();
        var others = FieldChange.In(_scene.Turns.At(stepIndex) with { StepIndexes = [stepIndex] }, _fields)
            .Where(change => !change.IsFlag && !outer.Contains(change.Path))
            .Where(change => !_fields.AncestryOf(change.Path).Any(path => path == _place.Root || _scene.Key!.IsEntryOfOther(path)))
            .OrderByDescending(change => _fields.AncestryOf(change.Path).Count(outer.Contains));
        return row with { Changes = [.. others.Take(OtherChangesMax)] };
    }
}
