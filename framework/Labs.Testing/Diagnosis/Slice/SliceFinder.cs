using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the turn that has failed, the values that it has read, and the steps that had set them.</summary>
/// <remarks>
/// <para>A <i>turn</i> is a node's code from one await to the next. Correct code resets votes, compacts logs and gets late messages all the
/// time. So such a change is shown only if the failure depends on a value that it has set. A timeout or a lost key is usually about
/// something that didn't happen, which leaves no read to follow. There, this class adds only a value that a restart or a late message has
/// undone.</para>
/// <para><see cref="SliceStart"/> chooses the events to go back from, and <see cref="BackwardSlice"/> follows their reads and messages.
/// <see cref="SuspicionRule"/> orders the changes that it finds, and this class makes their rows; <c>SliceTests</c> has the cases. If the
/// run doesn't record some kind of read, add it to <see cref="FieldWeaver"/> and to <c>FieldUseTests</c>.</para>
/// </remarks>
internal sealed class SliceFinder(FailureScene scene)
{
    private const int SuspiciousMax = 2;
    private const int PlainMax = 2;

    // Further away, nearly every step of the run is connected with the failure, and so is some restart.
    private const int DistanceMax = 2;

    private readonly FieldHistory _fields = scene.Fields;
    private readonly TurnText _text = new(scene);
    private readonly ReadIndex _reads = new(scene);

    public IEnumerable<Evidence> Find() => [.. OfRefusal(), .. OfFailingTurn()];

    private IEnumerable<Evidence> OfRefusal() => scene.Chain is { Operation: not null, Links: var links }
        ? links.Where(link => link.IsPlainAnswer).TakeLast(1).SelectMany(answer => Decision(answer.Event, "for that reply", _ => true))
        : [];

    /// <summary>Finds the fields by which the failure's caller has decided what to return, and the vector of a session.</summary>
    public IEnumerable<Evidence> OfCaller()
    {
        if (scene.Followed is not { } operation || scene.Task is not null || scene.Throw is not null)
            return [];
        var own = new OperationActions(scene.Index).EventsOf(operation);
        if (own.Find(step => step.Event == EventKind.Send && scene.Index.CallOf(step) is { IsWithinGroup: false }) is not { } send)
            return [];
        var exits = own.Where(step => step is { Event: EventKind.Exit, Variant: EventVariant.None }).TakeLast(1);
        var result = exits.SelectMany(exit => Decision(exit, "for its result", _ => true));
        return scene.Key is { Shard: null } ? [.. Forgotten(send), .. Decision(send, $"for its {send.Type}", IsVector), .. result] : result;
    }

    // A session remembers what it has seen in a collection of numbers.
    private bool IsVector(FieldRead read)
    {
        var paths = _fields.TreeOf(_fields.FieldOf(read.Path)).ToList();
        var values = paths.Where(path => read.State.Has(path) && !_fields.PartsOf(path).Any());
        return paths.Exists(_fields.IsItem) && values.All(path => FieldChange.NumberIn(read.State, path) is not null);
    }

    // A caller may set a field back just before it sends it.
    private IEnumerable<Evidence> Forgotten(TraceEvent send)
    {
        var turn = scene.Turns.Of(send);
        var setbacks = FieldChange.In(turn, _fields).FindAll(change => change.GoesBack && !change.IsFlag);
        return setbacks.Count == 0 ? [] : [_text.Of(turn, setbacks)];
    }

    // Tells what the code has read before an action, and who had set that. The last value that it has read has usually decided.
    private IEnumerable<Evidence> Decision(TraceEvent action, string purpose, Predicate<FieldRead> isWanted)
    {
        var turn = scene.Turns.Of(action);
        var reads = _reads.Before(action, turn).FindAll(read => !IsSetting(read) && isWanted(read));
        var row = WithReads(new Evidence("", action), turn, reads);
        if (row.Reads is null)
            return [];
        var setters = new BackwardSlice(scene, _reads).Behind([action])
            .Where(step => step.Distance == 1 && step.Paths.SelectMany(_fields.AncestryOf).Intersect(row.Paths).Any())
            .OrderBy(step => (step.Suspicion, reads.FindIndex(read => step.Paths.Contains(read.Path))))
            .Take(PlainMax)
            .Select((step, rank) => Row(step) with { Relevance = rank == 0 ? Relevance.Supporting : Relevance.Background });
        var decision = row with { Text = $"{purpose}, {row.Reads}", Reads = null, Source = null, Origin = EvidenceOrigin.TestedLab };
        return setters.Prepend(decision);
    }

