using Labs.Simulation;

namespace Labs.Testing;

/// <summary>If a round of replies has led to the failure, finds the peer that knew better, and what it did with the request.</summary>
/// <remarks>That is a peer that held the cited value, or that had given the same reply to the node of another cited event.</remarks>
internal sealed class RoundFinder(FailureScene scene)
{
    // A field that changes more often between two requests doesn't hold a consent. It may count the ticks of a timer.
    private const int ResetsMax = 3;

    private readonly FieldHistory _fields = scene.Fields;
    private readonly TurnText _text = new(scene);

    public IEnumerable<Evidence> Find()
    {
        if (!scene.IsJudged || scene.Operation is not null || scene.OffendingEvent is not { } breach)
            return [];
        // An event without a value is a decision, such as an election.
        var decision = scene.Citations.FirstOrDefault(citation => citation.Value is null)?.Event ?? breach;
        var round = RoundBefore(decision);
        if (round.Count == 0)
            return [];

        var others = scene.Citations.Where(citation => citation.Event != decision).ToList();
        var found = others.SelectMany(citation => Contradiction(round, decision, citation));
        // A late reply can't be understood without its request.
        var last = round[^1];
        var relevance = last.Answer!.Variant == EventVariant.Delayed ? Relevance.Supporting : Relevance.Background;
        return found.DefaultIfEmpty(Handling(last) with { Relevance = relevance });
    }

    private IEnumerable<Evidence> Contradiction(List<TracedCall> round, TraceEvent decision, Citation other)
    {
        if (other.Value is null)
            return Twice(round, other.Event);
        // A leader that lacks a value was not given its role in this round, but in an earlier one.
        var conditions = scene.Index.ConditionsOf(decision.Node).Where(condition => condition.Since.Id <= decision.Id);
        var election = conditions.Reverse().TakeWhile(condition => condition.Role == StateRole.Leads).LastOrDefault()?.Since;
        return Holder(election is null ? round : RoundBefore(election), other.Value);
    }

    // The calls that were sent together with the last one that was answered, and that got the same reply.
    private List<TracedCall> RoundBefore(TraceEvent happened)
    {
        var input = scene.Turns.Of(happened).Input
            ?? scene.Index.Events.LastOrDefault(one => one.Id < happened.Id && one.Node == happened.Node && one.Is(EventRoles.Input));
        if (input?.Event != EventKind.Answer || scene.Index.CallOf(input)?.AsAnswered(scene.Index) is not { } last)
            return [];
        var together = scene.Index.Calls.Where(call => call.Caller == last.Caller && call.Send.At == last.Send.At);
        var answered = together.Select(call => call.AsAnswered(scene.Index)).OfType<TracedCall>();
        return [.. answered.Where(call => call.Answer!.Id <= input.Id && call.Content == last.Content).OrderBy(call => call.Answer!.Id)];
    }

    private IEnumerable<Evidence> Holder(List<TracedCall> round, string value)
    {
        var trail = new ValueTrail(_fields, value);
        var call = round.Find(call => trail.IsIn(_fields.At(call.Target, call.Reply!)))
            ?? round.Find(call => trail.MovesUpTo(_fields.At(call.Target, call.Reply!)).Count > 0);
        // If the caller held the value, too, then its peer knew no better.
        if (call is null || trail.IsIn(_fields.At(call.Caller, call.Send)))
            yield break;
        var state = _fields.At(call.Target, call.Reply!);
        var handling = Handling(call);
        if (trail.PlacesIn(state) is [int place, ..])
        {
            string held = $"still holds {_fields.NameOf(place)} = {state.Describe(place)}";
            yield return handling with { Details = [.. handling.Details, held], Kind = FactKind.Consent };
            yield break;
        }

        int loss = trail.MovesUpTo(state)[^1];
        string gone = $"it held {trail.Name} until {Wording.When(_fields.Steps[loss].At)}";
        string method = _fields.Steps[loss].Method is { } name ? $", when it ran {name}" : "";
        yield return handling with { Details = [.. handling.Details, gone + method] };
    }

    private IEnumerable<Evidence> Twice(List<TracedCall> round, TraceEvent rival)
    {
        var rivalRound = RoundBefore(rival).FindAll(call => call.Caller != round[0].Caller && call.Content.Reply == round[0].Content.Reply);
        foreach (var call in round)
        {
            var other = rivalRound.Find(other => other.Target == call.Target);
            if (other is null && (call.Target != rival.Node || rivalRound.Count == 0))
                continue;
            List<TracedCall> both = [.. new[] { call, other }.OfType<TracedCall>().OrderByDescending(one => one.Receive!.Id)];
            var since = both.Count == 2 ? both[1].Reply! : rivalRound[0].Send;
            var handlings = both.Select(one => Handling(one) with { Kind = FactKind.Consent });
            return [.. Reset(both[0].Receive!, since), .. handlings];
        }

        // The failing node may itself have supported its rival.
        return rivalRound.Where(call => call.Target == round[0].Caller).Select(Handling);
    }

    // Of the turns between two requests, the one that has changed most of the fields which the second request changes again.
    // That is a guess, so a restart wins a tie, and is shown in any case.
    private IEnumerable<Evidence> Reset(TraceEvent second, TraceEvent since)
    {
        var changed = FieldChange.In(scene.Turns.Of(second), _fields)
            .Where(change => (change.IsBoolean || !change.IsFlag) && IsSteady(change.Path)).Select(change => change.Path).ToList();
        var between = scene.Turns.Before(second.Node, second).TakeWhile(turn => turn.Event.Id > since.Id).ToList();
        var reset = between.Where(turn => IsRestart(turn) || ChangesIn(turn).Count > 0)
            .MaxBy(turn => (ChangesIn(turn).Count, IsRestart(turn)));
        if (reset is null)
            yield break;
        var row = ChangesIn(reset) is [_, ..] changes ? _text.Of(reset, changes) : _text.Of(reset);
        yield return row with { Kind = FactKind.Reset };
        if (!IsRestart(reset) && between.Find(IsRestart) is { } restart)
            yield return _text.Of(restart);

        List<FieldChange> ChangesIn(Turn turn) => FieldChange.In(turn, _fields).FindAll(change => changed.Contains(change.Path));

        bool IsSteady(int path) => _fields.ChangesOf(second.Node, path).Select(moment => _fields.Steps[moment].At)
            .Count(time => time > since.At && time < second.At) <= ResetsMax;

        static bool IsRestart(Turn turn) => turn.Input?.Event == EventKind.Start;
    }

    private Evidence Handling(TracedCall call)
    {
        var turn = _text.Of(scene.Turns.Of(call.Receive!));
        string flags = RecordText.Flags(call.Reply!.Value ?? "");
        return flags.Length == 0 ? turn : turn with { Sequel = $"; answers {flags}" };
    }
}
