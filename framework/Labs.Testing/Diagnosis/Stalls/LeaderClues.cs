using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Follows the end of a leadership back to the message that caused it, or that didn't come.</summary>
internal sealed class LeaderClues(StalledRun run, Wording words)
{
    private const int UpsetsMin = 3;

    private static readonly TimeSpan SilenceMin = TimeSpan.FromMilliseconds(100);

    // A check has failed without a wait.
    public IEnumerable<Evidence> FromEndedLeadership()
    {
        if (Upsets().ToList() is not [.., var (change, leader)])
            return [];
        // A check that counts elections fails long after the last one. Any other check has seen something else.
        bool isJustNow = run.End - change.At <= TimeSpan.FromSeconds(1);
        return isJustNow || run.Index.Operations.Count == 0 ? Upset(change, leader) : [];
    }

    // If no leader lasts, the calls of the last one say nothing.
    public IEnumerable<Evidence>? Elections(string[] late)
    {
        var upsets = Upsets().Where(upset => upset.Change.At >= run.Begin && run.GroupOf(late[0]).Contains(upset.Leader)).ToList();
        if (upsets.Count < UpsetsMin || !run.IsRecent(upsets[^1].Change))
            return null;
        return Upset(upsets[^1].Change, upsets[^1].Leader, $"; a leadership has ended {words.Times(upsets.Count)}");
    }

    // Returns the events in which an unchallenged leader stepped down, or a server that it can reach became a candidate.
    private IEnumerable<(TraceEvent Change, string Leader)> Upsets()
    {
        var leaders = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var happened in run.Events.Where(happened => run.HasPeers(happened.Node)))
        {
            string group = TracedEvents.GroupOf(happened.Node);
            string? leader = leaders.GetValueOrDefault(group);
            var role = happened.State?
                .FirstOrDefault(value => value.Role is StateRole.Follows or StateRole.Stands or StateRole.Leads)?.Role;
            if (happened.Event == EventKind.Crash && happened.Node == leader)
                leaders.Remove(group);
            else if (role == StateRole.Leads)
                leaders[group] = happened.Node;
            else if (leader is not null && role is not null
                && (happened.Node == leader || (role == StateRole.Stands && IsChallenge(happened, leader))))
            {
                leaders.Remove(group);
                yield return (happened, leader);
            }
        }
    }

    // A server that gets its role from outside its group, as a backup does, begins no election.
    private bool IsChallenge(TraceEvent change, string leader) =>
        run.AreConnected(leader, change.Node) && (InputOf(change)?.Peer is not { } sender || run.GroupOf(leader).Contains(sender));

    private IEnumerable<Evidence> Upset(TraceEvent change, string leader, string remark = "")
    {
        string does = change.Node == leader ? "stops leading" : $"begins an election while {words.Name(leader)} leads";
        if (InputOf(change) is { Peer: not null } news && run.Index.CauseOf(news) is { } sent)
        {
            var reaction = new Evidence($"gets that message, and {does}{remark}", change) { Source = LineOf(change) };
            return [new($"sends {Message(news)} to {words.Name(change.Node)}", sent), reaction];
        }

        if (change.Node == leader)
            return [new($"{does} by itself{remark}", change) { Source = LineOf(change) }];
        return [new(does + remark, change) { Source = LineOf(change) }, .. LastRequest(change, leader)];
    }

    private IEnumerable<Evidence> LastRequest(TraceEvent change, string leader)
    {
        string follower = words.Name(change.Node);
        var sent = run.Calls.Where(call => call.Caller == leader && call.Target == change.Node && call.Send.Id < change.Id).ToList();
        if (sent is not [.., var last])
        {
            string never = $"has never sent a request to {follower}{words.AsFarAsKept}";
            yield return new Evidence(never, change) { Node = leader, Source = null };
            yield break;
        }

        var heard = sent.Where(call => call.Receive?.Id < change.Id).MaxBy(call => call.Receive!.Id);
        if (heard is not null)
        {
            string answer = heard.Reply is { } reply ? $", and answers {Message(reply)}" : "";
            string text = $"last hears from {words.Name(leader)}: it gets {Message(heard.Send)}{answer}";
            yield return new Evidence(text, heard.Receive!) { Source = heard.Reply?.Source };
        }

        if (last.Receive is null || last.Receive.Id > change.Id)
        {
            bool isLost = last.Receive is null && last.Events.Any(step => step.Event == EventKind.Lost);
            string fate = isLost ? "which is lost" : "which is delayed";
            yield return new Evidence($"sends its last {last.Send.Type} to {follower} before the election, {fate}", last.Send);
        }

        var silence = change.At - last.Send.At;
        var waits = run.ActivityOf(last.Send).Where(one => one.Event == EventKind.Waits && run.LengthOf(one) * 2 >= silence);
        var wait = waits.FirstOrDefault(one => one.Variant == EventVariant.ForDelay ? one.At == last.End?.At : IsInSilence(one));
        // A leader that has only just sent its request is not waiting too long.
        if (wait is not null && silence >= SilenceMin)
            yield return new Evidence(words.Waits(wait), wait);

        bool IsInSilence(TraceEvent one) => one.Id > last.Send.Id && one.At < change.At;
    }

    // Returns the message or the start that has changed a node's state at once; null for a timer or a call of the scenario.
    private TraceEvent? InputOf(TraceEvent change) => run.Index.CausesOf(change).Prepend(change).TakeWhile(cause => cause.At == change.At)
        .FirstOrDefault(cause => cause.Node == change.Node && cause.Event is EventKind.Receive or EventKind.Answer or EventKind.Start);

    // A change has no line itself, but the save or the reply that follows it is usually in the same method.
    private SourceLine? LineOf(TraceEvent change) => change.Source ?? run.EffectsAtNode(change).TakeWhile(effect => effect.At == change.At)
        .Where(effect => effect.Event != EventKind.Waits)
        .Select(effect => effect.Event == EventKind.Save ? effect.Caller ?? effect.Source : effect.Source)
        .FirstOrDefault(line => line is not null) ?? run.Index.CallOf(change)?.Send.Source;
}
