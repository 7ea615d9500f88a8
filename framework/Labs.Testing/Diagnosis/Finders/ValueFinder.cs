using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the last loss and the last put of each command or value that the failure names, and the nodes that held it.</summary>
internal sealed class ValueFinder(FailureScene scene)
{
    private readonly FieldHistory _fields = scene.Fields;
    private readonly TurnText _text = new(scene);

    public IEnumerable<Evidence> Find()
    {
        var citations = scene.Demand is { } demand ? [new Citation(demand, demand.Type)] : scene.Citations;
        foreach (var citation in citations.Where(citation => citation.Value is not null))
        {
            var trail = new ValueTrail(_fields, citation.Value!);
            var cited = citation.Event;
            Evidence?[] found = [LastLoss(trail, cited), Holders(trail, cited), LastPut(trail, cited), LastOffer(trail, cited)];
            foreach (var evidence in found.OfType<Evidence>())
                yield return evidence;
        }
    }

    private Evidence? LastLoss(ValueTrail trail, TraceEvent cited)
    {
        // A value that the failing turn has used is not lost. Other nodes were right to replace it.
        if (cited == scene.OffendingEvent)
            return null;
        var lacking = _fields.Nodes.Select(scene.StateOf).Where(state => !trail.IsIn(state));
        var losses = lacking.SelectMany(state => trail.MovesUpTo(state).TakeLast(1)).Where(moment => !IsCleanup(moment, cited)).ToList();
        if (losses.Count == 0)
            return null;

        // Once one node has lost a value, it makes others replace it, too.
        int loss = losses.Where(IsInPast).DefaultIfEmpty(losses.Min()).Min();
        var change = new FieldChange(trail.PlacesIn(_fields.Before(loss))[0], _fields.Before(loss), _fields.After(loss));
        string detail = $"loses {trail.Name}: {change}";
        return _text.OfStep(loss, [detail], [change.Path]) with { Kind = FactKind.Loss };
    }

    private bool IsInPast(int moment) => scene.Past.Has(_fields.Steps[moment].Node, _fields.Steps[moment].At);

    // A node may forget a value in a call of the suite, such as a compaction, or in the turn that delivers it.
    private bool IsCleanup(int moment, TraceEvent cited)
    {
        var step = _fields.Steps[moment];
        var own = scene.Index.Events.Where(call => call.Event == EventKind.Call && call.Node == step.Node && call.At <= step.At);
        bool hasDelivered = own.Any(call => call.Value == cited.Value && call.Type == cited.Type);
        bool isCalled = scene.Turns.At(moment).Input?.Event == EventKind.Enter || step.Method is not null;
        return !step.IsStart && hasDelivered && (isCalled || cited.Variant == EventVariant.Declared);
    }

    private Evidence? Holders(ValueTrail trail, TraceEvent cited)
    {
        if (cited.Variant == EventVariant.Declared || TurnFinder.OutputOf(cited) is not { } output)
            return null;
        var group = _fields.Nodes.Where(node => TracedEvents.GroupOf(node) == TracedEvents.GroupOf(cited.Node)).ToList();
        var holders = group.FindAll(node => trail.IsIn(_fields.At(node, cited)));
        if (holders.Count == 0)
            return null;
        string held = holders.Count == group.Count
            ? $"all {group.Count} servers hold {trail.Name}"
            : $"{trail.Name} is held by {scene.Words.Names(holders)} ({holders.Count} of {group.Count})";
        return output with { Details = [held] };
    }

    // The failing node has gone on without the value, although this message had brought it.
    private Evidence? LastOffer(ValueTrail trail, TraceEvent cited)
    {
        if (scene.OffendingEvent is not { } breach || breach == cited || trail.MovesUpTo(scene.StateOf(breach.Node)).Count > 0)
            return null;
        var offer = scene.Index.Events
            .Where(message => message.Node == breach.Node && message.Id <= breach.Id)
            .Where(message => message.Event is EventKind.Receive or EventKind.Answer)
            .LastOrDefault(trail.IsIn);
        return offer is null ? null : _text.Of(scene.Turns.Of(offer)) with { Kind = FactKind.Delivery };
    }

    private Evidence? LastPut(ValueTrail trail, TraceEvent cited)
    {
        var state = _fields.At(cited.Node, cited);
        if (cited != scene.OffendingEvent || !trail.IsIn(state) || trail.MovesUpTo(state) is not [.., int put])
            return null;
        var after = _fields.After(put);
        int place = trail.PlacesIn(after)[0];
        string detail = new FieldChange(place, _fields.Before(put), after).ToString();
        // It matters most if it has brought back a value that was gone.
        bool hasReturned = trail.MovesUpTo(state).Count > 1;
        var step = _text.OfStep(put, [detail], [place]);
        return hasReturned ? step with { Kind = FactKind.Revival } : step with { Relevance = Relevance.Background };
    }
}
