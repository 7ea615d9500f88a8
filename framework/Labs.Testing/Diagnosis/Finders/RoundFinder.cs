using Labs.Simulation;

namespace Labs.Testing;

/// <summary>If a quorum's votes have led to the failure, finds a peer that has voted wrongly, and the turn of that vote.</summary>
/// <remarks>
/// <para>A <i>round</i> is a request that a node sends to several peers at once, and a <i>vote</i> is one of the equal replies after which
/// it decides. A row is, for example, <c>gets RequestVote(Term=2, ...) from server 1; answers VoteGranted=true</c>.</para>
/// <para>The check's other citations tell which vote is suspect. One without a value is a rival decision, such as a second leader of the
/// term: then a peer has voted twice. One with a value, such as a command that the new leader lacks, points at a voter that held it.</para>
/// </remarks>
internal sealed class RoundFinder(FailureScene scene)
{
    // A field that changes more often between two requests doesn't hold a vote. It may count the ticks of a timer.
    private const int ChangesOfVoteMax = 3;

    private readonly FieldHistory _fields = scene.Fields;
    private readonly TurnText _text = new(scene);

    public IEnumerable<Evidence> Find()
    {
        if (!scene.IsFailedCheck || scene.Operation is not null || scene.OffendingEvent is not { } offending)
            return [];
        var decision = scene.Citations.FirstOrDefault(citation => citation.Value is null)?.Event ?? offending;
        var round = RoundBefore(decision);
        if (round.Count == 0)
            return [];

        var suspectVotes = scene.Citations.Where(citation => citation.Event != decision).SelectMany(other => other.Value is { } value
            ? VoteOfHolder(ElectionBefore(decision) ?? round, value)
            : DoubleVote(round, rivalDecision: other.Event));
        // Without a suspect vote, the last one is shown. A late reply can't be understood without its request.
        var lastVote = round[^1];
        var relevance = lastVote.Answer!.Variant == EventVariant.Delayed ? Relevance.Supporting : Relevance.Background;
        return suspectVotes.DefaultIfEmpty(RowOf(lastVote) with { Relevance = relevance });
    }

    // The votes that have led to an event, in the order of their arrival; none if the node's last input before it was not a reply.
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

    // A leader that lacks a value may have got its role in an earlier round. Returns that round; null if the node doesn't lead.
    private List<TracedCall>? ElectionBefore(TraceEvent decision)
    {
        var conditions = scene.Index.ConditionsOf(decision.Node).Where(condition => condition.Since.Id <= decision.Id);
        var elected = conditions.Reverse().TakeWhile(condition => condition.Role == StateRole.Leads).LastOrDefault()?.Since;
        return elected is null ? null : RoundBefore(elected);
    }

    // The vote of a peer that held the value when it voted, or else of one that had held it before.
    private IEnumerable<Evidence> VoteOfHolder(List<TracedCall> round, string value)
    {
        var trail = new ValueTrail(_fields, value);
        var vote = round.Find(call => trail.IsIn(StateOfVoter(call)))
            ?? round.Find(call => HasLostRevealedValue(trail, StateOfVoter(call)));
        // If the caller held the value, too, then the vote is not suspect.
        if (vote is null || trail.IsIn(_fields.At(vote.Caller, vote.Send)))
            return [];
        var voter = StateOfVoter(vote);
        if (trail.PlacesIn(voter) is [int place, ..])
            return [SuspectRowOf(vote).And($"still holds {_fields.NameOf(place)} = {voter.Describe(place)}")];

        return [RowOf(vote).And($"it held {trail.Name} until {DescribeTimeOf(trail.GainsAndLossesUpTo(voter)[^1])}")];
    }

    // A value that the voter has got just before a crash doesn't count, because correct code loses it, too.
    private bool HasLostRevealedValue(ValueTrail trail, NodeState voter) => trail.GainsAndLossesUpTo(voter) is [.., int lossIndex]
        && (Restart.At(scene, lossIndex) is not { } restart || trail.IsIn(restart.LastRevealed));

    // The fields show a loss only at the restart, but the node has lost the value when it crashed.
    private string DescribeTimeOf(int lossIndex)
    {
        var loss = _fields.Steps[lossIndex];
        if (Restart.At(scene, lossIndex) is { } restart)
            return restart.Crash is { } crash ? $"its crash at {Wording.When(crash)}" : "a crash";
        return Wording.When(loss.At) + (loss.Method is { } name ? $", when it ran {name}" : "");
    }

