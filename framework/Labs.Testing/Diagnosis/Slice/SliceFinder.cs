using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Shows a student where a bad value came from, by adding to a failure report the code that failed, the values that it read, and
/// the earlier code that set those values.</summary>
/// <remarks>
/// <para>A <i>turn</i> is a node's handling of one input, and a <i>step</i> is one recorded set of changes within a turn. Suppose that a
/// delayed message overwrites a newer value, and the server later uses that value. The rows say roughly:</para>
/// <code>
/// > server 1  gets Tell(Level=1) from server 0, late    (a step row; ">" marks the likely cause)
///             _level: 9 -> 1
///   server 1  runs Ask(...)                             (the row of the failing turn)
///             reads _level = 1
/// </code>
/// <para><see cref="SliceStart"/> chooses the events to start from, and <see cref="BackwardSlice"/> finds the steps on which they depend.
/// This class keeps a few of those steps, and makes the rows. It prefers <i>suspicious</i> steps, which lost a value in a restart, set a
/// value back, or handled a late or duplicate message.</para>
/// <para>The risky edit is a change of a row's <see cref="FactKind"/>, because <see cref="Ranking"/> decides from it which row gets the
/// mark:</para>
/// <list type="bullet">
/// <item><c>FailingTurn</c> can be marked after a wrong state, an exception or an exceeded limit, but not after a wrong result or too much
/// traffic.</item>
/// <item><c>LastSetter</c> outranks the failing turn after a wrong state, and so moves the mark to the earlier code.</item>
/// <item><c>AnswerSetter</c> outranks the line that returned a wrong result, but is too unreliable to be marked itself.</item>
/// <item><c>Undoing</c>, which <see cref="SliceRows"/> gives to the late message above, outranks all three, except after an
/// exception.</item>
/// </list>
/// <para>Check a change with <c>SliceTests</c>. If a run fails to record some kind of read, add it to <see cref="AccessFinder"/> and to
/// <c>FieldUseTests</c>.</para>
/// </remarks>
internal sealed class SliceFinder(FailureScene scene)
{
    private const int SuspiciousStepsMax = 2;
    private const int UnsuspiciousStepsMax = 2;

    // A step's distance counts the reads and messages between it and the failure. Beyond this limit, nearly every step of the run is
    // connected with the failure, including some irrelevant restart. Only the strongest suspicion is exempt from the limit.
    private const int DistanceMax = 2;

