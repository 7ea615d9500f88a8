using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Follows each command or value that the failure names through the fields of the nodes.</summary>
/// <remarks>A row is, for example, <c>"c3" is held by servers 0, 2 and 3 (3 of 5)</c>. If the offending event itself has used the value,
/// the question is how it got there. If another event is cited for it, the value is missing, and the question is where it went.</remarks>
internal sealed class ValueFinder(FailureScene scene)
{
    private readonly FieldHistory _fields = scene.Fields;
    private readonly TurnText _text = new(scene);

    public IEnumerable<Evidence> Find()
    {
        var citations = scene.Demand is { } demand ? [new Citation(demand, demand.Type)] : scene.Citations;
        foreach (var (cited, value) in citations.Where(citation => citation.Value is not null))
        {
            var trail = new ValueTrail(_fields, value!);
            // A value that the offending event has used is not lost. Other nodes were right to replace it.
            Evidence?[] rows = cited == scene.OffendingEvent
                ? [Holders(trail, cited), LastGain(trail, cited)]
                : [FirstLastingLoss(trail, cited), Holders(trail, cited), IgnoredMessage(trail)];
            foreach (var row in rows.OfType<Evidence>())
                yield return row;
        }
    }

    // Takes the last loss of each node that lacks the value, and returns the earliest: that node makes the others replace it, too.
    // A loss that can have influenced the failure is preferred.
    private Evidence? FirstLastingLoss(ValueTrail trail, TraceEvent cited)
    {
        var lacking = _fields.Nodes.Select(scene.StateOf).Where(state => !trail.IsIn(state));
        var lastLosses = lacking.SelectMany(state => trail.GainsAndLossesUpTo(state).TakeLast(1));
        var losses = lastLosses.Where(stepIndex => !IsCleanup(stepIndex, cited))
            .Where(stepIndex => NeededPlaces(trail, stepIndex, cited).Count > 0)
            .ToList();
        if (losses.Count == 0)
            return null;

        int lossIndex = losses.Where(CanHaveInfluence).DefaultIfEmpty(losses.Min()).Min();
        var change = FieldChange.InStep(lossIndex, NeededPlaces(trail, lossIndex, cited)[0], _fields);
        return _text.OfStep(lossIndex, [$"loses {trail.Name}: {change}"], [change.Path]) with { Kind = FactKind.Loss };
    }

    // Lists the places from which a step has removed the value. Of a restart, it leaves out those that correct code may lose, too.
    private List<int> NeededPlaces(ValueTrail trail, int lossIndex, TraceEvent cited)
    {
        var places = trail.PlacesIn(_fields.Before(lossIndex));
        if (Restart.At(scene, lossIndex) is not { } restart)
            return places;
        var revealed = trail.PlacesIn(restart.LastRevealed).Select(_fields.ShapeOf).ToHashSet();
        string node = _fields.Steps[lossIndex].Node;
        return places.FindAll(place => revealed.Contains(_fields.ShapeOf(place)) && !IsSpareCopy(trail, node, place, cited));
    }

    // If a majority held the value at another server's cited event, such as a decision, then only their replicated copies must last. A
    // node needn't save a value that it has learned only later, or that it keeps in a field of its own, as a proposer does.
    private bool IsSpareCopy(ValueTrail trail, string node, int place, TraceEvent cited)
    {
        if (cited.Variant == EventVariant.Declared || cited.Node == node || scene.OffendingEvent?.Node == node)
            return false;
        var group = _fields.Nodes.Where(other => TracedEvents.AreInSameGroup(other, node)).ToList();
        var shapesOfOthers = group.Where(other => other != node)
            .Select(other => trail.PlacesIn(_fields.At(other, cited)).ConvertAll(_fields.ShapeOf))
            .Where(shapes => shapes.Count > 0)
            .ToList();
        string shape = _fields.ShapeOf(place);
        bool isReplica = shapesOfOthers.Exists(shapes => shapes.Contains(shape))
            && trail.GainsAndLossesUpTo(_fields.At(node, cited)).Count > 0;
        return 2 * shapesOfOthers.Count > group.Count && !isReplica;
    }

    private bool CanHaveInfluence(int stepIndex) => scene.Past.Has(_fields.Steps[stepIndex].Node, _fields.Steps[stepIndex].At);

    // A node that has delivered a value may forget it: at any time in a declared protocol, and otherwise in a call of one of its
    // contract's methods, such as a compaction. A restart is never a cleanup.
    private bool IsCleanup(int stepIndex, TraceEvent cited)
    {
        var step = _fields.Steps[stepIndex];
        var deliveries = scene.Index.Events.Where(call => call.Event == EventKind.Call && call.Node == step.Node && call.At <= step.At);
        bool hasDelivered = deliveries.Any(call => call.Value == cited.Value && call.Type == cited.Type);
        bool isInContractMethod = scene.Turns.At(stepIndex).Input?.Event == EventKind.Enter || step.Method is not null;
        return !step.IsStart && hasDelivered && (isInContractMethod || cited.Variant == EventVariant.Declared);
    }

    // The row of the cited event, with the servers of its group that held the value at that time.
    private Evidence? Holders(ValueTrail trail, TraceEvent cited)
    {
        if (cited.Variant == EventVariant.Declared || OutputText.Of(cited) is not { } output)
            return null;
        var group = _fields.Nodes.Where(node => TracedEvents.AreInSameGroup(node, cited.Node)).ToList();
        var holders = group.FindAll(node => trail.IsIn(_fields.At(node, cited)));
        if (holders.Count == 0)
            return null;
        string held = holders.Count == group.Count
            ? $"all {group.Count} servers hold {trail.Name}"
            : $"{trail.Name} is held by {scene.Words.Names(holders)} ({holders.Count} of {group.Count})";
        return output with { Details = [held] };
    }

    // If the offending node has never held the value: the last message that has brought it there.
    private Evidence? IgnoredMessage(ValueTrail trail)
    {
        if (scene.OffendingEvent is not { } offending || trail.GainsAndLossesUpTo(scene.StateOf(offending.Node)).Count > 0)
            return null;
        var arrival = scene.Index.Events
            .Where(message => message.Node == offending.Node && message.Id <= offending.Id)
            .Where(message => message.Event is EventKind.Receive or EventKind.Answer)
            .LastOrDefault(trail.IsIn);
        return arrival is null ? null : _text.Of(scene.Turns.Of(arrival)) with { Kind = FactKind.Delivery };
    }

    // The step in which the offending node has got the value. It matters most if it has brought back a value that was gone.
    private Evidence? LastGain(ValueTrail trail, TraceEvent offending)
    {
        var state = _fields.At(offending.Node, offending);
        if (!trail.IsIn(state) || trail.GainsAndLossesUpTo(state) is not [.. var earlier, int gainIndex])
            return null;
        var after = _fields.After(gainIndex);
        var change = new FieldChange(trail.PlacesIn(after)[0], _fields.Before(gainIndex), after);
        var row = _text.OfStep(gainIndex, [change.ToString()], [change.Path]);
        // Correct code, too, gets a value back from its disk if it crashes before it has saved or revealed the value's removal.
        bool isHarmless = Restart.At(scene, gainIndex) is { } restart && trail.IsIn(restart.LastRevealed);
        return earlier.Count > 0 && !isHarmless ? row with { Kind = FactKind.Revival } : row with { Relevance = Relevance.Background };
    }
}
