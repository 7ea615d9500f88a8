using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Tells, in a failure report, where a command or value that the failed check names went, or where it came from.</summary>
/// <remarks>
/// <para>A failed check <i>cites</i> the events that it is about, often with a value. If the cited event is the <i>offending</i> one, which
/// the check rejects, then that event used the value, and the question is how the node got it. If another event is cited, such as an
/// earlier commit, the value is missing, and the question is who lost or ignored it. Either way, a row tells who held it: <c>"c3" is held
/// by servers 0, 2 and 3 (3 of 5)</c>.</para>
/// <para>Rows of the kinds <c>Loss</c>, <c>Delivery</c> and <c>Revival</c> may be marked as the likely bug. Correct code also drops values,
/// in compactions and crashes, so much of this class rules out harmless losses.</para>
/// <para>A <see cref="ValueTrail"/> finds the <i>places</i> in the student's fields that hold the value, such as <c>_log[2]</c>. A
/// <c>lossIndex</c> or <c>gainIndex</c> identifies a <i>step</i>, one recorded set of changes to a node's fields. A <c>Declared</c> event,
/// such as a request or a delivery, belongs to a lab whose tests are generated from a declaration of its protocol.</para>
/// </remarks>
internal sealed class ValueFinder(FailureScene scene)
{
    private readonly FieldHistory _fields = scene.Fields;
    private readonly TurnRows _turnRows = new(scene);

    public IEnumerable<Evidence> Find()
    {
        // A demand is a protocol event to which a server failed to react in time. Its Type is the value that it is about.
        var citations = scene.DemandEvent is { } demand ? [new Citation(demand, demand.Type)] : scene.Citations;
        foreach (var (cited, value) in citations.Where(citation => citation.Value is not null))
        {
            var trail = new ValueTrail(_fields, value!);
            // Don't look for losses of a value that the offending event used: the other nodes were right to replace that value.
            Evidence?[] rows = cited == scene.OffendingEvent
                ? [HoldersRow(trail, cited), LastGain(trail, cited)]
                : [FirstLastingLoss(trail, cited), HoldersRow(trail, cited), IgnoredMessage(trail)];
            foreach (var row in rows.OfType<Evidence>())
                yield return row;
        }
    }

    // Takes the last loss on each node that lacks the value at the failure, and shows the earliest of these losses, because the first node
    // to lose the value makes the others replace it, too. Losses that can have influenced the failure are preferred.
    private Evidence? FirstLastingLoss(ValueTrail trail, TraceEvent cited)
    {
        var lacking = _fields.Nodes.Select(scene.StateOf).Where(state => !trail.IsIn(state));
        var lastLosses = lacking.SelectMany(state => trail.GainsAndLossesUpTo(state).TakeLast(1));
        var losses = lastLosses.Where(stepIndex => !IsCleanup(stepIndex, cited))
            .Where(stepIndex => PlacesWronglyLost(trail, stepIndex, cited).Count > 0)
            .ToList();
        if (losses.Count == 0)
            return null;

        int lossIndex = losses.Where(CanHaveInfluence).DefaultIfEmpty(losses.Min()).Min();
        var change = FieldChange.InStep(lossIndex, PlacesWronglyLost(trail, lossIndex, cited)[0], _fields);
        return _turnRows.RowOfStep(lossIndex, [$"loses {trail.Name}: {change}"], [change.Path]) with { Kind = FactKind.Loss };
    }

    // Lists the places from which a step removed the value. For a restart, it omits the places that correct code may lose, too: spare
    // copies, and places that were filled after the node last communicated (LastRevealedState). Places are compared by shape, which ignores
    // indexes and keys, so _log[2] matches _log[3].
    private List<int> PlacesWronglyLost(ValueTrail trail, int lossIndex, TraceEvent cited)
    {
        var places = trail.PlacesIn(_fields.StateBefore(lossIndex));
        if (Restart.FindInStep(scene, lossIndex) is not { } restart)
            return places;
        var revealed = trail.PlacesIn(restart.LastRevealedState).Select(_fields.ShapeOf).ToHashSet();
        string node = _fields.Steps[lossIndex].Node;
        return places.FindAll(place => revealed.Contains(_fields.ShapeOf(place)) && !IsSpareCopy(trail, node, place, cited));
    }

