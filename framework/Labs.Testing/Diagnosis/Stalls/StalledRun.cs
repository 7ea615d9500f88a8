using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Answers basic questions about the trace of a test that timed out, such as "was this wait long?" and "could these two nodes
/// reach each other at the end?".</summary>
/// <remarks>
/// <para>The <i>stall</i> is the period in which the test expected progress and saw none. Tests have different time limits, so "long" and
/// "recent" are measured relative to the stall. If a test begins to wait at 2 s and gives up at 10 s, then a wait of 1 s or more is long,
/// and an event at 6 s or later is recent. Nodes and links are judged as they are at 10 s.</para>
/// <para>To order events, compare their IDs, because many events share one virtual time. A very long trace drops its oldest events or a
/// flood of equal messages, and the answers here cover only what is left.</para>
/// <para>The classes that build a <see cref="WaitChain"/> share these answers. A change here can therefore alter which code any report of a
/// timeout blames, though never a verdict. Check it with <c>StallTests</c>, which compares such explanations with approved texts.</para>
/// </remarks>
internal sealed class StalledRun(RunIndex index)
{
    /// <summary>A wait in a node's code is long if it lasts at least the length of the stall divided by this number.</summary>
    /// <remarks>The value is a heuristic: a larger one blames more harmless pauses, and a smaller one overlooks more real delays.
    /// <see cref="ActivitySpan.LongWaits"/> applies it to just the part of the stall that it examines.</remarks>
    public const int LongWaitDivisor = 8;

    public RunIndex Index { get; } = index;

    public IReadOnlyList<TraceEvent> Events => Index.Events;

    public IReadOnlyList<TracedCall> Calls => Index.Calls;

    /// <summary>The event at which the scenario began the wait that timed out, or null if that is unknown.</summary>
    public TraceEvent? ScenarioWait { get; } = index.Last(EventKind.Expects);

    /// <summary>The event to which a server failed to react in time, such as a broadcast that it never delivered.</summary>
    /// <remarks>Null if the failure names no such event, or if the trace has dropped it. In the pattern, <see cref="WaitDetail.Event"/> is
    /// an event's ID, and 0 means none.</remarks>
    public TraceEvent? DemandEvent => ScenarioWait?.Wait is { Event: > 0 and int demandId } ? Index.Find(demandId) : null;

    public TraceEvent Failure { get; } = index.Last(EventKind.Failure) ?? index.Events[^1];

    /// <summary>The start of the stall.</summary>
    /// <remarks>It is the first of these times that the trace has:
    /// <list type="number">
    /// <item>when the scenario began the wait that timed out;</item>
    /// <item>when the scenario called a node for a result that it needed and never got;</item>
    /// <item>when the network was last healed;</item>
    /// <item>time zero.</item>
    /// </list>
    /// </remarks>
    public TimeSpan Begin { get; } = index.Last(EventKind.Expects)?.At
        ?? index.Events.FirstOrDefault(call => call.Variant == EventVariant.Awaited)?.At
        ?? index.Last(EventKind.Heal)?.At
        ?? TimeSpan.Zero;

    public TimeSpan End => Failure.At;

    /// <summary>The minimum length of a wait that counts as long, because it takes up a large part of the stall.</summary>
    public TimeSpan LongWaitThreshold => (End - Begin) / LongWaitDivisor;

    /// <summary>Marks a row of the report as one that may be shown but not blamed, unless the row is about an exception that cut work
    /// short.</summary>
    public static Evidence AsCircumstance(Evidence clue) =>
        clue.Kind == FactKind.StallingException ? clue : clue with { Kind = FactKind.Circumstance };

    /// <summary>Whether an event is recent. This is the test for "still going on" as opposed to "has stopped".</summary>
    public bool InSecondHalf(TraceEvent happened) => End - happened.At <= (End - Begin) / 2;

    /// <summary>Whether a call was unfinished at some point in the stall, and its caller is running and has not restarted since.</summary>
    public bool OverlapsStall(TracedCall call) => InLiveIncarnation(call.Send) && (call.End?.At ?? End) >= Begin;

    /// <summary>Trims a list of calls so that a report can truthfully sum them up as "sends this request N times since time T".</summary>
    /// <remarks>
    /// <para>Suppose that a node has sent a request five times. Call 1 is still open, calls 2 and 3 ended before the stall, and calls 4 and
    /// 5 were sent during it. The list of calls that overlap the stall is 1, 4, 5, but "3 times since call 1" would be false. The result is
    /// 4, 5. Only gaps like this one are trimmed: an unlisted call that overlaps the stall is ignored, and so goes uncounted.</para>
    /// <para>For a leader's calls to its peers, the calls from before its election are trimmed too, unless that would leave none.</para>
    /// </remarks>
    /// <param name="calls">One or more calls of one node and one request type, in the order of sending.</param>
    public TracedCall[] LastSeries(TracedCall[] calls)
    {
        var last = calls[^1];
        var givenIds = calls.Select(call => call.Send.Id).ToHashSet();
        var routes = calls.Select(call => (call.Caller, call.Target, call.Send.Type)).ToHashSet();
        var unlisted = Calls.Where(call => routes.Contains((call.Caller, call.Target, call.Send.Type)) && !givenIds.Contains(call.Send.Id));
        // An ID of 0 means "none".
        int lastGapId = unlisted.LastOrDefault(call => !OverlapsStall(call) && call.Send.Id < last.Send.Id)?.Send.Id ?? 0;
        int electionId = last.IsWithinGroup && ClaimsToLead(last.Caller) ? ElectionEventIdOf(last.Caller) : 0;
        int boundaryId = electionId < last.Send.Id ? Math.Max(lastGapId, electionId) : lastGapId;
        return Array.FindAll(calls, call => call.Send.Id > boundaryId);
    }

