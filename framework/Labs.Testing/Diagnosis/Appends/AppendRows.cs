using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Builds the rows of a failure report that show where a key/value service lost an append, or applied it twice.</summary>
/// <remarks>
/// <para>The damage may be done long before a read reveals it, and on another server. So the report follows the appended text through the
/// recorded history of the student's fields. That history consists of <i>steps</i>, each one change of one node's fields. A <i>path</i> is
/// a number that identifies a field or item. The <i>place</i> is the set of paths in which the student stores the key's value.</para>
/// <para><see cref="AppendTrail"/> chooses the steps to show, and this class puts each into a row (an <see cref="Evidence"/>). A row says
/// what made the step run, and has a detail line. If clients append "a;", "b;" and "c;", these are the details in the three cases:</para>
/// <code>
/// OfLoss          stores "b;": _store["k"]: "a;" -> "a;b;"
///                 loses "b;": _store["k"]: "a;b;" -> "a;"                  (can be marked as the likely cause)
/// OfDoubling      stores "b;": _store["k"]: "a;" -> "a;b;"
///                 now has "b;" twice: _store["k"]: "a;b;" -> "a;b;b;"
/// OfMissedAppend  stores "b;": _store["k"]: "a;" -> "a;b;"                 (on one server)
///                 has never stored "b;": _store["k"]: "a;" -> "a;c;"       (on another)
/// </code>
/// <para>The dangerous mistake is to blame correct code, so take care with <see cref="KindOfLoss"/>. After a change, run
/// <c>AppendFactTests</c> and the grader's <c>TimelineTruthTests</c>.</para>
/// </remarks>
internal sealed class AppendRows
{
    private const int OtherChangesMax = 3;

    private readonly FailureScene _scene;
    private readonly FieldHistory _fields;
    private readonly WrongAppend _append;
    private readonly ValuePlace _place;
    private readonly AppendTrail _trail;

    // The server that replied to the wrong read.
    private readonly string _answerer;

    private AppendRows(FailureScene scene, WrongAppend append, ValuePlace place, string answerer)
    {
        (_scene, _fields, _append, _place, _answerer) = (scene, scene.Fields, append, place, answerer);
        _trail = new AppendTrail(scene, append, place, answerer);
    }

    // Whether the place certainly stores the key's value, and each copy of the text certainly comes from this append. Otherwise no row may
    // be marked as the likely cause.
    private bool IsCertain { get; init; }

    // The appended text in quotation marks, shortened if it is long.
    private string Name => TraceText.Excerpt(_append.Text, at: 0);

    /// <summary>Returns the rows; none if the failure is not about an append, or if the student's fields don't show its text.</summary>
    public static List<Evidence> Build(FailureScene scene)
    {
        // An append is found only if the failing operation is a read of a key. So the code below can rely on scene.Operation and scene.Key.
        if (WrongAppend.FindIn(scene) is not { } append || scene.Reply?.Node is not { } answerer)
            return [];
        var locator = new ValuePlaceLocator(scene, append, answerer);
        if (locator.Find() is not { } place)
            return [];
        var rows = new AppendRows(scene, append, place, answerer) { IsCertain = append.IsUnique && locator.IsCertain(place) };
        return [.. append.IsDoubled ? rows.OfDoubling() : rows.OfLoss()];
    }

    // Shows the step that added the extra copy, and the step in which the same server had stored the previous copy.
    private IEnumerable<Evidence> OfDoubling()
    {
        if (_trail.FindDoubling() is not { } doubling)
            yield break;
        string times = doubling.After == 2 ? "twice" : $"{doubling.After} times";
        var row = RowOfCountChange(doubling, $"now has {Name} {times}", _append.Text);
        // The row gets no mark, because correct servers also execute an append twice if its client sends it again under a new number.
        yield return WithReadsAndChanges(row, doubling.StepIndex) with { Kind = FactKind.LastWrite };
        if (doubling.Before > 0 && _trail.GainBefore(doubling) is { } first)
            yield return WithOtherChanges(RowOfGain(first), first.StepIndex);
    }

