namespace Labs.Testing;

/// <summary>Names the reachable servers that a loop has skipped in the second half of its calls, if that may be the bug.</summary>
internal sealed class SkippedServers(StalledRun run, Wording words)
{
    // Even a server that picks its peers at random rarely skips the same peer for this many calls.
    private const int SkippingCallsMin = 40;

    /// <summary>Returns rows for an operation's calls, such as "sends Put to server 0, but never to server 1, which leads".</summary>
    public IEnumerable<Evidence> Rows(TracedCall[] calls) =>
        from ofType in calls.Where(run.OverlapsStall).GroupBy(call => call.Send.Type, (_, alike) => alike.ToArray())
        let skipped = Clause(ofType)
        where skipped is not null
        let asked = words.Names(ofType[(ofType.Length / 2)..].Select(call => call.Target))
        select new Evidence($"sends {ofType[0].Send.Type} to {asked}, but {skipped}", ofType[0].Send) { At = run.End };

    /// <summary>Returns a clause such as "no longer to servers 0 and 1, which it can reach"; null if no skipped server matters.</summary>
    /// <param name="ofType">The calls of one node and one type, in order.</param>
    public string? Clause(TracedCall[] ofType)
    {
        var first = ofType[0];
        string caller = first.Caller;
        bool isWithinLedGroup = first.IsWithinGroup && run.LeaderOf(caller) is not null;
        if (ofType.Length < CallChoice.RoundsMin || isWithinLedGroup)
            return null;

        // The node's other activities may have sent such requests, too.
        var sent = run.Calls.Where(call => call.Caller == caller && call.Send.Type == first.Send.Type && call.Send.Id >= first.Send.Id);
        var asked = sent.Where(call => call.Send.Id >= ofType[ofType.Length / 2].Send.Id).Select(call => call.Target).ToHashSet();
        string[] skipped = [.. run.GroupOf(ofType[^1].Target).Except([caller, .. asked]).Where(other => run.AreConnected(caller, other))];
        if (run.LeaderOf(ofType[^1].Target, caller) is { } leader && skipped.Contains(leader))
            return $"{NeverOrNoLonger([leader])} to {AsLeader(leader)}";

        // A server must not skip a peer for long. A client may stay with any server that it can reach.
        bool isNeglect = first.IsWithinGroup
            ? ofType.Length / 2 >= SkippingCallsMin
            : !asked.Any(target => run.AreConnected(caller, target));
        return skipped.Length > 0 && isNeglect ? $"{NeverOrNoLonger(skipped)} to {words.Names(skipped)}, which it can reach" : null;

        string NeverOrNoLonger(string[] servers) => sent.Any(call => servers.Contains(call.Target)) ? "no longer" : "never";
    }

    // A leader that is cut off doesn't know that it has been replaced.
    private string AsLeader(string server) =>
        $"{words.Name(server)}, which {(run.IsInMinority(server) ? "believes that it leads" : "leads")}";
}
