using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Follows the end of a leadership back to the message that caused it, or that didn't come.</summary>
internal sealed class LeaderClues(StalledRun run, Wording words)
{
    private const int UpsetsMin = 3;

    // A check looks at the servers often, so an older change of roles is not what it has seen.
    private static readonly TimeSpan JustNow = TimeSpan.FromSeconds(1);

    // A check has failed at once, without a wait.
    public IEnumerable<StallClue> FromEndedLeadership() =>
        Upsets().ToList() is [.., var (change, leader)] && run.End - change.At <= JustNow ? Upset(change, leader) : [];

    // If no leader lasts, the calls of the last one say nothing.
    public IEnumerable<StallClue>? Elections(string[] late)
    {
        var upsets = Upsets().Where(upset => upset.Change.At >= run.Begin && run.GroupOf(late[0]).Contains(upset.Leader)).ToList();
        if (upsets.Count < UpsetsMin || !run.IsRecent(upsets[^1].Change))
            return null;
        return Upset(upsets[^1].Change, upsets[^1].Leader, $"A leadership has ended {words.Times(upsets.Count)}. ");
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

    private IEnumerable<StallClue> Upset(TraceEvent change, string leader, string before = "")
    {
        string at = $"{before}At {When(change)}, {words.Name(change.Node)}";
        string did = change.Node == leader ? "stopped leading" : $"began an election against {words.Name(leader)}, the leader";
        var news = InputOf(change) is { Peer: not null } message ? message : null;
        string why = news is not null ? $", when it got {Message(news)}" : change.Node == leader ? " by itself" : "";
        var upset = new StallClue($"{at} {did}{why}", change) { Source = LineOf(change) };
        if (news is not null && run.Index.CauseOf(news) is { } sent)
            return [upset, new($"{words.Name(sent.Node)} had sent that at {When(sent)}", sent)];
        return change.Node == leader ? [upset] : LastHeard(change, leader).Prepend(upset);
    }

    private IEnumerable<StallClue> LastHeard(TraceEvent change, string leader)
    {
        var last = run.Calls.Where(call => (call.Caller, call.Target) == (leader, change.Node) && call.Receive?.Id < change.Id)
            .MaxBy(call => call.Receive!.Id);
        if (last is null)
            yield break;
        string heard = $"Its last request from {words.Name(leader)} had arrived {Span(change.At - last.Receive!.At)} earlier: ";
        yield return new StallClue(heard + Message(last.Send), last.Send);
        if (last.Reply is { } reply)
            yield return new StallClue($"It had answered {Message(reply)}", reply);
        var silence = change.At - last.Send.At;
        var wait = run.ActivityOf(last.Send).FirstOrDefault(one => one.Event == EventKind.Waits && run.LengthOf(one) * 2 >= silence
            && (one.Variant == EventVariant.ForDelay ? one.At == last.End?.At : one.At >= last.Send.At && one.At < change.At));
        if (wait is not null)
            yield return new StallClue(words.Waited(words.Then(wait), wait), wait);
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
