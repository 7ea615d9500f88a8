using Labs.Simulation;
using static Labs.Testing.StalledRun;

namespace Labs.Testing;

/// <summary>Finds the step that ended a leadership, in a run that a check has failed at once, without a wait.</summary>
/// <param name="run">The run.</param>
internal sealed class RoleClues(StalledRun run)
{
    // A check looks at the servers often, so an older change of roles is not what it has seen.
    private static readonly TimeSpan Recent = TimeSpan.FromSeconds(1);

    public IEnumerable<StallClue> Find()
    {
        if (run.Expected is not null || LastUpset() is not var (change, leader) || run.End - change.At > Recent)
            return [];
        return [(change.Node == leader ? SteppedDown(change) : Challenged(change, leader)) with { Weight = ClueWeight.EndedLeadership }];
    }

    // Returns the last event in which an unchallenged leader stepped down, or a server that it can reach became a candidate.
    private (TraceEvent Change, string Leader)? LastUpset()
    {
        (TraceEvent, string)? upset = null;
        var leaders = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var happened in run.Events)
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
                && (happened.Node == leader || (role == StateRole.Stands && run.AreConnected(leader, happened.Node))))
            {
                upset = (happened, leader);
                leaders.Remove(group);
            }
        }

        return upset;
    }

    private StallClue SteppedDown(TraceEvent change)
    {
        var news = run.Index.CausesOf(change).Prepend(change).TakeWhile(cause => cause.At == change.At)
            .FirstOrDefault(cause => cause.Node == change.Node && cause.Event is EventKind.Receive or EventKind.Answer);
        string why = news is null ? "by itself" : $"when it gets {RecordText.Brief(news.Value ?? "")} from {news.Peer}";
        return new StallClue($"at {When(change)}, {change.Node} stops leading {why}", change) { Source = run.LineOf(change) };
    }

    private StallClue Challenged(TraceEvent change, string leader)
    {
        var last = run.Events.LastOrDefault(happened =>
            happened.Id < change.Id && (happened.Event, happened.Node, happened.Peer) == (EventKind.Receive, change.Node, leader));
        string heard = last is null ? "has never heard from it" : $"got its last {last.Type} {Span(change.At - last.At)} earlier";
        string text = $"at {When(change)}, {change.Node} begins an election although {leader} leads; it {heard}";
        // Usually the leader was silent, so its line says more than the candidate's.
        return new StallClue(text, change) { Source = (last is null ? null : run.Index.CauseOf(last)?.Source) ?? run.LineOf(change) };
    }
}
