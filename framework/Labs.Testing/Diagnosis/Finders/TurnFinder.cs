using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the last messages that the nodes of a stall have handled.</summary>
internal sealed class TurnFinder(FailureScene scene)
{
    private readonly TurnText _text = new(scene);

    /// <summary>Describes what a check has seen of an event: a call of the suite, or a new role. Returns null for other events.</summary>
    public static Evidence? OutputOf(TraceEvent happened)
    {
        if (happened.Variant == EventVariant.Declared)
            return new Evidence(happened.Text, happened) { Kind = FactKind.Output, IsCited = true };
        if (happened.Event == EventKind.Call)
            return new Evidence($"calls {Wording.Message(happened)}", happened) { Kind = FactKind.Output, IsCited = true };
        var role = happened.State?.FirstOrDefault(value => value.Role == StateRole.Leads);
        if (role is null)
            return null;
        return new Evidence($"becomes {role.Text}", happened) { Kind = FactKind.Output, Origin = EvidenceOrigin.Suite, IsCited = true };
    }

    // Calls that repeat without progress usually begin just after the change that has gone wrong.
    public IEnumerable<Evidence> Find()
    {
        if (!scene.IsStall || scene.Chain is not { Run.Expected: not null, Links: var links } || scene.Demand is not null)
            return [];
        // The slice tells what a server that refuses an operation has read.
        if (scene.Followed is not null && links.Any(link => link.IsPlainAnswer))
            return [];
        var reply = links.LastOrDefault(link => link.Event.Event == EventKind.Reply)?.Event;
        var call = reply is null ? null : scene.Index.CallOf(reply);
        if (call is not { IsWithinGroup: true, Receive: not null })
            return scene.Nodes.Take(1).SelectMany(node => LastRequest(node, scene.Chain.Run).Concat(LastChange(node, scene.FailureEvent)));

        List<Evidence> found = [];
        if (call.Answer is { } answer && _text.HasChanges(scene.Turns.Of(answer)))
            found.Add(_text.Of(scene.Turns.Of(answer)) with { Text = $"handles that reply of {scene.Words.Name(call.Target)}" });
        var earlier = scene.Turns.Before(call.Caller, call.Send).Where(turn => turn.Input?.Peer == call.Target)
            .Where(turn => turn.Input!.Event == EventKind.Answer && _text.HasChanges(turn));
        found.AddRange(earlier.Take(1).Select(_text.Of));
        found.AddRange(LastChange(call.Target, reply!));
        return found;
    }

    // A server that ignores its peers changes no field, so no other row shows that their requests arrive.
    private IEnumerable<Evidence> LastRequest(string node, StalledRun run)
    {
        var answered = run.Calls.Where(call => call.IsWithinGroup && call.Target == node && call.Reply is not null);
        if (answered.MaxBy(call => call.Receive?.Id) is not { Receive: { } arrival, Reply: { } reply } || !run.InSecondHalf(arrival))
            return [];
        var turn = scene.Turns.Of(arrival);
        if (_text.HasChanges(turn))
            return [];
        return [_text.Of(turn) with { Sequel = $", and answers {Wording.Message(reply)}", Relevance = Relevance.Background }];
    }

    private IEnumerable<Evidence> LastChange(string node, TraceEvent before)
    {
        var sinceStart = scene.Turns.Before(node, before).TakeWhile(turn => turn.Input?.Event != EventKind.Start);
        var last = sinceStart.FirstOrDefault(turn => turn.IsOfMessage && _text.HasChanges(turn));
        return last is null ? [] : [_text.Of(last) with { Relevance = Relevance.Background }];
    }
}