    private NodeState StateOfVoter(TracedCall vote) => _fields.At(vote.Target, vote.Reply!);

    // The first voter of the round that has also supported the rival, with the turn that made it forget the earlier of its votes.
    private IEnumerable<Evidence> DoubleVote(List<TracedCall> round, TraceEvent rivalDecision)
    {
        string candidate = round[0].Caller;
        var rivalRound = RoundBefore(rivalDecision)
            .FindAll(call => call.Caller != candidate && call.Content.Reply == round[0].Content.Reply);
        if (rivalRound.Count == 0)
            return [];
        foreach (var vote in round)
        {
            if (rivalRound.Find(other => other.Target == vote.Target) is { } forRival)
            {
                var (first, second) = forRival.Receive!.Id > vote.Receive!.Id ? (vote, forRival) : (forRival, vote);
                return [.. Forgetting(firstVote: first.Reply!, second.Receive!), SuspectRowOf(second), SuspectRowOf(first)];
            }

            // The rival has voted for itself when it sent its requests.
            if (vote.Target == rivalDecision.Node)
                return [.. Forgetting(firstVote: rivalRound[0].Send, vote.Receive!), SuspectRowOf(vote)];
        }

        // The candidate may itself have supported its rival.
        return rivalRound.Where(call => call.Target == candidate).Select(RowOf);
    }

    // Of the voter's turns between its votes, the one that has changed most of the fields which may hold a vote. That is a guess, so a
    // restart wins a tie, and is shown in any case. But a restart that has kept the vote is never taken for the reset.
    private IEnumerable<Evidence> Forgetting(TraceEvent firstVote, TraceEvent secondRequest)
    {
        var voteFields = FieldsOfVote(firstVote, secondRequest);
        var between = scene.Turns.Before(secondRequest.Node, secondRequest).TakeWhile(turn => turn.Event.Id > firstVote.Id).ToList();
        var reset = between.Where(turn => ChangesOfVote(turn).Count > 0).MaxBy(turn => (ChangesOfVote(turn).Count, IsRestart(turn)));
        if (reset is not null)
            yield return _text.Of(reset, ChangesOfVote(reset)) with { Kind = FactKind.Reset };
        if ((reset is null || !IsRestart(reset)) && between.Find(IsRestart) is { } restart)
            yield return _text.Of(restart);

        List<FieldChange> ChangesOfVote(Turn turn) => FieldChange.In(turn, _fields)
            .FindAll(change => voteFields.Contains(change.Path) && (!IsRestart(turn) || RestoresEarlierValue(change, firstVote)));

        static bool IsRestart(Turn turn) => turn.Input?.Event == EventKind.Start;
    }

    // A restart that loses a vote sets its field back to a value from before the vote. A new value, such as a random timeout, is no loss.
    private bool RestoresEarlierValue(FieldChange change, TraceEvent vote) => change.After.IsNullOrAbsent(change.Path)
        || _fields.ChangesOf(vote.Node, change.Path).Where(stepIndex => _fields.Steps[stepIndex].Event <= vote.Id)
            .Any(stepIndex => !_fields.After(stepIndex).Differences(change.Path, change.After).Any());

    // The fields that may hold a vote, such as _votedFor: the second request changes them, and they have rarely changed since the first.
    private List<int> FieldsOfVote(TraceEvent firstVote, TraceEvent secondRequest)
    {
        var changes = FieldChange.In(scene.Turns.Of(secondRequest), _fields).Where(change => change.IsBoolean || !change.IsFlag);
        return [.. changes.Select(change => change.Path).Where(path => CountChangesBetween(path) <= ChangesOfVoteMax)];

        int CountChangesBetween(int path) => _fields.ChangesOf(secondRequest.Node, path).Select(stepIndex => _fields.Steps[stepIndex].At)
            .Count(time => time > firstVote.At && time < secondRequest.At);
    }

    private Evidence SuspectRowOf(TracedCall vote) => RowOf(vote) with { Kind = FactKind.Vote };

    private Evidence RowOf(TracedCall vote)
    {
        var turn = _text.Of(scene.Turns.Of(vote.Receive!));
        string flags = RecordText.Flags(vote.Reply!.Value ?? "");
        return flags.Length == 0 ? turn : turn with { Sequel = $"; answers {flags}" };
    }
}
