using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Explains a wrong decision that a node based on a quorum, such as an election, by finding a peer that voted wrongly.</summary>
/// <remarks>
/// <para>The student's messages are unknown here, so votes are recognized by their pattern. A <i>round</i> is one request that a node sends
/// to several peers at the same instant. The <i>votes</i> are the identical replies after which the node decides.</para>
/// <para>The failed check <i>cites</i> the events that it is about, each with or without a value. That selects one of two
/// explanations:</para>
/// <para>1. Two leaders in one term. The check cites both elections, without values. <see cref="DoubleVoteRows"/> finds the peer that is in
/// both rounds. It shows that peer's two votes, and what made it forget the first, such as <c>_votedFor: 1 -> null</c> in a restart.</para>
/// <para>2. A leader lacks the committed command "c3". The check cites an earlier event with the value "c3". <see cref="HolderVoteRows"/>
/// shows a peer that voted for the leader although it <c>still holds</c> that command.</para>
/// <para>The report may mark a row of the kind <c>Vote</c> or <c>Reset</c> as the likely bug, so a harmless vote must get neither kind.
/// After a change, run <c>ElectionMarkTests</c> and <c>RestartMarkTests</c>, which have both guilty and innocent cases.</para>
/// </remarks>
internal sealed class WrongVoteFinder(FailureScene scene)
{
    // A field that changes more often than this between two votes is not taken to store the vote. It may count timer ticks, for example.
    private const int VoteFieldChangesMax = 3;

    private readonly FieldHistory _fields = scene.Fields;
    private readonly TurnRows _turnRows = new(scene);

    public IEnumerable<Evidence> Find()
    {
        // Only a wrong state is explained here. scene.Operation is set if the failure is about an operation's result instead.
        if (!scene.IsFailedCheck || scene.Operation is not null || scene.OffendingEvent is not { } offending)
            return [];
        // The decision to explain is the latest citation without a value (Citations lists the latest first), or else the rejected event.
        var decision = scene.Citations.FirstOrDefault(citation => citation.Value is null)?.Event ?? offending;
        var round = RoundBefore(decision);
        if (round.Count == 0)
            return [];

        // Each other citation is either a value that the deciding node lacks or, if it has no value, a rival's decision.
        var suspectVotes = scene.Citations.Where(citation => citation.Event != decision).SelectMany(other => other.Value is { } value
            ? HolderVoteRows(ElectionBefore(decision) ?? round, value)
            : DoubleVoteRows(round, rivalDecision: other.Event));
        // If no vote is suspect, show the last vote. It matters more if it arrived late, because the reader can't make sense of a late
        // reply without seeing which request it answers.
        var lastVote = round[^1];
        var relevance = lastVote.ReplyArrival!.Variant == EventVariant.Delayed ? Relevance.Supporting : Relevance.Background;
        return suspectVotes.DefaultIfEmpty(RowOf(lastVote) with { Relevance = relevance });
    }

    // Returns the votes that led to an event, in order of arrival. The list is empty unless the node's last input before the event was the
    // arrival of a reply (an Answer). Each vote is a whole call, with the events Send, Receive, Reply and ReplyArrival.
    private List<TracedCall> RoundBefore(TraceEvent happened)
    {
        var input = scene.Turns.OfEvent(happened).Input
            ?? scene.Index.Events.LastOrDefault(one => one.Id < happened.Id && one.Node == happened.Node && one.HasRole(EventRoles.Input));
        if (input?.Event != EventKind.Answer || scene.Index.CallOf(input)?.AsAnswered(scene.Index) is not { } last)
            return [];
        var sentTogether = scene.Index.Calls.Where(call => call.Caller == last.Caller && call.Send.At == last.Send.At);
        // AsAnswered is null for an unanswered call. Equal ContentHashes mean an equal request and an equal reply.
        var answered = sentTogether.Select(call => call.AsAnswered(scene.Index)).OfType<TracedCall>();
        return [.. answered.Where(call => call.ReplyArrival!.Id <= input.Id && call.ContentHashes == last.ContentHashes)
            .OrderBy(call => call.ReplyArrival!.Id)];
    }