    // A value that only constructors set is a setting, unless it is a flag or a small number that code may have forgotten to change.
    private bool IsSetting(FieldRead read) =>
        read.State.TextOf(read.Path) is not ("true" or "false" or "0" or ValueText.Null)
        && _fields.ChangesOf(read.State.Node, read.Path)
            .TrueForAll(moment => _fields.Steps[moment].IsStart || !_fields.Before(moment).Has(_fields.FieldOf(read.Path)));

    private IEnumerable<Evidence> OfFailingTurn()
    {
        var start = SliceStart.Of(scene);
        if (start.Actions.Count == 0)
            return [];
        var steps = new BackwardSlice(scene, _reads).Behind(start.Actions);
        if (start.Goal == SliceGoal.Losses)
            return steps.Where(step => step.Suspicion <= Suspicion.LostInRestart).Take(1).Select(LossRow);
        var shown = Shown(steps);
        return [.. ActionRows(start, shown), .. SenderRow(start), .. StepRows(start, shown)];
    }

    // Each restart loses something, such as a role, that the messages of a stall then depend on.
    private Evidence LossRow(SliceStep step)
    {
        bool isUsual = scene.IsStall && step.Suspicion == Suspicion.LostInRestart;
        return Row(step) with { Relevance = isUsual ? Relevance.Background : Relevance.Supporting };
    }

    private IEnumerable<Evidence> ActionRows(SliceStart start, List<SliceStep> shown)
    {
        var failing = start.Actions[0];
        var turn = scene.Turns.Of(failing);
        // The values that the rows above set come first, so that the reader can connect the two.
        var explained = shown.SelectMany(step => step.Paths).ToHashSet();
        var reads = _reads.Before(failing, turn).OrderByDescending(read => explained.Contains(read.Path));
        var row = WithReads(_text.Of(turn), turn, reads);
        var changes = row.Changes.Where(change => !_reads.IsRestless(change.Path));
        row = row with { Changes = [.. changes.OrderByDescending(change => explained.Contains(change.Path))] };
        // The report quotes the line that has thrown.
        if (failing.Event == EventKind.Throw)
            row = row with { Source = null };
        if (start.Goal != SliceGoal.Guess)
            row = row with { Kind = FactKind.FailingTurn };
        // The answer has its own row.
        if (start.Goal == SliceGoal.Answer)
            return row.Lines.Count > 0 ? [row] : [];

        var outputs = start.Actions.Select(OutputText.Of).OfType<Evidence>();
        var cited = start.Actions.Skip(1).Where(IsOfCode).Select(scene.Turns.Of).Select(_text.Of);
        return IsOfCode(failing) ? [.. outputs, row, .. cited] : [.. outputs, .. cited];
    }

    // If the check has refused an arrival that neither reads nor changes anything, the sender has decided what the message says.
    private IEnumerable<Evidence> SenderRow(SliceStart start)
    {
        var failing = start.Actions[0];
        var turn = scene.Turns.Of(failing);
        bool isKnownToReadNothing = _fields.Log.Reads.Count > 0 && _reads.Before(failing, turn).Count == 0;
        bool onlyShowsMessage = start.Goal == SliceGoal.Action && failing == turn.Input && isKnownToReadNothing && !_text.HasChanges(turn);
        if (!onlyShowsMessage || turn.Sending(scene.Index) is not { } sending)
            return [];
        var sender = scene.Turns.Of(sending);
        var row = WithReads(_text.Of(sender), sender, _reads.Before(sending, sender));
        return [row with { Kind = FactKind.LastSetter }];
    }

    // The scenario's own request needs no explanation.
    private bool IsOfCode(TraceEvent action) =>
        action is not { Variant: EventVariant.Declared, Source: null } || scene.Turns.Of(action) is not { Input: null, Moments: [] };

