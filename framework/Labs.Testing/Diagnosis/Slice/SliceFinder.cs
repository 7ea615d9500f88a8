using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Traces a failure back through the student's data for the report: the code that failed, the values that it read, and the earlier
/// code that set those values.</summary>
/// <remarks>
/// <para>A <see cref="InputTurn"/> is a node's handling of one input, and a <i>step</i> is a recorded set of changes to fields within a
/// turn. If a leader commits too early, one row shows that turn, with <c>reads _match[1] = 5</c>, and another row shows the step that set
/// this number. Correct code resets votes, compacts logs and gets late messages all the time, so such a change is shown only if the failure
/// depends on a value that it set.</para>
/// <para><see cref="SliceStart"/> chooses the events (<i>actions</i>) to start from, <see cref="BackwardSlice"/> follows their reads and
/// messages, and <see cref="SuspicionRule"/> rates the changes found. This class chooses which of them become rows.</para>
/// <para><c>SliceTests</c> has the cases. If a run fails to record some kind of read, add it to <see cref="FieldWeaver"/> and to
/// <c>FieldUseTests</c>.</para>
/// </remarks>
internal sealed class SliceFinder(FailureScene scene)
{
    private const int SuspiciousMax = 2;
    private const int UnsuspiciousMax = 2;

    // Beyond this many reads and messages, nearly every step of the run is connected with the failure, including some irrelevant restart.
    private const int DistanceMax = 2;

    private readonly TurnRows _text = new(scene);
    private readonly SliceRows _rows = new(scene);

    public IEnumerable<Evidence> Find()
    {
        var start = SliceStart.Of(scene);
        if (start.Actions.Count == 0)
            return [];
        var steps = new BackwardSlice(scene).FindStepsBehind(start.Actions);
        return start.Goal switch
        {
            SliceGoal.Action => ForWrongAction(start.Actions, ChooseShown(steps)),
            SliceGoal.Guess => ForGuessedAction(start.Actions, ChooseShown(steps)),
            SliceGoal.Answer => ForWrongAnswer(start.Actions[0], ChooseShown(steps)),
            _ => ForLoss(steps),
        };
    }

    private static List<SliceStep> ChooseShown(List<SliceStep> steps)
    {
        var near = steps.FindAll(step => step.Distance <= DistanceMax || step.Suspicion == Suspicion.UndoneByOldMessage);
        return
        [
            .. near.Where(step => step.Suspicion != Suspicion.None).Take(SuspiciousMax),
            .. near.Where(step => step.Suspicion == Suspicion.None).Take(UnsuspiciousMax),
        ];
    }

    private List<Evidence> ForWrongAction(IReadOnlyList<TraceEvent> actions, List<SliceStep> shown)
    {
        var failing = actions[0];
        var turnRow = TurnRow(failing, shown) with { Kind = FactKind.FailingTurn };
        // A turn without an input, such as a polling loop's, only acts on what an earlier turn decided. The setter is then the likelier
        // cause.
        bool onlyPolls = scene.Turns.OfEvent(failing).Input is null;
        return [.. ActionRows(actions, turnRow), .. SenderRow(failing), .. StepRows(shown, onlyPolls ? FactKind.LastSetter : null)];
    }

    // The failure may not be about this action at all, so neither its turn nor its setter gets a kind that could be marked as the cause.
    private List<Evidence> ForGuessedAction(IReadOnlyList<TraceEvent> actions, List<SliceStep> shown) =>
        [.. ActionRows(actions, TurnRow(actions[0], shown)), .. StepRows(shown, setterKind: null)];

    private List<Evidence> ForWrongAnswer(TraceEvent answer, List<SliceStep> shown)
    {
        var turnRow = TurnRow(answer, shown) with { Kind = FactKind.FailingTurn };
        var stepRows = StepRows(shown, IsPlainQuery(answer) ? FactKind.AnswerSetter : null);
        // Another finder shows the answer itself, so its turn is worth a row only if it adds reads or changes.
        return turnRow.DetailLines.Count > 0 ? [turnRow, .. stepRows] : [.. stepRows];
    }

    // A timeout or a lost key is usually about something that didn't happen, which leaves no read to follow. So the only thing to show is a
    // value that a restart or an old message has destroyed.
    private List<Evidence> ForLoss(List<SliceStep> steps)
    {
        if (steps.Find(step => step.Suspicion is Suspicion.UndoneByOldMessage or Suspicion.LostInRestart) is not { } loss)
            return [];
        // Every restart loses something, such as a role, that later messages depend on. So in a timeout, such a loss is weak evidence.
        bool isRoutine = scene.IsStall && loss.Suspicion == Suspicion.LostInRestart;
        return [_rows.RowOf(loss) with { Relevance = isRoutine ? Relevance.Background : Relevance.Supporting }];
    }