    // Returns the round that elected the deciding node, because a leader that lacks a value may owe that to its election. Returns null if
    // the node is not a leader. If the leader's votes can't be recognized, the list is empty, and no vote is blamed for the value.
    private List<TracedCall>? ElectionBefore(TraceEvent decision)
    {
        // A condition is a period with one role and status, which began at the event Since. Go back to where the current leadership began.
        var conditions = scene.Index.ConditionsOf(decision.Node).Where(condition => condition.Since.Id <= decision.Id);
        var elected = conditions.Reverse().TakeWhile(condition => condition.Role == StateRole.Leads).LastOrDefault()?.Since;
        return elected is null ? null : RoundBefore(elected);
    }

    // Shows the vote of a peer that supported the candidate although it held a value that the candidate lacked. If there is no such peer,
    // shows the vote of a peer that had held the value and lost it.
    private IEnumerable<Evidence> HolderVoteRows(List<TracedCall> round, string value)
    {
        var trail = new ValueTrail(_fields, value);
        var vote = round.Find(call => trail.IsIn(StateOfVoter(call)))
            ?? round.Find(call => HasLostRevealedValue(trail, StateOfVoter(call)));
        // If the candidate held the value, too, then that value is no reason to suspect the vote.
        if (vote is null || trail.IsIn(_fields.StateAt(vote.Caller, vote.Send)))
            return [];
        var voter = StateOfVoter(vote);
        if (trail.PlacesIn(voter) is [int place, ..])
            return [SuspectRowOf(vote).WithDetail($"still holds {_fields.NameOf(place)} = {voter.Describe(place)}")];

        // The voter no longer held the value, so its vote was reasonable, and is not blamed. ValueFinder looks for the loss itself.
        return [RowOf(vote).WithDetail($"it held {trail.Name} until {DescribeLossTime(trail.GainsAndLossesUpTo(voter)[^1])}")];
    }

    // Whether the voter lost the value before it voted. The voter must lack the value, so that its last gain or loss is a loss. A loss in a
    // crash counts only if the voter held the value at its last output (LastRevealedState), because correct code also loses what it has
    // received just before a crash.
    private bool HasLostRevealedValue(ValueTrail trail, NodeState voter) => trail.GainsAndLossesUpTo(voter) is [.., int lossIndex]
        && (Restart.FindInStep(scene, lossIndex) is not { } restart || trail.IsIn(restart.LastRevealedState));

    // The recorded fields show a loss at the restart, but the node really lost the value when it crashed.
    private string DescribeLossTime(int lossIndex)
    {
        var loss = _fields.Steps[lossIndex];
        if (Restart.FindInStep(scene, lossIndex) is { } restart)
            return restart.Crash is { } crash ? $"its crash at {PhraseFormatter.FormatTime(crash)}" : "a crash";
        return PhraseFormatter.FormatTime(loss.At) + (loss.Method is { } name ? $", when it ran {name}" : "");
    }

    private NodeState StateOfVoter(TracedCall vote) => _fields.StateAt(vote.Target, vote.Reply!);

    // Shows the first voter of the round that also supported the rival, and what made it forget the earlier of its two votes.
    private IEnumerable<Evidence> DoubleVoteRows(List<TracedCall> round, TraceEvent rivalDecision)
    {
        string candidate = round[0].Caller;
        var rivalRound = RoundBefore(rivalDecision)
            .FindAll(call => call.Caller != candidate && call.ContentHashes.Reply == round[0].ContentHashes.Reply);
        if (rivalRound.Count == 0)
            return [];
        foreach (var vote in round)
        {
            if (rivalRound.Find(other => other.Target == vote.Target) is { } forRival)
            {
                var (first, second) = forRival.Receive!.Id > vote.Receive!.Id ? (vote, forRival) : (forRival, vote);
                // The second vote is the wrong one. It comes first because, among rows of one kind, the report marks the first.
                return [.. ResetRows(firstVote: first.Reply!, second.Receive!), SuspectRowOf(second), SuspectRowOf(first)];
            }

            // The rival implicitly voted for itself when it sent its own requests.
            if (vote.Target == rivalDecision.Node)
                return [.. ResetRows(firstVote: rivalRound[0].Send, vote.Receive!), SuspectRowOf(vote)];
        }

        // No voter supported both, but the candidate itself may have voted for its rival. That vote is shown without blame.
        return rivalRound.Where(call => call.Target == candidate).Select(RowOf);
    }

