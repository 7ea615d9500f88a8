using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Tells, in a failure report, who lost a value that should still exist, or how a node got a value that it should not
/// have.</summary>
/// <remarks>
/// <para>A failed check <i>cites</i> the events that it is about, often with a value. For example, server 0 applies "c3" at some log index,
/// and later server 1 applies "c4" at the same index. Suppose that the check cites both events, and rejects the second (the
/// <i>offending</i> event). This class searches the student's fields for each value:</para>
/// <para>- "c3" is missing. <see cref="FirstLastingLoss"/> shows who lost it, and <see cref="IgnoredMessage"/> whether server 1 ignored
/// it.</para>
/// <para>- "c4" was used. <see cref="LastGain"/> shows how server 1 got it.</para>
/// <para>- For both, <see cref="HoldersRow"/> adds a line such as <c>"c3" is held by servers 0, 2 and 3 (3 of 5)</c>. And
/// <see cref="LastCopy"/> shows how each server got the value that it applies.</para>
/// <para>The report may mark a row of the kind <c>Loss</c>, <c>Delivery</c> or <c>Revival</c> as the likely bug. But correct code also
/// drops values, in compactions and crashes, so much of this class excuses harmless losses. Narrowing an excuse can blame correct code.
/// After a change, run <c>RestartMarkTests</c> and the benchmark that <see cref="Ranking"/> describes.</para>
/// <para>A <c>Declared</c> event, such as <c>reports deliver(700)</c>, comes from a lab whose tests are generated from a declaration of its
/// protocol. That can be any protocol, so the rules below that assume a majority or a compaction method don't hold for it.</para>
/// </remarks>
internal sealed class ValueFinder(FailureScene scene)
{
    private readonly FieldHistory _fields = scene.Fields;
    private readonly TurnRows _turnRows = new(scene);