    /// <summary>Returns how long a wait in a node's code lasted, counting until the failure if it never ended.</summary>
    public TimeSpan LengthOf(TraceEvent wait) => wait.Wait?.Lasted ?? End - wait.At;

    public TimeSpan EndOf(TraceEvent wait) => wait.At + LengthOf(wait);

    /// <summary>Lists in order everything that was done by an event's activity (its logical thread, such as a request handler).</summary>
    /// <remarks>Events from the node's earlier or later lives are left out. So is what merely happens to the code: a reply's arrival, a
    /// timeout, or the loss of a message. The trace numbers a node's lives (incarnations) from 1, and uses 0 for an event such as that
    /// loss, which is not the node's doing.</remarks>
    public IEnumerable<TraceEvent> ActivityEventsOf(TraceEvent happened) =>
        Index.ActivityEventsOf(happened.Activity, happened.Node).Where(other =>
            other is { Incarnation: > 0, Event: not (EventKind.Answer or EventKind.Timeout) } && other.Incarnation == happened.Incarnation);

    /// <summary>Lists the events on the same node that an event led to, directly or indirectly, in any activity.</summary>
    public IEnumerable<TraceEvent> EffectsAtNode(TraceEvent begin) => Index.EffectsOf(begin).Where(effect => effect.Node == begin.Node);

    public TracedCall[] CallsOf(IEnumerable<TraceEvent> events) =>
        [.. events.Where(happened => happened.Event == EventKind.Send).Select(Index.CallOf).OfType<TracedCall>()];

    /// <summary>Whether a node is up and not paused at the end.</summary>
    public bool IsRunning(string node) => FinalConditionOf(node) is not ({ IsDown: true } or { IsPaused: true });

    /// <summary>Whether an event's node is running at the end, and has not restarted since the event.</summary>
    public bool InLiveIncarnation(TraceEvent happened) =>
        IsRunning(happened.Node) && happened.Id >= (FinalConditionOf(happened.Node)?.Start?.Id ?? 0);

    /// <summary>Whether two nodes are running at the end, and messages get through in both directions.</summary>
    /// <remarks>Looking at one node is enough, because its <c>CutOffFrom</c> lists a peer if either direction is cut.</remarks>
    public bool AreConnected(string one, string other) =>
        IsRunning(one) && IsRunning(other) && FinalConditionOf(one)?.CutOffFrom.Contains(other) != true;

    /// <summary>Whether the link between two nodes is cut at the end, yet a request sent after the cut has arrived. This reveals a one-way
    /// cut, which <see cref="AreConnected"/> can't tell from a complete one.</summary>
    public bool HasOneWayCut(string one, string other)
    {
        // CutOff is set only in events that change a node's links, and lists all nodes that it is then cut off from.
        var cut = Events.LastOrDefault(happened => happened.Node == one && happened.CutOff is not null);
        if (cut?.CutOff?.Contains(other) != true)
            return false;
        var between = Calls.Where(call => (call.Caller, call.Target) == (one, other) || (call.Caller, call.Target) == (other, one));
        return between.Any(call => call.Send.Id > cut.Id && call.Receive is not null);
    }

    /// <summary>Lists the nodes of a node's group, including the node itself. For example, "raft/0" and "raft/2" are in one
    /// group.</summary>
    public IEnumerable<string> NodesInGroupOf(string node) =>
        Index.Nodes.Where(other => TracedEvents.AreInSameGroup(other, node)).Order(PhraseFormatter.AddressOrder);

    /// <summary>Whether a running server believes at the end that it leads a group of several servers.</summary>
    /// <remarks>It may be a deposed leader. Clients and workers are excluded, because their roles only color the diagram.</remarks>
    public bool ClaimsToLead(string node) =>
        FinalConditionOf(node)?.Role == StateRole.Leads && IsRunning(node) && !Index.IsInClientGroup(node)
            && NodesInGroupOf(node).Count() > 1;

    /// <summary>Whether a node can't reach a majority of its group at the end.</summary>
    public bool IsInMinority(string node) =>
        NodesInGroupOf(node).Count(other => AreConnected(node, other)) * 2 <= NodesInGroupOf(node).Count();

    /// <summary>Returns the most recently elected of the reachable leaders of a node's group, or null if there is none.</summary>
    /// <param name="from">The node that must be able to reach the leader; by default <paramref name="node"/>.</param>
    public string? LeaderOf(string node, string? from = null) => NodesInGroupOf(node)
        .Where(other => ClaimsToLead(other) && AreConnected(from ?? node, other)).MaxBy(ElectionEventIdOf);

    /// <summary>Returns the ID of the event at which a node last became leader. The node must still have that role at the end.</summary>
    public int ElectionEventIdOf(string leader) =>
        Index.ConditionsOf(leader).Reverse().TakeWhile(condition => condition.Role == StateRole.Leads).Last().Since.Id;

    /// <summary>Returns a node's condition at the end of the run, or null if the trace has no event of that node.</summary>
    public NodeCondition? FinalConditionOf(string node) => Index.ConditionsOf(node) is [.., var last] ? last : null;
}