    // Guesses what made a peer forget its first vote. A turn is the peer's handling of one input, such as a message or its own restart.
    // 1. Guess which fields store a vote.
    // 2. Among the turns between the two votes, blame the one that changed the most of these fields (the reset). A restart counts only the
    //    fields that it cleared or set back, and wins a tie.
    // 3. The guess may be wrong, so if the reset is not a restart, also show any restart between the votes, without blame.
    private IEnumerable<Evidence> ResetRows(TraceEvent firstVote, TraceEvent secondRequest)
    {
        var voteFields = LikelyVoteFields(firstVote, secondRequest);
        var turnsBetweenVotes =
            scene.Turns.LastTurnsBefore(secondRequest.Node, secondRequest).TakeWhile(turn => turn.Event.Id > firstVote.Id).ToList();
        var reset = turnsBetweenVotes.Where(turn => VoteChanges(turn).Count > 0)
            .MaxBy(turn => (VoteChanges(turn).Count, IsRestart(turn)));
        if (reset is not null)
            yield return _turnRows.RowOf(reset, VoteChanges(reset)) with { Kind = FactKind.Reset };
        if ((reset is null || !IsRestart(reset)) && turnsBetweenVotes.Find(IsRestart) is { } restart)
            yield return _turnRows.RowOf(restart);

        List<FieldChange> VoteChanges(InputTurn turn) => FieldChange.ListInTurn(turn, _fields)
            .FindAll(change => voteFields.Contains(change.Path) && (!IsRestart(turn) || RestoresEarlierValue(change, firstVote)));

        static bool IsRestart(InputTurn turn) => turn.Input?.Event == EventKind.Start;
    }

    // A restart that loses a vote clears the field, or sets it back to a value from before the vote. A brand-new value, such as a random
    // timeout, is not a loss.
    private bool RestoresEarlierValue(FieldChange change, TraceEvent vote) => change.After.IsNullOrAbsent(change.Path)
        || _fields.StepsThatChange(vote.Node, change.Path).Where(stepIndex => _fields.Steps[stepIndex].Event <= vote.Id)
            .Any(stepIndex => !_fields.StateAfter(stepIndex).Differences(change.Path, change.After).Any());

    // Guesses which fields store a vote, such as _votedFor: the second request changes them, and they have rarely changed since the first
    // vote.
    private List<int> LikelyVoteFields(TraceEvent firstVote, TraceEvent secondRequest)
    {
        // Skip times and tasks, but keep Booleans, such as _hasVoted. IsRoutine covers all three.
        var changes =
            FieldChange.ListInTurn(scene.Turns.OfEvent(secondRequest), _fields).Where(change => change.IsBoolean || !change.IsRoutine);
        return [.. changes.Select(change => change.Path).Where(path => CountChangesBetween(path) <= VoteFieldChangesMax)];

        int CountChangesBetween(int path) =>
            _fields.StepsThatChange(secondRequest.Node, path).Select(stepIndex => _fields.Steps[stepIndex].At)
            .Count(time => time > firstVote.At && time < secondRequest.At);
    }

    private Evidence SuspectRowOf(TracedCall vote) => RowOf(vote) with { Kind = FactKind.Vote };

    // Describes the turn in which the voter handled the request. Of the reply, it quotes only the flags, such as VoteGranted=true.
    private Evidence RowOf(TracedCall vote)
    {
        var turn = _turnRows.RowOf(scene.Turns.OfEvent(vote.Receive!));
        string flags = RecordText.ClassifyingParts(vote.Reply!.Value ?? "");
        return flags.Length == 0 ? turn : turn with { TextSuffix = $"; answers {flags}" };
    }
}