    // Shows the step that lost the text, and the earlier step that had stored it.
    private List<Evidence> OfLoss()
    {
        var loss = _trail.FindLoss();
        // Correct code also drops text, as when a former backup clears its table. A loss explains the answer only if it can have influenced
        // the value that was read, and was not a rightful overwrite by a newer leader. Any other loss is shown only as context.
        if (loss is null || !_trail.ExplainsAnswer(loss))
            return [.. OfMissedAppend(), .. loss is null ? (Evidence[])[] : [RowOfLoss(loss)]];
        List<Evidence> rows = [WithReadsAndChanges(RowOfLoss(loss), loss.StepIndex) with { Kind = KindOfLoss(loss) }];
        if (_trail.GainBefore(loss) is { } gain)
            rows.Add(RowOfGain(gain));
        // If the answering server lost the text in another step, show that step too, unless it is the server's start-up.
        if (_trail.FindLossOfAnswerer() is { Step.IsStart: false } lossOfAnswerer && lossOfAnswerer != loss)
            rows.Add(RowOfLoss(lossOfAnswerer));
        return rows;
    }

    // No loss explains the read, so the text never reached the value that was read. The rows show who stored the text first, how a server
    // went on to later appends without it, and what became of the last request that carried the text to that server.
    private IEnumerable<Evidence> OfMissedAppend()
    {
        // If another write has the same text, a copy can't be traced to this append.
        if (!_append.IsUnique)
            yield break;
        if (_trail.FindFirstGain() is { } gain)
            yield return RowOfGain(gain);
        string serverWithoutText = _answerer;
        // The next text is that of a later append which the read does contain. The gap is the step that stored it without our text.
        if (_append.FindNextText() is { } next && _trail.FindGap(next) is { } gap)
        {
            serverWithoutText = gap.Node;
            yield return RowOfCountChange(gap, $"has never stored {Name}", next) with { Kind = FactKind.LastWrite };
        }

        if (!_trail.HasHeld(serverWithoutText) && LastRequestWithText(serverWithoutText) is { } request)
            yield return request;
    }

    // Shows how the server handled the last request with the text that arrived between the append's start and the wrong reply. If none
    // arrived, shows the last such request that was sent, and that the report doesn't already list.
    private Evidence? LastRequestWithText(string server)
    {
        // FocusEvent is the wrong reply. Events are numbered in order, so comparing their IDs compares their times.
        string quoted = FieldText.Quote(_append.Text);
        var calls = _scene.Index.Calls.Where(call => call.Target == server && call.Send.Id > _append.BeginEventId)
            .Where(call => call.Send.Id < _scene.FocusEvent.Id && call.Send.Value?.Contains(quoted, StringComparison.Ordinal) == true)
            .ToList();
        if (calls.FindLast(call => call.Receive?.Id < _scene.FocusEvent.Id) is not { } arrived)
        {
            var lost = calls.FindLast(call => !IsAmongCallsOfWrite(call));
            return lost is null ? null : new CallTree(_scene.Index, _scene.Formatter).Row([lost]);
        }

        // Describe all that the server did because of the request (its turn), and add the fields that it read before it replied.
        var turn = _scene.Turns.OfEvent(arrived.Receive!);
        var reads = _scene.Reads.BeforeEvent(arrived.Reply ?? arrived.Receive!, turn);
        return new SliceRows(_scene).WithReads(new TurnRows(_scene).RowOf(turn), turn, reads);
    }

    // Guesses whether ResultOriginFinder already shows the call, among those of the write that the read contradicts. This looks only at the
    // client's own calls and at those of their handlers, so the two classes can disagree. At worst, a row is then repeated or missing.
    private bool IsAmongCallsOfWrite(TracedCall call)
    {
        if (OperationLocator.WriteBefore(_scene.Index, _scene.Operation!) is not { } write || write.Begin.Id != _append.BeginEventId)
            return false;
        // An activity is a logical thread. If the caller's began with a request's arrival, it is a handler, so check that request instead.
        var begin = _scene.Index.ActivityEventsOf(call.Send.Activity, call.Caller).FirstOrDefault();
        var request = begin?.Event == EventKind.Receive ? _scene.Index.CallOf(begin) : call;
        return request?.Send.Activity == write.Activity;
    }