    private readonly TurnRows _turnRows = new(scene);
    private readonly SliceRows _sliceRows = new(scene);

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
            // SliceGoal.Losses
            _ => ForLoss(steps),
        };
    }

    private static List<SliceStep> ChooseShown(List<SliceStep> steps)
    {
        var near = steps.FindAll(step => step.Distance <= DistanceMax || step.Suspicion == Suspicion.UndoneByOldMessage);
        return
        [
            .. near.Where(step => step.Suspicion != Suspicion.None).Take(SuspiciousStepsMax),
            .. near.Where(step => step.Suspicion == Suspicion.None).Take(UnsuspiciousStepsMax),
        ];
    }

    // For something that a node did wrong, such as committing too early or throwing an exception.
    private List<Evidence> ForWrongAction(IReadOnlyList<TraceEvent> actions, List<SliceStep> shown)
    {
        var failing = actions[0];
        var turnRow = DescribeFailingTurn(failing, shown) with { Kind = FactKind.FailingTurn };
        // A turn without an input, such as a polling loop's, only acts on what an earlier turn decided. The setter is then the likelier
        // cause.
        bool onlyPolls = scene.Turns.OfEvent(failing).Input is null;
        return [.. ActionRows(actions, turnRow), .. SenderRow(failing), .. StepRows(shown, onlyPolls ? FactKind.LastSetter : null)];
    }

    // For an action that is only a guess at what went wrong. Neither its turn nor its setter is given a kind, so that the guess isn't
    // marked as the cause.
    private List<Evidence> ForGuessedAction(IReadOnlyList<TraceEvent> actions, List<SliceStep> shown) =>
        [.. ActionRows(actions, DescribeFailingTurn(actions[0], shown)), .. StepRows(shown, setterKind: null)];

    // For a wrong result that isn't stored under a key, such as a view service's answer about who is primary.
    private List<Evidence> ForWrongAnswer(TraceEvent answer, List<SliceStep> shown)
    {
        var turnRow = DescribeFailingTurn(answer, shown) with { Kind = FactKind.FailingTurn };
        var stepRows = StepRows(shown, IsPlainQuery(answer) ? FactKind.AnswerSetter : null);
        // ResultOriginFinder shows the answer itself, so its turn is worth a row only if it adds reads or changes.
        return turnRow.DetailLines.Count > 0 ? [turnRow, .. stepRows] : [.. stepRows];
    }

    // For a timeout (a stall) or a lost key. These are usually about something that didn't happen, which leaves no read to follow. So the
    // only thing to show is a value that a restart or an old message has destroyed.
    private List<Evidence> ForLoss(List<SliceStep> steps)
    {
        if (steps.Find(step => step.Suspicion is Suspicion.UndoneByOldMessage or Suspicion.LostInRestart) is not { } loss)
            return [];
        // Every restart loses something, such as a role, that later messages depend on. So in a timeout, such a loss is weak evidence.
        bool isRoutine = scene.IsStall && loss.Suspicion == Suspicion.LostInRestart;
        return [_sliceRows.RowOf(loss) with { Relevance = isRoutine ? Relevance.Background : Relevance.Supporting }];
    }

    // Describes the failing turn. The values that the shown steps set are listed first, so that the reader can connect the rows.
    private Evidence DescribeFailingTurn(TraceEvent failing, List<SliceStep> shown)
    {
        var turn = scene.Turns.OfAction(failing);
        var setByShown = shown.SelectMany(step => step.Paths).ToHashSet();
        var reads = scene.Reads.BeforeEvent(failing, turn).OrderByDescending(read => setByShown.Contains(read.Path));
        var row = _sliceRows.WithReads(_turnRows.RowOf(turn), turn, reads);
        var changes = row.Changes.Where(change => !scene.Noise.IsNoise(change.Path));
        return row with
        {
            Changes = [.. changes.OrderByDescending(change => setByShown.Contains(change.Path))],
            // The report quotes the throwing line elsewhere.
            Sources = failing.Event == EventKind.Throw ? [] : row.Sources,
        };
    }

    // Shows what the suite saw of each action, such as "becomes leader", and the turn in which each action happened.
    private List<Evidence> ActionRows(IReadOnlyList<TraceEvent> actions, Evidence firstTurnRow)
    {
        var outputs = actions.Select(ObservedActionRow.Of).OfType<Evidence>();
        var otherTurns = actions.Skip(1).Where(action => !IsRequestOfScenario(action)).Select(scene.Turns.OfAction).Select(_turnRows.RowOf);
        return IsRequestOfScenario(actions[0]) ? [.. outputs, .. otherTurns] : [.. outputs, firstTurnRow, .. otherTurns];
    }

    // Whether the action is a request that the scenario made, in a lab whose tests are generated from a declaration of its protocol
    // (Declared). No code of the student led to it, so there is no turn to explain.
    private bool IsRequestOfScenario(TraceEvent action) =>
        action is { Variant: EventVariant.Declared, Source: null } && scene.Turns.OfEvent(action) is { Input: null, StepIndexes: [] };

    // If the check rejected the arrival of a message whose handler neither read nor changed anything, only the message's content can be
    // wrong. So show the sender's turn.
    private IEnumerable<Evidence> SenderRow(TraceEvent failing)
    {
        var turn = scene.Turns.OfEvent(failing);
        // In a run that recorded no reads at all, every handler would seem to have read nothing.
        bool isKnownToReadNothing = scene.Fields.Log.Reads.Count > 0 && scene.Reads.BeforeEvent(failing, turn).Count == 0;
        bool isMessageAtFault = failing == turn.Input && isKnownToReadNothing && !scene.Turns.HasNotableChanges(turn);
        if (!isMessageAtFault || turn.FindSendEvent(scene.Index) is not { } sending)
            return [];
        var sender = scene.Turns.OfEvent(sending);
        var row = _sliceRows.WithReads(_turnRows.RowOf(sender), sender, scene.Reads.BeforeEvent(sending, sender));
        return [row with { Kind = FactKind.LastSetter }];
    }

    // Makes a row for each step. Up to two steps stand out, and the others are Background, which a long report drops:
    // - The main step is shown with its own reads. It is the most suspicious step or, if none is suspicious, the direct setter.
    // - The direct setter is an unsuspicious step that set a value which the failing turn itself read. It stands out only as the main step,
    //   or if the caller passes a setterKind to rank it as a possible cause.
    private IEnumerable<Evidence> StepRows(List<SliceStep> shown, FactKind? setterKind)
    {
        var directSetter = shown.Find(step => step is { Suspicion: Suspicion.None, Distance: 1 });
        var mainStep = shown.Find(step => step.Suspicion != Suspicion.None) ?? directSetter;
        foreach (var step in shown)
        {
            var row = step == mainStep ? _sliceRows.WithReads(step) : _sliceRows.RowOf(step);
            if (step == directSetter && setterKind is { } kind)
                yield return row with { Kind = kind };
            else
                yield return step == mainStep ? row : row with { Relevance = Relevance.Background };
        }
    }

    // Whether an answer only reports what an earlier turn decided, so that the setter is of interest. All of these must hold:
    // - The answering turn changed nothing but Booleans, times and tasks.
    // - The operation is not a get, put or append. SliceStart sends those to ForLoss if any table ever held their key. So here the key was
    //   never stored, and the table's last setter wrote some other key.
    // - The operation made at most one call. Of several calls, any may be the wrong one.
    private bool IsPlainQuery(TraceEvent answer)
    {
        // SliceStart chooses the goal Answer only if there is an operation.
        var operation = scene.Operation!;
        bool isGetPutOrAppend = operation.Begin.Operation?.Kind is not null;
        return !scene.Turns.HasNotableChanges(scene.Turns.OfEvent(answer)) && !isGetPutOrAppend
            && new ActionExtractor(scene.Index).OfOperation(operation).Count <= 1;
    }
}
