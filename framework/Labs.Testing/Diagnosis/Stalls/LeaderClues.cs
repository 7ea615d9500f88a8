using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Follows the end of a leadership back to the message that caused it, or that didn't come.</summary>
/// <remarks>For example: "begins an election while server 0 leads", "gets its last request from server 0, Push(...)", and the leader's
/// "waits from now on for a delay of 60 s". Only such a wait can be the cause; elections also happen in healthy runs.</remarks>
internal sealed class LeaderClues(StalledRun run, Wording words)
{
    private const int RepeatedChangesMin = 3;

    private static readonly TimeSpan JustBeforeFailure = TimeSpan.FromSeconds(1);

    // A leader that has only just sent its request is not waiting too long.
    private static readonly TimeSpan SilenceMin = TimeSpan.FromMilliseconds(100);

    /// <summary>Describes the run's last change of leader, for a check that has failed without a wait.</summary>
    public IEnumerable<Evidence> LastChange()
    {
        if (LeaderChange.In(run) is not [.., var last])
            return [];
        if (run.End - last.LastTrigger.At <= JustBeforeFailure)
            return Describe(last);
        // A check that counts elections fails long after the last one, but so does a check that has seen something else.
        bool mayCountElections = run.Index.Operations.Count == 0;
        return mayCountElections ? Describe(last).Select(StalledRun.AsCircumstance) : [];
    }

    /// <summary>Describes the last change of leader in a server's group, if no leader lasts during the stall; otherwise null.</summary>
    public IEnumerable<Evidence>? RepeatedChanges(string server)
    {
        var group = run.GroupOf(server);
        var changes = LeaderChange.In(run)
            .FindAll(change => change.HasEnded && change.LastTrigger.At >= run.Begin && group.Contains(change.Leader));
        if (changes.Count < RepeatedChangesMin || !run.InSecondHalf(changes[^1].LastTrigger))
            return null;
        return Describe(changes[^1], $"; a leadership has ended {words.Times(changes.Count)}");
    }

    // A change is caused by a message, by the leader itself, or by the leader's silence.
    private IEnumerable<Evidence> Describe(LeaderChange change, string remark = "")
    {
        var trigger = change.Trigger;
        bool isStepDown = trigger.Node == change.Leader;
        string action = isStepDown ? "stops leading" : $"begins an election while {words.Name(change.Leader)} leads";
        var row = new Evidence(action + remark, trigger) { Source = LineOf(trigger), Kind = FactKind.Circumstance };
        if (LeaderChange.InputOf(run, trigger) is { Peer: not null } arrival && run.Index.CauseOf(arrival) is { } sent)
        {
            var message = new Evidence($"sends {Message(arrival)} to {words.Name(trigger.Node)}", sent) { Kind = FactKind.Circumstance };
            return [message, row with { Text = $"gets that message, and {row.Text}", Input = arrival }];
        }

        // What the leader does next may have nothing to do with it. Only the fields that its turn has changed can give a line.
        if (isStepDown)
            return [row with { Text = $"{action} by itself{remark}", Source = null, IsOfTurn = true }];
        return [row, .. SilenceBefore(trigger, change.Leader)];
    }

    // The last request that the candidate has got, the leader's last one if it had no answer yet, and the leader's wait since then.
    private List<Evidence> SilenceBefore(TraceEvent candidacy, string leader)
    {
        string candidate = words.Name(candidacy.Node);
        var sent = run.Calls.Where(call => call.Caller == leader && call.Target == candidacy.Node && call.Send.Id < candidacy.Id).ToList();
        if (sent is not [.., var last])
            return [new($"has never sent a request to {candidate}{words.AsFarAsKept}", candidacy) { Node = leader, Source = null }];

        List<Evidence> rows = [];
        if (sent.Where(call => call.Receive?.Id < candidacy.Id).MaxBy(call => call.Receive!.Id) is { } lastHeard)
            rows.Add(ArrivalRow(lastHeard));
        if (last.Answer is null || last.Answer.Id > candidacy.Id)
        {
            var row = new CallTree(run.Index, words).Row([last]) with { Kind = FactKind.Circumstance };
            rows.Add(row.And($"that is its last request to {candidate} before the election"));
        }

        if (WaitInSilence(last, candidacy) is { } wait)
            rows.Add(new Evidence(words.Waits(wait), wait) { Kind = FactKind.Wait });
        return rows;
    }

    private Evidence ArrivalRow(TracedCall call)
    {
        string answer = call.Reply is { } reply ? $", and answers {Message(reply)}" : "";
        string text = $"gets its last request from {words.Name(call.Caller)}, {Message(call.Send)}{answer}";
        return new Evidence(text, call.Receive!) { Source = call.Reply?.Source, Input = call.Receive, Kind = FactKind.Circumstance };
    }

    // The first wait of the sending code that lasts for at least half of the silence. A wait for the reply is described with its call.
    private TraceEvent? WaitInSilence(TracedCall last, TraceEvent candidacy)
    {
        var silence = candidacy.At - last.Send.At;
        var longWaits = run.ActivityOf(last.Send).Where(wait => wait.Event == EventKind.Waits && run.LengthOf(wait) * 2 >= silence);
        var first = longWaits.FirstOrDefault(FollowsCall);
        return silence >= SilenceMin && first?.Variant != EventVariant.ForReply ? first : null;

        // A delay counts only as the pause after that call.
        bool FollowsCall(TraceEvent wait) =>
            wait.Variant == EventVariant.ForDelay ? wait.At == last.End?.At : wait.Id > last.Send.Id && wait.At < candidacy.At;
    }

    // A change of role often has no line itself, but the save or the reply that follows it is usually in the same method.
    private SourceLine? LineOf(TraceEvent trigger)
    {
        var atOnce = run.EffectsAtNode(trigger).TakeWhile(effect => effect.At == trigger.At);
        var lines = atOnce.Where(effect => effect.Event != EventKind.Waits)
            .Select(effect => effect.Event == EventKind.Save ? effect.Caller ?? effect.Source : effect.Source);
        return trigger.Source ?? lines.OfType<SourceLine>().FirstOrDefault() ?? run.Index.CallOf(trigger)?.Send.Source;
    }
}
