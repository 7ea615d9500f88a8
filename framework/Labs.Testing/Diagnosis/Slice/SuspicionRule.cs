using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Decides what is unusual about one change of a value.</summary>
/// <remarks>That orders the rows. A value that an old message has undone can become the lead: <see cref="FactKind.Undoing"/>.</remarks>
internal sealed class SuspicionRule(FailureScene scene)
{
    private readonly FieldHistory _fields = scene.Fields;

    public Suspicion Judge(int stepIndex, int path)
    {
        var change = FieldChange.InStep(stepIndex, path, _fields);
        if (_fields.Steps[stepIndex].IsStart)
            return IsLost(change) ? Suspicion.LostInRestart : Suspicion.None;

        // A flag goes back and forth all the time.
        if (change.IsFlag)
            return Suspicion.None;

        var turn = scene.Turns.At(stepIndex);
        bool isUndone = change.GoesBack && !IsCleanup(stepIndex, turn) && !MayBeShifted(change);
        if (IsOld(turn.Input))
            return isUndone ? Suspicion.UndoneByOldMessage : Suspicion.OldMessage;
        return isUndone ? Suspicion.Undone : Suspicion.None;
    }

    /// <summary>Whether a node has got another role at the instant of a turn. It then sets the fields of that role afresh.</summary>
    public bool HasNewRole(Turn turn) => ConditionBefore(turn)?.Role != ConditionAfter(turn)?.Role;

    // A state machine catches up from the log. A value that only starts have set, such as a random id, is meant to be new.
    private bool IsLost(FieldChange change)
    {
        int previous = change.Before.LastChangeOf(change.Path);
        return previous >= 0 && !_fields.Steps[previous].IsStart && !_fields.MainObjectOf(change.Path).IsMachine;
    }

    // If a list loses an item, each later item takes the place of another one.
    private bool MayBeShifted(FieldChange change)
    {
        bool isRemovedItem = _fields.IsItem(change.Path) && !change.After.Has(change.Path);
        var items = _fields.AncestryOf(change.Path).Skip(isRemovedItem ? 1 : 0).Where(_fields.IsItem);
        return items.Select(item => _fields.Paths[item].Parent)
            .Any(list => change.After.PartsOf(list).Count < change.Before.PartsOf(list).Count);
    }

    // A new term or role resets fields on purpose, and so does a call of the lab's contract, such as a compaction or a command.
    private bool IsCleanup(int stepIndex, Turn turn)
    {
        bool hasNewEpoch = ConditionBefore(turn)?.Epoch != ConditionAfter(turn)?.Epoch;
        return hasNewEpoch || HasNewRole(turn) || _fields.Steps[stepIndex].Method is not null;
    }

    private NodeCondition? ConditionBefore(Turn turn) => scene.Index.ConditionsOf(turn.Node).LastOrDefault(one => one.Since.At < turn.At);

    private NodeCondition? ConditionAfter(Turn turn) => scene.Index.ConditionsOf(turn.Node).LastOrDefault(one => one.Since.At <= turn.At);

    private bool IsOld(TraceEvent? input)
    {
        if (input?.Event is not (EventKind.Receive or EventKind.Answer))
            return false;
        bool isDuplicate = input.Event == EventKind.Receive && scene.Index.CallOf(input)?.Receive?.Id < input.Id;
        return isDuplicate || input.Variant == EventVariant.Delayed;
    }
}
