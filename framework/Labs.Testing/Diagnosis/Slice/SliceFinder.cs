using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the turn that has failed, the values that it has read, and the steps that had set them.</summary>
/// <remarks>
/// <para>For example, a leader commits too early. One row shows that turn, with <c>reads _match[1] = 5</c>, and another one shows the step
/// that had set this number. Correct code resets votes, compacts logs and gets late messages all the time. So such a change is shown only
/// if the failure depends on a value that it has set.</para>
/// <para><see cref="SliceStart"/> chooses the events to go back from, and <see cref="BackwardSlice"/> follows their reads and messages.
/// <see cref="SuspicionRule"/> orders the changes that it finds, and this class chooses their rows; <c>SliceTests</c> has the cases. If the
/// run doesn't record some kind of read, add it to <see cref="FieldWeaver"/> and to <c>FieldUseTests</c>.</para>
/// </remarks>
internal sealed class SliceFinder(FailureScene scene)
{
    private const int SuspiciousMax = 2;
    private const int PlainMax = 2;

    // Further away, nearly every step of the run is connected with the failure, and so is some restart.
    private const int DistanceMax = 2;

    private readonly TurnText _text = new(scene);
    private readonly SliceRows _rows = new(scene);

    public IEnumerable<Evidence> Find()
    {
        var start = SliceStart.Of(scene);
        if (start.Actions.Count == 0)
            return [];
        var steps = new BackwardSlice(scene).Behind(start.Actions);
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
            .. near.Where(step => step.Suspicion == Suspicion.None).Take(PlainMax),
        ];
    }

    private List<Evidence> ForWrongAction(IReadOnlyList<TraceEvent> actions, List<SliceStep> shown)
    {
        var failing = actions[0];
        var turnRow = TurnRow(failing, shown) with { Kind = FactKind.FailingTurn };
        // Code that polls only shows what an earlier turn has decided.
        bool onlyPolls = scene.Turns.Of(failing).Input is null;
        return [.. ActionRows(actions, turnRow), .. SenderRow(failing), .. StepRows(shown, onlyPolls ? FactKind.LastSetter : null)];
    }

    // The failure may not be about this action, so its turn and its setter get no kind that could make them the lead.
    private List<Evidence> ForGuessedAction(IReadOnlyList<TraceEvent> actions, List<SliceStep> shown) =>
        [.. ActionRows(actions, TurnRow(actions[0], shown)), .. StepRows(shown, setterKind: null)];

    private List<Evidence> ForWrongAnswer(TraceEvent answer, List<SliceStep> shown)
    {
        var turnRow = TurnRow(answer, shown) with { Kind = FactKind.FailingTurn };
        var stepRows = StepRows(shown, OnlyAnswersQuestion(answer) ? FactKind.AnswerSetter : null);
        // The answer has its own row, so its turn is worth another one only for its reads and changes.
        return turnRow.Lines.Count > 0 ? [turnRow, .. stepRows] : [.. stepRows];
    }

    // A timeout or a lost key is usually about something that didn't happen, which leaves no read to follow. So the only row is for a
    // value that a restart or an old message has taken away.
    private List<Evidence> ForLoss(List<SliceStep> steps)
    {
        if (steps.Find(step => step.Suspicion is Suspicion.UndoneByOldMessage or Suspicion.LostInRestart) is not { } loss)
            return [];
        // Each restart loses something, such as a role, that the messages of a stall then depend on.
        bool isUsual = scene.IsStall && loss.Suspicion == Suspicion.LostInRestart;
        return [_rows.Of(loss) with { Relevance = isUsual ? Relevance.Background : Relevance.Supporting }];
    }

    // Describes the failing turn. The values that the shown steps set come first, so that the reader can connect the rows.
    private Evidence TurnRow(TraceEvent failing, List<SliceStep> shown)
    {
        var turn = scene.Turns.Of(failing);
        var setByShown = shown.SelectMany(step => step.Paths).ToHashSet();
        var reads = scene.Reads.BeforeEvent(failing, turn).OrderByDescending(read => setByShown.Contains(read.Path));
        var row = _rows.WithReads(_text.Of(turn), turn, reads);
        var changes = row.Changes.Where(change => !scene.Noise.IsNoise(change.Path));
        return row with
        {
            Changes = [.. changes.OrderByDescending(change => setByShown.Contains(change.Path))],
            // The report quotes the line that has thrown.
            Source = failing.Event == EventKind.Throw ? null : row.Source,
        };
    }

    // Returns what each action has told the suite, and the turn of each action. A request of the scenario has no turn to explain.
    private List<Evidence> ActionRows(IReadOnlyList<TraceEvent> actions, Evidence firstTurnRow)
    {
        var outputs = actions.Select(OutputText.Of).OfType<Evidence>();
        var otherTurns = actions.Skip(1).Where(action => !IsRequestOfScenario(action)).Select(scene.Turns.Of).Select(_text.Of);
        return IsRequestOfScenario(actions[0]) ? [.. outputs, .. otherTurns] : [.. outputs, firstTurnRow, .. otherTurns];
    }

    private bool IsRequestOfScenario(TraceEvent action) =>
        action is { Variant: EventVariant.Declared, Source: null } && scene.Turns.Of(action) is { Input: null, StepIndexes: [] };

    // If the check has refused an arrival that neither reads nor changes anything, the sender has decided what the message says.
    private IEnumerable<Evidence> SenderRow(TraceEvent failing)
    {
        var turn = scene.Turns.Of(failing);
        bool isKnownToReadNothing = scene.Fields.Log.Reads.Count > 0 && scene.Reads.BeforeEvent(failing, turn).Count == 0;
        bool onlyShowsMessage = failing == turn.Input && isKnownToReadNothing && !scene.Turns.HasChanges(turn);
        if (!onlyShowsMessage || turn.Sending(scene.Index) is not { } sending)
            return [];
        var sender = scene.Turns.Of(sending);
        var row = _rows.WithReads(_text.Of(sender), sender, scene.Reads.BeforeEvent(sending, sender));
        return [row with { Kind = FactKind.LastSetter }];
    }

    // The best step is the first suspicious one, or else the direct setter. It gets its reads, and the others are background. If the
    // failing turn only passes a value on, the caller gives a kind for the direct setter, which then is never background.
    private IEnumerable<Evidence> StepRows(List<SliceStep> shown, FactKind? setterKind)
    {
        var directSetter = shown.Find(step => step is { Suspicion: Suspicion.None, Distance: 1 });
        var best = shown.Find(step => step.Suspicion != Suspicion.None) ?? directSetter;
        foreach (var step in shown)
        {
            var row = step == best ? _rows.WithReads(step) : _rows.Of(step);
            if (step == directSetter && setterKind is { } kind)
                yield return row with { Kind = kind };
            else
                yield return step == best ? row : row with { Relevance = Relevance.Background };
        }
    }

    // A turn that answers without changing anything only shows what an earlier turn has decided. Two cases don't count. A store that has
    // never held the key was last changed for another key. And of several calls, any may be the wrong one.
    private bool OnlyAnswersQuestion(TraceEvent answer)
    {
        var operation = scene.Operation!;
        bool isOfStore = operation.Begin.Operation?.Kind is not null;
        return !scene.Turns.HasChanges(scene.Turns.Of(answer)) && !isOfStore && new OperationActions(scene.Index).Of(operation).Count <= 1;
    }
}
