using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Answers the questions that come up in explaining why a run made no progress: when progress was due, what counts as a long wait,
/// and which nodes were running, connected or leading at the end.</summary>
/// <remarks>
/// <para><i>The stall</i> is the period from <see cref="Begin"/> to <see cref="End"/>. Scenarios have different time limits, so "long" and
/// "recent" are measured relative to this period. In a stall from 2 s to 10 s, a wait of 1 s is long, and a node that has sent nothing
/// since 6 s has fallen silent.</para>
/// <para>Event IDs increase through the run, so comparing IDs orders even events that happen at the same virtual time. A call's <c>End</c>
/// is its reply's arrival or its timeout, and null while it is open. A <see cref="NodeCondition"/> is a node's status (down, paused, cut
/// links, role) from the event <c>Since</c> until the next change. An <i>incarnation</i> is one life of a node.</para>
/// </remarks>
internal sealed class StalledRun(RunIndex index)
{
    /// <summary>A wait is long if it lasts at least as long as the period under consideration, divided by this number.</summary>
    public const int LongWaitDivisor = 8;

    public RunIndex Index { get; } = index;

    public IReadOnlyList<TraceEvent> Events => Index.Events;

    public IReadOnlyList<TracedCall> Calls => Index.Calls;

    /// <summary>The event at which the scenario began the wait that timed out, or null if that is unknown.</summary>
    public TraceEvent? ScenarioWait { get; } = index.Last(EventKind.Expects);

    /// <summary>If a liveness property failed, the event that obliged a server to react. Null for other failures, or if the trace has
    /// dropped the event.</summary>
    /// <remarks>The scenario's wait stores that event's ID in <see cref="WaitDetail.Event"/>.</remarks>
    public TraceEvent? DemandEvent => ScenarioWait?.Wait is { Event: > 0 and int demand } ? Index.Find(demand) : null;

    public TraceEvent Failure { get; } = index.Last(EventKind.Failure) ?? index.Events[^1];

    /// <summary>The time from which progress was due.</summary>
    /// <remarks>Usually that is when the scenario began to wait. Failing that, it is the start of the scenario's first unfinished call that
    /// the failure is about (<c>Awaited</c>), then the last restoration of all links (<c>Heal</c>), and then time zero.</remarks>
    public TimeSpan Begin { get; } = index.Last(EventKind.Expects)?.At
        ?? index.Events.FirstOrDefault(call => call.Variant == EventVariant.Awaited)?.At
        ?? index.Last(EventKind.Heal)?.At
        ?? TimeSpan.Zero;

    public TimeSpan End => Failure.At;

    /// <summary>The minimum length of a wait that counts as long, because it takes up a large part of the stall.</summary>
    public TimeSpan LongWaitThreshold => (End - Begin) / LongWaitDivisor;

    /// <summary>Downgrades a clue to mere context, which a report may show but won't blame. An exception that cut work short is not
    /// downgraded.</summary>
    public static Evidence AsCircumstance(Evidence clue) =>
        clue.Kind == FactKind.StallingException ? clue : clue with { Kind = FactKind.Circumstance };

    /// <summary>Whether an event is recent. This is the test for "still going on" as opposed to "has stopped".</summary>
    public bool InSecondHalf(TraceEvent happened) => End - happened.At <= (End - Begin) / 2;

    /// <summary>Whether a call ended during the stall or is still open, and its caller is running and has not restarted since.</summary>
    public bool OverlapsStall(TracedCall call) => InLiveIncarnation(call.Send) && (call.End?.At ?? End) >= Begin;

    /// <summary>Trims a list of calls to its last unbroken series, so that a report can truthfully say how often the request has been sent
    /// since the first call of that series.</summary>
    /// <remarks>A series can begin only after the last <i>omitted</i> call: a call with the same caller, target and type that isn't in the
    /// list and doesn't overlap the stall. A leader's series of calls to its peers also begins only after its election, provided that it
    /// has made any of the calls since then.</remarks>
    /// <param name="calls">One or more calls of one node and one request type, in the order of sending.</param>
    public TracedCall[] LastSeries(TracedCall[] calls)
    {
        var last = calls[^1];
        var givenIds = calls.Select(call => call.Send.Id).ToHashSet();
        var routes = calls.Select(call => (call.Caller, call.Target, call.Send.Type)).ToHashSet();
        var omitted = Calls.Where(call => routes.Contains((call.Caller, call.Target, call.Send.Type)) && !givenIds.Contains(call.Send.Id));
        // An ID of 0 means "none".
        int omittedId = omitted.LastOrDefault(call => !OverlapsStall(call) && call.Send.Id < last.Send.Id)?.Send.Id ?? 0;
        int electionId = last.IsWithinGroup && ClaimsToLead(last.Caller) ? ElectionEventIdOf(last.Caller) : 0;
        int boundaryId = electionId < last.Send.Id ? Math.Max(omittedId, electionId) : omittedId;
        return Array.FindAll(calls, call => call.Send.Id > boundaryId);
    }

    /// <summary>Returns how long a wait lasted. A wait that never ended counts until the end of the run.</summary>
    public TimeSpan LengthOf(TraceEvent wait) => wait.Wait?.Lasted ?? End - wait.At;

    public TimeSpan EndOf(TraceEvent wait) => wait.At + LengthOf(wait);

    /// <summary>Lists in order what the code of an event's activity did, in the same incarnation of its node.</summary>
    /// <remarks>An <i>activity</i> is a logical thread, such as a request handler or a background loop. Events that happen to the code
    /// rather than being done by it are left out: the arrival of a reply (<c>Answer</c>), a timeout, and events with incarnation 0, such as
    /// the loss of a message.</remarks>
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
