using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Rates how suspicious one change of a field is, so that a failure report can show the likeliest causes first.</summary>
/// <remarks>
/// <para>The rule knows nothing about the protocol, and looks for signs that are common to many bugs: a value is lost in a restart, goes
/// backwards, or is changed by a late or duplicate message. Correct code also resets values, for example in a new term, so most of this
/// class rules out such cases. False alarms are costly, because a value that an old message has undone can be marked as the cause of the
/// failure (<see cref="FactKind.Undoing"/>).</para>
/// <para>A change is identified by its <i>step</i> and the <i>path</i> of the value (see <see cref="FieldHistory"/>). The step belongs to a
/// <see cref="InputTurn"/>, which is a node's handling of one input.</para>
/// </remarks>
internal sealed class SuspicionRule(FailureScene scene)
{
    private readonly FieldHistory _fields = scene.Fields;

    public Suspicion Judge(int stepIndex, int path)
    {
        var change = FieldChange.InStep(stepIndex, path, _fields);
        if (_fields.Steps[stepIndex].IsStart)
            return IsLostInRestart(change) ? Suspicion.LostInRestart : Suspicion.None;

        // Booleans, times and tasks go back and forth all the time.
        if (change.IsRoutine)
            return Suspicion.None;

        var turn = scene.Turns.OfStep(stepIndex);
        bool isUndone = change.IsRollback && !IsCleanup(stepIndex, turn) && !MayBeShifted(change);
        if (IsLateOrDuplicate(turn.Input))
            return isUndone ? Suspicion.UndoneByOldMessage : Suspicion.OldMessage;
        return isUndone ? Suspicion.Undone : Suspicion.None;
    }

    /// <summary>Whether the node changed its role at the instant of a turn, and so has reason to reinitialize fields.</summary>
    public bool HasNewRole(InputTurn turn) => ConditionBefore(turn)?.Role != ConditionAfter(turn)?.Role;

    // An existing value that a restart changes counts as lost, with two exceptions. A state machine recovers its values from the log. And a
    // value that was last set by an earlier start, such as a random id, is meant to be new each time.
    private bool IsLostInRestart(FieldChange change)
    {
        int previous = change.Before.LastChangeOf(change.Path);
        return previous >= 0 && !_fields.Steps[previous].IsStart && !_fields.MainObjectOf(change.Path).IsMachine;
    }

    // When a list loses an item, the later items move up, so _log[2].Term may seem to decrease although it is just another entry now. The
    // removal of an item is itself real, so for a removed item, only the lists further out are checked.
    private bool MayBeShifted(FieldChange change)
    {
        bool isRemovedItem = _fields.IsItem(change.Path) && !change.After.Has(change.Path);
        var items = _fields.AncestryOf(change.Path).Skip(isRemovedItem ? 1 : 0).Where(_fields.IsItem);
        return items.Select(item => _fields.Paths[item].Parent)
            .Any(list => change.After.PartsOf(list).Count < change.Before.PartsOf(list).Count);
    }

    // A new term, view or role resets fields on purpose. So does a method of the lab's interface, such as a compaction or a command.
    private bool IsCleanup(int stepIndex, InputTurn turn)
    {
        bool hasNewEpoch = ConditionBefore(turn)?.Epoch != ConditionAfter(turn)?.Epoch;
        return hasNewEpoch || HasNewRole(turn) || _fields.Steps[stepIndex].Method is not null;
    }

    private NodeCondition? ConditionBefore(InputTurn turn) =>
        scene.Index.ConditionsOf(turn.Node).LastOrDefault(one => one.Since.At < turn.At);

    private NodeCondition? ConditionAfter(InputTurn turn) =>
        scene.Index.ConditionsOf(turn.Node).LastOrDefault(one => one.Since.At <= turn.At);

    private bool IsLateOrDuplicate(TraceEvent? input)
    {
        if (input?.Event is not (EventKind.Receive or EventKind.Answer))
            return false;
        // A call's Receive is the first arrival of its request, so any later arrival is a duplicate.
        bool isDuplicate = input.Event == EventKind.Receive && scene.Index.CallOf(input)?.Receive?.Id < input.Id;
        return isDuplicate || input.Variant == EventVariant.Delayed;
    }
}