    public IEnumerable<Evidence> Find()
    {
        // If a server failed to react in time to a Declared event, such as a broadcast of 700, follow only that event's value (its Type).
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
            if (AreCallsInConflict() && LastCopy(trail, cited) is { } copy)
                yield return copy;
        }
    }

    // Whether the check objects to two calls of the suite that pass different values, such as two commands at one index. Either can be the
    // wrong one, so the report must show how each node got its value.
    private bool AreCallsInConflict() => scene.Citations is [{ Value: { } one }, { Value: { } other }] && one != other
        && scene.Citations.All(citation => citation.Event is { Event: EventKind.Call, Variant: EventVariant.None });

    // Shows the last step before a cited call in which its node stored the value, even if it already had a copy elsewhere. The row is never
    // a cause, because the run doesn't show which of the two values is the wrong one.
    private Evidence? LastCopy(ValueTrail trail, TraceEvent cited)
    {
        if (trail.CopiesUpTo(_fields.StateAt(cited.Node, cited)) is not [.., int stepIndex])
            return null;
        int place = trail.PlacesIn(_fields.StateAfter(stepIndex)).Except(trail.PlacesIn(_fields.StateBefore(stepIndex))).First();
        return _turnRows.RowOfStep(stepIndex, [$"{FieldChange.InStep(stepIndex, place, _fields)}"], [place]);
    }

    // Takes the last loss on each node that lacks the value at the failure, and shows the earliest of these losses, because the first node
    // to lose the value makes the others replace it, too. Losses that can have influenced the failure are preferred.
    private Evidence? FirstLastingLoss(ValueTrail trail, TraceEvent cited)
    {
        // StateOf gives a node's fields at the failure. A loss or gain is identified by the index of its step, one recorded set of changes.
        // Gains and losses alternate, so on a node that lacks the value, the last of them is a loss.
        var lacking = _fields.Nodes.Select(scene.StateOf).Where(state => !trail.IsIn(state));
        var lastLosses = lacking.SelectMany(state => trail.GainsAndLossesUpTo(state).TakeLast(1));
        var losses = lastLosses.Where(stepIndex => !IsCleanup(stepIndex, cited))
            .Where(stepIndex => PlacesWronglyLost(trail, stepIndex, cited).Count > 0)
            .ToList();
        if (losses.Count == 0)
            return null;

        // The earliest loss that can have influenced the failure or, if there is none, the earliest of all.
        int lossIndex = losses.Where(CanHaveInfluence).DefaultIfEmpty(losses.Min()).Min();
        var change = FieldChange.InStep(lossIndex, PlacesWronglyLost(trail, lossIndex, cited)[0], _fields);
        return _turnRows.RowOfStep(lossIndex, [$"loses {trail.Name}: {change}"], [change.Path]) with { Kind = FactKind.Loss };
    }

    // Lists the places, such as _log[2], from which a step removed the value. For a restart, it omits spare copies, and places that were
    // filled after the node's last output before the crash (LastRevealedState). For example:
    // - Harmless: a follower appends "c3", and crashes before it saves or replies.
    // - Harmful: it acknowledges "c3", crashes, and comes back without it.
    private List<int> PlacesWronglyLost(ValueTrail trail, int lossIndex, TraceEvent cited)
    {
        var places = trail.PlacesIn(_fields.StateBefore(lossIndex));
        if (Restart.FindInStep(scene, lossIndex) is not { } restart)
            return places;
        // A shape ignores indexes and keys, so _log[2] matches _log[3].
        var revealed = trail.PlacesIn(restart.LastRevealedState).Select(_fields.ShapeOf).ToHashSet();
        string node = _fields.Steps[lossIndex].Node;
        return places.FindAll(place => revealed.Contains(_fields.ShapeOf(place)) && !IsSpareCopy(trail, node, place, cited));
    }

    // Whether a restarting node was allowed to lose this copy of the value. At the cited event, such as a decision, a majority of the group
    // must have held the value without counting this node. Even then, the loss is harmful if the copy is a replicated one: the node had the
    // value by then, and other servers keep it in the same field. For example:
    // - Harmless: a proposer loses its own _proposal, while a majority has the value in _accepted.
    // - Harmless: a server loses a value that it learned only after the decision.
    // - Harmful: one of the servers that had accepted the value loses its _accepted.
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

    // Whether a step merely discards a value that the node has already handed to the test suite (EventKind.Call). For example:
    // - A cleanup: a server applies "c3", and drops it when the suite asks it to compact its log.
    // - A cleanup: a server reports deliver(700), a Declared event, and drops 700 at any later time.
    // - No cleanup: a server applies "c3", and drops it while handling a peer's message, or in a restart.
    private bool IsCleanup(int stepIndex, TraceEvent cited)
    {
        var step = _fields.Steps[stepIndex];
        var callsOfSuite = scene.Index.Events.Where(call => call.Event == EventKind.Call && call.Node == step.Node && call.At <= step.At);
        bool hasHandedOver = callsOfSuite.Any(call => call.Value == cited.Value && call.Type == cited.Type);
        // Either a call of such a method (Enter) made the node's code run, or the step itself began with such a method.
        bool isInInterfaceMethod = scene.Turns.OfStep(stepIndex).Input?.Event == EventKind.Enter || step.Method is not null;
        return !step.IsStart && hasHandedOver && (isInInterfaceMethod || cited.Variant == EventVariant.Declared);
    }

    // Describes the cited event, and adds which servers of its group held the value at that time. Only a call of the test suite or a
    // node's becoming leader gets this row, and a Declared event never does.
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

    // If the offending node never had the value in its fields, shows the last request (Receive) or reply (Answer) that brought it there.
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
        if (!trail.IsIn(state) || trail.GainsAndLossesUpTo(state) is not [.. var earlierGainsAndLosses, int gainIndex])
            return null;
        var after = _fields.StateAfter(gainIndex);
        var change = new FieldChange(trail.PlacesIn(after)[0], _fields.StateBefore(gainIndex), after);
        var row = _turnRows.RowOfStep(gainIndex, [change.ToString()], [change.Path]);
        // Correct code also gets a value back from its disk if it crashes before it has saved the removal or let others see it.
        bool isHarmless = Restart.FindInStep(scene, gainIndex) is { } restart && trail.IsIn(restart.LastRevealedState);
        // Gains and losses alternate, so anything before this gain means that the node had lost the value.
        return earlierGainsAndLosses.Count > 0 && !isHarmless
            ? row with { Kind = FactKind.Revival }
            : row with { Relevance = Relevance.Background };
    }
}
