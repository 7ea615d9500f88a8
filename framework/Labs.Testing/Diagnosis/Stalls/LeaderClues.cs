using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Follows the end of a leadership back to the message that caused it, or that didn't come.</summary>
internal sealed class LeaderClues(StalledRun run, Wording words)
{
    private const int ChangesMin = 3;

    private static readonly TimeSpan SilenceMin = TimeSpan.FromMilliseconds(100);

    // A check has failed without a wait.
    public IEnumerable<Evidence> FromEndedLeadership()
    {
        if (LeaderChange.In(run) is not [.., var last])
            return [];
        if (run.End - last.LastTrigger.At <= TimeSpan.FromSeconds(1))
            return Describe(last);
        // A check that counts elections fails long after the last one, but so does a check that has seen something else.
        return run.Index.Operations.Count == 0 ? Describe(last).Select(StalledRun.AsCircumstance) : [];
    }

    // If no leader lasts, the calls of the last one say nothing.
    public IEnumerable<Evidence>? Elections(string[] lagging)
    {
        var group = run.GroupOf(lagging[0]);
        var changes = LeaderChange.In(run)
            .FindAll(change => change.HasEnded && change.LastTrigger.At >= run.Begin && group.Contains(change.Leader));
        if (changes.Count < ChangesMin || !run.InSecondHalf(changes[^1].LastTrigger))
            return null;
        return Describe(changes[^1], $"; a leadership has ended {words.Times(changes.Count)}");
    }

    private IEnumerable<Evidence> Describe(LeaderChange leaderChange, string remark = "")
    {
        var (change, leader, _) = leaderChange;
        string does = change.Node == leader ? "stops leading" : $"begins an election while {words.Name(leader)} leads";
        var fact = new Evidence(does + remark, change) { Source = LineOf(change), Kind = FactKind.Circumstance };
        if (LeaderChange.InputOf(run, change) is { Peer: not null } news && run.Index.CauseOf(news) is { } sent)
        {
            var message = new Evidence($"sends {Message(news)} to {words.Name(change.Node)}", sent) { Kind = FactKind.Circumstance };
            return [message, fact with { Text = $"gets that message, and {fact.Text}", Input = news }];
        }

        // What the server does next may have nothing to do with it. Only the fields that its turn has changed can give a line.
        if (change.Node == leader)
            return [fact with { Text = $"{does} by itself{remark}", Source = null, IsOfTurn = true }];
        return [fact, .. LastRequest(change, leader)];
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
            string text = $"gets its last request from {words.Name(leader)}, {Message(heard.Send)}{answer}";
            var arrival = heard.Receive!;
            yield return new Evidence(text, arrival) { Source = heard.Reply?.Source, Input = arrival, Kind = FactKind.Circumstance };
        }

        if (last.Answer is null || last.Answer.Id > change.Id)
        {
            var row = new CallTree(run.Index, words).Row([last]) with { Kind = FactKind.Circumstance };
            yield return row.And($"that is its last request to {follower} before the election");
        }

        var silence = change.At - last.Send.At;
        var waits = run.ActivityOf(last.Send).Where(one => one.Event == EventKind.Waits && run.LengthOf(one) * 2 >= silence);
        var wait = waits.FirstOrDefault(one => one.Variant == EventVariant.ForDelay ? one.At == last.End?.At : IsInSilence(one));
        // A leader that has only just sent its request is not waiting too long. A wait for the reply is told with its call.
        if (wait is { Variant: not EventVariant.ForReply } && silence >= SilenceMin)
            yield return new Evidence(words.Waits(wait), wait) { Kind = FactKind.Wait };

        bool IsInSilence(TraceEvent one) => one.Id > last.Send.Id && one.At < change.At;
    }

    // A change has no line itself, but the save or the reply that follows it is usually in the same method.
    private SourceLine? LineOf(TraceEvent change) => change.Source ?? run.EffectsAtNode(change).TakeWhile(effect => effect.At == change.At)
        .Where(effect => effect.Event != EventKind.Waits)
        .Select(effect => effect.Event == EventKind.Save ? effect.Caller ?? effect.Source : effect.Source)
        .FirstOrDefault(line => line is not null) ?? run.Index.CallOf(change)?.Send.Source;
}
