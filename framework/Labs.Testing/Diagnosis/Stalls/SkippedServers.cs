namespace Labs.Testing;

/// <summary>Detects a retry loop that avoids a server it could reach, such as a client that never tries the leader, for the report of a run
/// that made no progress.</summary>
/// <remarks>A server is <i>skipped</i> if the caller can reach it, but has sent it no request of the loop's type since the middle of the
/// loop's calls. Correct code skips servers too, so a skipped server is reported only where it could explain the stall. Links and leaders
/// are judged as of the failure.</remarks>
internal sealed class SkippedServers(StalledRun run, PhraseFormatter words)
{
    // Even a server that picks its peers at random is unlikely to miss the same peer this many times in a row.
    private const int SkippingCallsMin = 40;

    /// <summary>Returns a report row for each request type with which an operation skips a server, such as "sends Put to server 0, but
    /// never to server 1, which leads".</summary>
    public IEnumerable<Evidence> Rows(TracedCall[] calls) =>
        from ofType in calls.Where(run.OverlapsStall).GroupBy(call => call.Send.Type, (_, alike) => alike.ToArray())
        let skipped = Clause(ofType)
        where skipped is not null
        let asked = words.NameNodes(ofType[(ofType.Length / 2)..].Select(call => call.Target))
        select new Evidence($"sends {ofType[0].Send.Type} to {asked}, but {skipped}", ofType[0].Send) { At = run.End };

    /// <summary>Returns a clause such as "no longer to servers 0 and 1, which it can reach", or null if no skipped server
    /// matters.</summary>
    /// <param name="ofType">One or more calls of one node and one request type, in the order of sending.</param>
    public string? Clause(TracedCall[] ofType)
    {
        var first = ofType[0];
        string caller = first.Caller;
        // Calls between peers are examined only if the caller neither leads nor can reach a leader.
        bool isInGroupWithLeader = first.IsWithinGroup && run.LeaderOf(caller) is not null;
        if (ofType.Length < CallSelector.LoopCallsMin || isInGroupWithLeader)
            return null;

        // Consider all of the node's calls of this type, because code outside this loop may have asked the other servers.
        var sent = run.Calls.Where(call => call.Caller == caller && call.Send.Type == first.Send.Type && call.Send.Id >= first.Send.Id);
        var asked = sent.Where(call => call.Send.Id >= ofType[ofType.Length / 2].Send.Id).Select(call => call.Target).ToHashSet();
        string[] skipped =
            [.. run.NodesInGroupOf(ofType[^1].Target).Except([caller, .. asked]).Where(other => run.AreConnected(caller, other))];
        // Skipping the newest leader that the caller can reach needs no further condition.
        if (run.LeaderOf(ofType[^1].Target, caller) is { } leader && skipped.Contains(leader))
            return $"{NeverOrNoLonger([leader])} to {AsLeader(leader)}";

        // Otherwise, a server is at fault if it skips a peer for long. A client may stick with one server, and is at fault only if it can't
        // reach any of the servers that it asks.
        bool isNeglect = first.IsWithinGroup
            ? ofType.Length / 2 >= SkippingCallsMin
            : !asked.Any(target => run.AreConnected(caller, target));
        return skipped.Length > 0 && isNeglect ? $"{NeverOrNoLonger(skipped)} to {words.NameNodes(skipped)}, which it can reach" : null;

        string NeverOrNoLonger(string[] servers) => sent.Any(call => servers.Contains(call.Target)) ? "no longer" : "never";
    }

    // A leader on the minority side of a partition may have been replaced without knowing it.
    private string AsLeader(string server) =>
        $"{words.NameNode(server)}, which {(run.IsInMinority(server) ? "believes that it leads" : "leads")}";
}
