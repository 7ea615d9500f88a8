using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The facts of a stalled run: the time in which progress was due, its nodes at the end, and what their activities did.</summary>
/// <remarks>Here, <i>the stall</i> is the time from <see cref="Begin"/> to <see cref="End"/>. The clues measure everything against it. In a
/// stall from 2 s to 10 s, a wait of 1 s is long, and a node that has sent nothing since 6 s has fallen silent.</remarks>
internal sealed class StalledRun(RunIndex index)
{
    /// <summary>A wait is long if it lasts for at least the time that is looked at, divided by this number.</summary>
    public const int LongWaitDivisor = 8;

    public RunIndex Index { get; } = index;

    public IReadOnlyList<TraceEvent> Events => Index.Events;

    public IReadOnlyList<TracedCall> Calls => Index.Calls;

    /// <summary>The event at which the scenario began to wait; null if it is unknown.</summary>
    public TraceEvent? Expected { get; } = index.Last(EventKind.Expects);

    /// <summary>The protocol's event that has created an unmet demand; null if there is none, or if the trace has dropped it.</summary>
    public TraceEvent? Demand => Expected?.Wait is { Event: > 0 and int demand } ? Index.Find(demand) : null;

    public TraceEvent Failure { get; } = index.Last(EventKind.Failure) ?? index.Events[^1];

    /// <summary>The time from which progress was due.</summary>
    public TimeSpan Begin { get; } = index.Last(EventKind.Expects)?.At
        ?? index.Events.FirstOrDefault(call => call.Variant == EventVariant.Awaited)?.At
        ?? index.Last(EventKind.Heal)?.At
        ?? TimeSpan.Zero;

    public TimeSpan End => Failure.At;

    /// <summary>The length from which a single wait has used a large part of the stall.</summary>
    public TimeSpan LongWaitThreshold => (End - Begin) / LongWaitDivisor;

    /// <summary>Takes back the claim that the late work waits for what a clue describes. An exception keeps its kind.</summary>
    public static Evidence AsCircumstance(Evidence clue) =>
        clue.Kind == FactKind.StallingException ? clue : clue with { Kind = FactKind.Circumstance };

    public bool InSecondHalf(TraceEvent happened) => End - happened.At <= (End - Begin) / 2;

    /// <summary>Whether the live incarnation of a node has made a call that was not over before the stall.</summary>
    public bool OverlapsStall(TracedCall call) => InLiveIncarnation(call.Send) && (call.End?.At ?? End) >= Begin;

    /// <summary>Returns the last of a node's calls of one type that have no gap between them, so that their number is true from the time of
    /// the first. A gap is a call that was over before progress became due, or the election of the node.</summary>
    public TracedCall[] LastSeries(TracedCall[] calls)
    {
        var last = calls[^1];
        var given = calls.Select(call => call.Send.Id).ToHashSet();
        var routes = calls.Select(call => (call.Caller, call.Target, call.Send.Type)).ToHashSet();
        var others = Calls.Where(call => routes.Contains((call.Caller, call.Target, call.Send.Type)) && !given.Contains(call.Send.Id));
        int gap = others.LastOrDefault(call => !OverlapsStall(call) && call.Send.Id < last.Send.Id)?.Send.Id ?? 0;
        int election = last.IsWithinGroup && Leads(last.Caller) ? LeadsSince(last.Caller) : 0;
        int begin = election < last.Send.Id ? Math.Max(gap, election) : gap;
        return Array.FindAll(calls, call => call.Send.Id > begin);
    }

    /// <summary>Returns the time that a wait has lasted so far.</summary>
    public TimeSpan LengthOf(TraceEvent wait) => wait.Wait?.Lasted ?? End - wait.At;

    public TimeSpan EndOf(TraceEvent wait) => wait.At + LengthOf(wait);

    /// <summary>Returns all events that the code of an event's activity has made in that incarnation, in order.</summary>
    public IEnumerable<TraceEvent> ActivityOf(TraceEvent happened) =>
        Index.ActivityOf(happened.Activity, happened.Node).Where(other =>
            other is { Incarnation: > 0, Event: not (EventKind.Answer or EventKind.Timeout) } && other.Incarnation == happened.Incarnation);

    public IEnumerable<TraceEvent> EffectsAtNode(TraceEvent begin) => Index.EffectsOf(begin).Where(effect => effect.Node == begin.Node);

    public TracedCall[] CallsOf(IEnumerable<TraceEvent> events) =>
        [.. events.Where(happened => happened.Event == EventKind.Send).Select(Index.CallOf).OfType<TracedCall>()];

    /// <summary>Whether a node is up and not paused at the end.</summary>
    public bool IsRunning(string node) => AtEnd(node) is not ({ IsDown: true } or { IsPaused: true });

    /// <summary>Whether an event belongs to the incarnation that is running at the end.</summary>
    public bool InLiveIncarnation(TraceEvent happened) =>
        IsRunning(happened.Node) && happened.Id >= (AtEnd(happened.Node)?.Start?.Id ?? 0);

    /// <summary>Whether two nodes are running at the end, and messages get through in both directions.</summary>
    public bool AreConnected(string one, string other) => IsRunning(one) && IsRunning(other) && AtEnd(one)?.CutOff.Contains(other) != true;

    /// <summary>Whether there is a cut between two nodes at the end, but a request has got through it in one direction.</summary>
    public bool HasCrossedCut(string one, string other)
    {
        var cut = Events.LastOrDefault(happened => happened.Node == one && happened.CutOff is not null);
        if (cut?.CutOff?.Contains(other) != true)
            return false;
        var between = Calls.Where(call => (call.Caller, call.Target) == (one, other) || (call.Caller, call.Target) == (other, one));
        return between.Any(call => call.Send.Id > cut.Id && call.Receive is not null);
    }

    /// <summary>Returns the nodes of a node's group, including that node.</summary>
    public IEnumerable<string> GroupOf(string node) =>
        Index.Nodes.Where(other => TracedEvents.AreInSameGroup(other, node)).Order(Wording.ByNumber);

    /// <summary>Whether a running server believes at the end that it leads a group of several.</summary>
    public bool Leads(string node) =>
        AtEnd(node)?.Role == StateRole.Leads && IsRunning(node) && !Index.IsInClientGroup(node) && GroupOf(node).Count() > 1;

    /// <summary>Whether a node can't reach a majority of its group at the end.</summary>
    public bool IsInMinority(string node) => GroupOf(node).Count(other => AreConnected(node, other)) * 2 <= GroupOf(node).Count();

    /// <summary>Returns the newest leader of a node's group that can be reached; null if there is none.</summary>
    /// <param name="from">The node that must reach the leader; by default <paramref name="node"/>.</param>
    public string? LeaderOf(string node, string? from = null) => GroupOf(node)
        .Where(other => Leads(other) && AreConnected(from ?? node, other)).MaxBy(LeadsSince);

    /// <summary>Returns the number of the event with which a leader has got its role.</summary>
    public int LeadsSince(string leader) =>
        Index.ConditionsOf(leader).Reverse().TakeWhile(condition => condition.Role == StateRole.Leads).Last().Since.Id;

    public NodeCondition? AtEnd(string node) => Index.ConditionsOf(node) is [.., var last] ? last : null;
}