    // Whether a restarting node was allowed to lose this copy of the value. That requires both of the following:
    // - At the cited event, such as a decision, the other servers that held the value were a majority of the group.
    // - The copy is not one of the replicated ones. Either the node learned the value only after the cited event, or no other server keeps
    //   the value in this field, as when a proposer keeps its own proposal.
    // A copy is never spare for a Declared event, or on the node of the cited or the offending event.
    private bool IsSpareCopy(ValueTrail trail, string node, int place, TraceEvent cited)
    {
        if (cited.Variant == EventVariant.Declared || cited.Node == node || scene.OffendingEvent?.Node == node)
            return false;
        var group = _fields.Nodes.Where(other => TracedEvents.AreInSameGroup(other, node)).ToList();
        var shapesOfOthers = group.Where(other => other != node)
            .Select(other => trail.PlacesIn(_fields.StateAt(other, cited)).ConvertAll(_fields.ShapeOf))
            .Where(shapes => shapes.Count > 0)
            .ToList();
        string shape = _fields.ShapeOf(place);
        bool isReplicatedCopy = shapesOfOthers.Exists(shapes => shapes.Contains(shape))
            && trail.GainsAndLossesUpTo(_fields.StateAt(node, cited)).Count > 0;
        return 2 * shapesOfOthers.Count > group.Count && !isReplicatedCopy;
    }

    private bool CanHaveInfluence(int stepIndex) => scene.Past.Includes(_fields.Steps[stepIndex].Node, _fields.Steps[stepIndex].At);

    // Whether a step merely discards a value that the node has already delivered, by calling the test suite (EventKind.Call). That usually
    // counts only inside a method of the lab's interface, such as a compaction. For a Declared event, it counts at any time. A restart is
    // never a cleanup.
    private bool IsCleanup(int stepIndex, TraceEvent cited)
    {
        var step = _fields.Steps[stepIndex];
        var deliveries = scene.Index.Events.Where(call => call.Event == EventKind.Call && call.Node == step.Node && call.At <= step.At);
        bool hasDelivered = deliveries.Any(call => call.Value == cited.Value && call.Type == cited.Type);
        // Either a call of such a method (Enter) made the node's code run, or the step itself began with such a method.
        bool isInInterfaceMethod = scene.Turns.OfStep(stepIndex).Input?.Event == EventKind.Enter || step.Method is not null;
        return !step.IsStart && hasDelivered && (isInInterfaceMethod || cited.Variant == EventVariant.Declared);
    }

    // Describes the cited event, and adds which servers of its group held the value at that time. ObservedActionRow can describe a call of
    // the test suite or a node's becoming leader, and returns null for other events.
    private Evidence? HoldersRow(ValueTrail trail, TraceEvent cited)
    {
        if (cited.Variant == EventVariant.Declared || ObservedActionRow.Of(cited) is not { } output)
            return null;
        var group = _fields.Nodes.Where(node => TracedEvents.AreInSameGroup(node, cited.Node)).ToList();
        var holders = group.FindAll(node => trail.IsIn(_fields.StateAt(node, cited)));
        if (holders.Count == 0)
            return null;
        string held = holders.Count == group.Count
            ? $"all {group.Count} servers hold {trail.Name}"
            : $"{trail.Name} is held by {scene.Formatter.NameNodes(holders)} ({holders.Count} of {group.Count})";
        return output with { Details = [held] };
    }

    // If the offending node never held the value, shows the last request (Receive) or reply (Answer) that carried the value to that node.
    private Evidence? IgnoredMessage(ValueTrail trail)
    {
        if (scene.OffendingEvent is not { } offending || trail.GainsAndLossesUpTo(scene.StateOf(offending.Node)).Count > 0)
            return null;
        var arrival = scene.Index.Events
            .Where(message => message.Node == offending.Node && message.Id <= offending.Id)
            .Where(message => message.Event is EventKind.Receive or EventKind.Answer)
            .LastOrDefault(trail.IsIn);
        return arrival is null ? null : _turnRows.RowOf(scene.Turns.OfEvent(arrival)) with { Kind = FactKind.Delivery };
    }

    // Shows the step in which the offending node last got the value. That matters most if the value had been removed before (a revival).
    private Evidence? LastGain(ValueTrail trail, TraceEvent offending)
    {
        var state = _fields.StateAt(offending.Node, offending);
        if (!trail.IsIn(state) || trail.GainsAndLossesUpTo(state) is not [.. var earlier, int gainIndex])
            return null;
        var after = _fields.StateAfter(gainIndex);
        var change = new FieldChange(trail.PlacesIn(after)[0], _fields.StateBefore(gainIndex), after);
        var row = _turnRows.RowOfStep(gainIndex, [change.ToString()], [change.Path]);
        // Correct code also gets a value back from its disk if it crashes before it has saved the removal or let others see it.
        bool isHarmless = Restart.FindInStep(scene, gainIndex) is { } restart && trail.IsIn(restart.LastRevealedState);
        return earlier.Count > 0 && !isHarmless ? row with { Kind = FactKind.Revival } : row with { Relevance = Relevance.Background };
    }
}