    private static List<SliceStep> Shown(List<SliceStep> steps)
    {
        var near = steps.FindAll(step => step.Distance <= DistanceMax || step.Suspicion == Suspicion.UndoneByOldMessage);
        return
        [
            .. near.Where(step => step.Suspicion != Suspicion.None).Take(SuspiciousMax),
            .. near.Where(step => step.Suspicion == Suspicion.None).Take(PlainMax),
        ];
    }

    private IEnumerable<Evidence> StepRows(SliceStart start, List<SliceStep> shown)
    {
        var nearest = shown.Find(step => step is { Suspicion: Suspicion.None, Distance: 1 });
        var best = shown.Find(step => step.Suspicion != Suspicion.None) ?? nearest;
        foreach (var step in shown)
        {
            var row = step == best ? WithReads(Row(step), step) : Row(step);
            if (step == nearest && OnlyPassesOn(start))
                yield return row with { Kind = start.Goal == SliceGoal.Answer ? FactKind.AnswerSetter : FactKind.LastSetter };
            else
                yield return step == best ? row : row with { Relevance = Relevance.Background };
        }
    }

    // Code that polls, or that only answers a question, shows what an earlier turn has decided.
    private bool OnlyPassesOn(SliceStart start)
    {
        var turn = scene.Turns.Of(start.Actions[0]);
        return start.Goal switch
        {
            SliceGoal.Action => turn.Input is null,
            // A store that has never held the key was last changed for another key. Of several calls, any may be the wrong one.
            SliceGoal.Answer => !_text.HasChanges(turn) && scene.Operation!.Begin.Operation?.Kind is null
                && new OperationActions(scene.Index).Of(scene.Operation).Count <= 1,
            _ => false,
        };
    }

    private Evidence Row(SliceStep step)
    {
        List<FieldChange> changes = [.. step.Paths.SelectMany(path => ChangesIn(step.Moment, path)).DistinctBy(change => change.Path)];
        var paths = changes.ConvertAll(change => change.Path);
        var turn = scene.Turns.At(step.Moment);
        // A call of the suite says more than the index at which it came.
        var row = turn.Input?.Event == EventKind.Enter ? _text.Of(turn, changes) : _text.OfStep(step.Moment, [], []);
        return row with
        {
            Kind = step is { Suspicion: Suspicion.UndoneByOldMessage, Distance: 1 } ? FactKind.Undoing : FactKind.Other,
            Changes = changes,
            Paths = paths,
            Source = _fields.LineThatSets(step.Moment, paths),
        };
    }

    // If a value looks the same as before, as a table of the same size does, its parts tell what has changed.
    private IEnumerable<FieldChange> ChangesIn(int moment, int path)
    {
        var before = _fields.Before(moment);
        var after = _fields.After(moment);
        IEnumerable<int> changed = before.TextOf(path) == after.TextOf(path) ? after.Differences(path, before) : [path];
        return changed.Select(part => new FieldChange(part, before, after));
    }

    private Evidence WithReads(Evidence row, SliceStep step)
    {
        var turn = scene.Turns.At(step.Moment);
        return WithReads(row, turn, _reads.UpTo(step.Moment, turn));
    }

    // A value that the turn has changed may have been read before or after that, so only its change is shown.
    private Evidence WithReads(Evidence row, Turn turn, IEnumerable<FieldRead> reads)
    {
        var changed = turn.Moments.SelectMany(moment => _fields.Steps[moment].Changes.Keys).ToHashSet();
        var touched = changed.SelectMany(_fields.AncestryOf).ToHashSet();
        var kept = reads.Where(read => !touched.Contains(read.Path) && IsTelling(read)).ToList();
        if (kept.Count == 0)
            return row;
        var (text, paths) = new ReadText(_fields).Of([.. kept.OrderBy(read => _fields.Paths[read.Path].IsTime)]);
        return row with { Reads = text, Paths = [.. row.Paths, .. paths] };
    }

    // A deadline may be what a turn has decided by, although it moves all the time.
    private bool IsTelling(FieldRead read) => _fields.Paths[read.Path].IsTime || !_reads.IsRestless(read.Path);
}