    // Decides whether the row of a loss may be marked as the likely cause. Despite their names, the kind Loss means "may be blamed", and
    // LastWrite means "as prominent, but without blame".
    // A crash can come between a change and its save, so correct code also loses text at a restart. Such a loss is excused in two cases:
    // - The restart kept every copy that the node had when it last showed its state to others, as by a send or a reply. So nobody can have
    //   seen the lost copy.
    // - The node can rebuild the text by replaying its log.
    private FactKind KindOfLoss(CountChange loss)
    {
        bool isExcusedRestart = Restart.FindInStep(_scene, loss.StepIndex) is { } restart
            && (_place.CountCopies(_append.Text, restart.LastRevealedState) <= loss.After || restart.CanRebuild(_place.Root, _append.Text));
        return IsCertain && !isExcusedRestart ? FactKind.Loss : FactKind.LastWrite;
    }

    private Evidence RowOfGain(CountChange gain) => RowOfCountChange(gain, $"stores {Name}", _append.Text);

    private Evidence RowOfLoss(CountChange loss) => RowOfCountChange(loss, $"loses {Name}", _append.Text);

    // The value may be stored in pieces, such as a list of appends. The row names the piece that gained or lost the text. First always
    // finds one, because the change's counts are sums over these pieces.
    private Evidence RowOfCountChange(CountChange change, string what, string text)
    {
        var (before, after) = (_fields.StateBefore(change.StepIndex), _fields.StateAfter(change.StepIndex));
        int piece = _place.HoldersOf(text).First(path => Math.Sign(CopiesGainedAt(path)) == Math.Sign(change.After - change.Before));
        return RowOfPath(change.StepIndex, what, piece);

        int CopiesGainedAt(int path) => _place.CountCopies(text, after, path) - _place.CountCopies(text, before, path);
    }

    private Evidence RowOfPath(int stepIndex, string what, int path)
    {
        var change = FieldChange.InStep(stepIndex, path, _fields);
        // The usual description of a long string leaves out its middle, where the change may be. So if the string is known and not empty on
        // both sides, show the part that differs.
        string text =
            (_scene.Contents.ContentOf(change.Before, path), _scene.Contents.ContentOf(change.After, path)) is ([_, ..] old, [_, ..] now)
                ? $"{_fields.NameOf(path)}: {TraceText.Contrast(old, now)} -> {TraceText.Contrast(now, old)}"
                : change.ToString();
        // RowOfStep writes the row's main text, such as the message that caused the step. The paths select the source line that it cites.
        return new TurnRows(_scene).RowOfStep(stepIndex, [$"{what}: {text}"], [.. new[] { path, _place.Root }.Distinct()]);
    }

    // Adds the other fields that the step read and changed. They usually show why it went wrong, as a client's request number does.
    private Evidence WithReadsAndChanges(Evidence row, int stepIndex)
    {
        var turn = _scene.Turns.OfStep(stepIndex);
        return new SliceRows(_scene).WithReads(WithOtherChanges(row, stepIndex), turn, _scene.Reads.UpToStep(stepIndex, turn));
    }

    // Adds a few of the step's changes outside the value, apart from other keys' entries and routine changes (flags, times and tasks). The
    // step may also change unrelated fields, such as Raft's. So those nearest to the value in the tree of objects come first.
    private Evidence WithOtherChanges(Evidence row, int stepIndex)
    {
        // The path that encloses the whole value (Root), and all paths above it.
        var enclosing = _fields.AncestryOf(_place.Root).ToList();
        var others = FieldChange.ListInTurn(_scene.Turns.OfStep(stepIndex) with { StepIndexes = [stepIndex] }, _fields)
            .Where(change => !change.IsRoutine && !enclosing.Contains(change.Path))
            .Where(change => !_fields.AncestryOf(change.Path).Any(path => path == _place.Root || _scene.Key!.IsEntryOfOther(path)))
            .OrderByDescending(change => _fields.AncestryOf(change.Path).Count(enclosing.Contains));
        return row with { Changes = [.. others.Take(OtherChangesMax)] };
    }
}