    // Describes the failing turn. The values that the shown steps set are listed first, so that the reader can connect the rows.
    private Evidence TurnRow(TraceEvent failing, List<SliceStep> shown)
    {
        var turn = scene.Turns.OfEvent(failing);
        var setByShown = shown.SelectMany(step => step.Paths).ToHashSet();
        var reads = scene.Reads.BeforeEvent(failing, turn).OrderByDescending(read => setByShown.Contains(read.Path));
        var row = _rows.WithReads(_text.RowOf(turn), turn, reads);
        var changes = row.Changes.Where(change => !scene.Noise.IsNoise(change.Path));
        return row with
        {
            Changes = [.. changes.OrderByDescending(change => setByShown.Contains(change.Path))],
            // The report quotes the throwing line elsewhere.
            Source = failing.Event == EventKind.Throw ? null : row.Source,
        };
    }

    // Shows what the suite saw of each action, such as "becomes leader", and the turn in which each action happened.
    private List<Evidence> ActionRows(IReadOnlyList<TraceEvent> actions, Evidence firstTurnRow)
    {
        var outputs = actions.Select(ObservedActionRow.Of).OfType<Evidence>();
        var otherTurns = actions.Skip(1).Where(action => !IsRequestOfScenario(action)).Select(scene.Turns.OfEvent).Select(_text.RowOf);
        return IsRequestOfScenario(actions[0]) ? [.. outputs, .. otherTurns] : [.. outputs, firstTurnRow, .. otherTurns];
    }

    // Whether the action is a request that the scenario made in a declared protocol. No code of the student led to it, so there is no turn
    // to explain.
    private bool IsRequestOfScenario(TraceEvent action) =>
        action is { Variant: EventVariant.Declared, Source: null } && scene.Turns.OfEvent(action) is { Input: null, StepIndexes: [] };

    // If the check rejected the arrival of a message whose handler neither read nor changed anything, only the message's content can be
    // wrong. So show the sender's turn. Having no reads proves this only if the run recorded reads at all.
    private IEnumerable<Evidence> SenderRow(TraceEvent failing)
    {
        var turn = scene.Turns.OfEvent(failing);
        bool isKnownToReadNothing = scene.Fields.Log.Reads.Count > 0 && scene.Reads.BeforeEvent(failing, turn).Count == 0;
        bool onlyShowsMessage = failing == turn.Input && isKnownToReadNothing && !scene.Turns.HasNotableChanges(turn);
        if (!onlyShowsMessage || turn.FindSendEvent(scene.Index) is not { } sending)
            return [];
        var sender = scene.Turns.OfEvent(sending);
        var row = _rows.WithReads(_text.RowOf(sender), sender, scene.Reads.BeforeEvent(sending, sender));
        return [row with { Kind = FactKind.LastSetter }];
    }

    // The main step is the first suspicious step, or else the direct setter of a value that the failing turn read. Only the main step is
    // shown with its own reads, and the others are background. If the failing turn merely passed a value on, the caller supplies a
    // setterKind: the direct setter then gets that kind, and is never background.
    private IEnumerable<Evidence> StepRows(List<SliceStep> shown, FactKind? setterKind)
    {
        var directSetter = shown.Find(step => step is { Suspicion: Suspicion.None, Distance: 1 });
        var mainStep = shown.Find(step => step.Suspicion != Suspicion.None) ?? directSetter;
        foreach (var step in shown)
        {
            var row = step == mainStep ? _rows.WithReads(step) : _rows.RowOf(step);
            if (step == directSetter && setterKind is { } kind)
                yield return row with { Kind = kind };
            else
                yield return step == mainStep ? row : row with { Relevance = Relevance.Background };
        }
    }

    // A turn that answers without changing anything only reports what an earlier turn decided, so the setter is of interest. There are two
    // exceptions. In a key/value store that never held the key, the last change was for another key. And if the operation made several
    // calls, any of them may be the wrong one.
    private bool IsPlainQuery(TraceEvent answer)
    {
        var operation = scene.Operation!;
        bool isOfStore = operation.Begin.Operation?.Kind is not null;
        return !scene.Turns.HasNotableChanges(scene.Turns.OfEvent(answer)) && !isOfStore
            && new ActionExtractor(scene.Index).OfOperation(operation).Count <= 1;
    }
}
