using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Rates how suspicious one change of a field is, so that a failure report can show the likeliest causes first.</summary>
/// <remarks>
/// <para>The rule knows nothing about the protocol, and looks for signs that are common to many bugs: a value is lost in a restart, goes
/// backwards, or is changed by a late or duplicate message. Correct code also resets values, for example in a new term, so most of this
/// class rules out such cases. False alarms are costly, because a value that an old message has undone can be marked as the cause of the
/// failure (<see cref="FactKind.Undoing"/>).</para>
/// <para>The simulator records the student's fields in <i>steps</i>, each an uninterrupted stretch of a node's code. A step belongs to a
/// <i>turn</i>, which is all that a node does at one instant because of one input. A <i>path</i> is the number of a value in the tree of
/// fields, such as <c>_log[2].Term</c>. A change's <c>Before</c> and <c>After</c> are all of the node's fields around the step.</para>
/// </remarks>
internal sealed class SuspicionRule(FailureScene scene)
{
    private readonly FieldHistory _fields = scene.Fields;

    public Suspicion Judge(int stepIndex, int path)
    {
        var change = FieldChange.InStep(stepIndex, path, _fields);
        // After a restart, the changes of the start-up step are relative to the state at the crash.
        if (_fields.Steps[stepIndex].IsStart)
            return IsLostInRestart(change) ? Suspicion.LostInRestart : Suspicion.None;

        // Booleans, times and tasks go back and forth all the time.
        if (change.IsRoutine)
            return Suspicion.None;

        var turn = scene.Turns.OfStep(stepIndex);
        // IsRollback means that a number decreased, a collection shrank, or the value is now null or absent.
        bool isUndone = change.IsRollback && !IsCleanup(stepIndex, turn) && !MayBeShifted(change);
        if (IsLateOrDuplicate(turn.Input))
            return isUndone ? Suspicion.UndoneByOldMessage : Suspicion.OldMessage;
        return isUndone ? Suspicion.Undone : Suspicion.None;
    }

    /// <summary>Whether the node changed its role at the instant of a turn, and so has reason to reinitialize fields.</summary>
    public bool HasNewRole(InputTurn turn) => ConditionBefore(turn)?.Role != ConditionAfter(turn)?.Role;

    // A value that a restart changes counts as lost, except in these cases:
    // - No step had set the value before (LastChangeOf returns -1).
    // - An earlier start was the last to set it, so it is meant to be new each time, like a random ID.
    // - It is inside a replicated state machine (IsMachine), which recovers its values from the log.
    private bool IsLostInRestart(FieldChange change)
    {
        int lastChangeStep = change.Before.LastChangeOf(change.Path);
        return lastChangeStep >= 0 && !_fields.Steps[lastChangeStep].IsStart && !_fields.MainObjectOf(change.Path).IsMachine;
    }

    // Whether a list around the value has shrunk. The later items then move up, so _log[2].Term may seem to decrease although it is just
    // another entry now. The removal of an item is itself real, so for a removed item, only the lists further out are checked.
    private bool MayBeShifted(FieldChange change)
    {
        bool isRemovedItem = _fields.IsItem(change.Path) && !change.After.Has(change.Path);
        // AncestryOf lists the path itself, and then the paths that contain it.
        var items = _fields.AncestryOf(change.Path).Skip(isRemovedItem ? 1 : 0).Where(_fields.IsItem);
        return items.Select(item => _fields.Paths[item].Parent)
            .Any(list => change.After.PartsOf(list).Count < change.Before.PartsOf(list).Count);
    }

    // A new epoch (term, view or ballot) or role resets fields on purpose. So does a step that began with a method of the lab's interface
    // (Method), such as a compaction or a command.
    private bool IsCleanup(int stepIndex, InputTurn turn)
    {
        bool hasNewEpoch = ConditionBefore(turn)?.Epoch != ConditionAfter(turn)?.Epoch;
        return hasNewEpoch || HasNewRole(turn) || _fields.Steps[stepIndex].Method is not null;
    }

    // A condition is a node's role, epoch and other status from the event Since until the next change. These two methods compare by time,
    // so they see the net effect of all turns at one instant.
    private NodeCondition? ConditionBefore(InputTurn turn) =>
        scene.Index.ConditionsOf(turn.Node).LastOrDefault(one => one.Since.At < turn.At);

    private NodeCondition? ConditionAfter(InputTurn turn) =>
        scene.Index.ConditionsOf(turn.Node).LastOrDefault(one => one.Since.At <= turn.At);

    private bool IsLateOrDuplicate(TraceEvent? input)
    {
        if (input?.Event is not (EventKind.Receive or EventKind.Answer))
            return false;
        // Receive is the arrival of a request, and Answer that of a reply. A call's Receive property is the first arrival of its request,
        // so any later arrival is a duplicate. Delayed marks a message that took long, or was overtaken by one of a later call.
        bool isDuplicate = input.Event == EventKind.Receive && scene.Index.CallOf(input)?.Receive?.Id < input.Id;
        return isDuplicate || input.Variant == EventVariant.Delayed;
    }
}
