using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The end of one leadership, reconstructed from a trace so that a failure report can say why a group lost its leader.</summary>
/// <remarks>
/// <para>A leader usually steps down only in reaction to something else. For example, server 1 begins an election while server 0 leads, and
/// server 0 steps down when it hears of it. So the trigger of the change is the candidacy of server 1, not the step-down.</para>
/// <para>Changes that faults explain are ignored: a leader's crash, and a candidacy while the leader is paused or cut off from the
/// candidate. So is a candidacy that is abandoned without deposing the leader.</para>
/// <para>The trace describes all protocols alike. A node's role is <c>Follows</c>, <c>Stands</c> (candidate) or <c>Leads</c>, and its
/// <i>epoch</i> is its term, view or ballot. An event's <c>State</c> lists only the values that the event changed. A node's
/// <i>condition</i> is its whole status just after a given event: role, epoch, pause and cut links.</para>
/// </remarks>
/// <param name="Trigger">The first candidacy against the leader or, if there was none, the leader's step-down.</param>
/// <param name="HasEnded">False if the election has begun but the leader is still in office. A check may fail that early.</param>
internal sealed record LeaderChange(TraceEvent Trigger, string Leader, bool HasEnded)
{
    /// <summary>The last candidacy against the leader, or else the step-down. It differs from <see cref="Trigger"/> if more elections begin
    /// before the leader hears of the first.</summary>
    public TraceEvent LastTrigger { get; private init; } = Trigger;

    /// <summary>Lists the changes in all groups whose servers call each other, oldest first.</summary>
    public static List<LeaderChange> FindAll(StalledRun run) =>
    [
        .. run.Events.Where(happened => run.Index.HasPeers(happened.Node))
            .GroupBy(happened => TracedEvents.GroupOf(happened.Node))
            .SelectMany(group => InGroup(run, group))
            .OrderBy(change => change.Trigger.Id),
    ];

    /// <summary>Returns the incoming request, reply or node start that caused a change of role at the same instant. Returns null if there
    /// is none, as when a timer or the scenario caused it.</summary>
    /// <remarks>The result's <c>Peer</c> is the sender of the message, and is null for a start.</remarks>
    public static TraceEvent? InputOf(StalledRun run, TraceEvent change) => run.Index.CausesOf(change).Prepend(change)
        .TakeWhile(cause => cause.At == change.At)
        .FirstOrDefault(cause => cause.Node == change.Node && cause.Event is EventKind.Receive or EventKind.Answer or EventKind.Start);

    // Replays the role changes of one group. After each event, 'leader' is the last server to have become leader, or null if it has since
    // crashed or stepped down. While there is a leader, 'challenges' holds the candidacies since its election that may still depose it,
    // oldest first.
    private static IEnumerable<LeaderChange> InGroup(StalledRun run, IEnumerable<TraceEvent> events)
    {
        string? leader = null;
        List<TraceEvent> challenges = [];
        foreach (var (happened, isCandidacy) in RoleChangesAndCrashes(run, events))
        {
            var role = RoleIn(happened);
            if (role == StateRole.Leads)
            {
                // A successor was elected before the old leader stepped down.
                if (leader is not null && challenges.Count > 0)
                    yield return Of(challenges, leader, hasEnded: true);
                leader = happened.Node;
                challenges.Clear();
            }
            else if (leader is null)
            {
                continue;
            }
            else if (happened.Node != leader)
            {
                // Another server either challenges the leader, or may be giving up its earlier challenges.
                if (isCandidacy && IsChallenge(run, happened, leader))
                    challenges.Add(happened);
                else
                    challenges.RemoveAll(earlier => earlier.Node == happened.Node && !StillDeposes(run, earlier, happened, leader));
            }
            else if (happened.Event == EventKind.Crash)
            {
                leader = null;
            }
            else if (role is not null)
            {
                // The leader steps down. If nobody challenged it, the step-down itself is the trigger.
                yield return Of(challenges.Count > 0 ? challenges : [happened], leader, hasEnded: true);
                leader = null;
            }
        }

        if (leader is not null && challenges.Count > 0)
            yield return Of(challenges, leader, hasEnded: false);
    }

    private static IEnumerable<(TraceEvent Event, bool IsCandidacy)> RoleChangesAndCrashes(StalledRun run, IEnumerable<TraceEvent> events)
    {
        long newestEpoch = 0;
        foreach (var happened in events.Where(happened => happened.State is not null || happened.Event == EventKind.Crash))
        {
            var role = RoleIn(happened);
            long epoch = run.Index.ConditionAfter(happened)?.EpochNumber ?? 0;
            // In Raft, the role "candidate" (Stands) is visible only if the student has written the optional probe that exposes it.
            // Otherwise, a candidate is recognized by being the first to reach a new epoch, without having received it in a message.
            bool isCandidacy = role == StateRole.Stands || (epoch > newestEpoch && InputOf(run, happened)?.Peer is null);
            newestEpoch = Math.Max(newestEpoch, epoch);
            if (role is not null || isCandidacy || happened.Event == EventKind.Crash)
                yield return (happened, isCandidacy);
        }
    }

    private static LeaderChange Of(List<TraceEvent> triggers, string leader, bool hasEnded) =>
        new(triggers[0], leader, hasEnded) { LastTrigger = triggers[^1] };

    // Whether a candidacy remains a threat to the leader after the candidate's next change, which usually abandons it. The exception is a
    // candidate that becomes a follower, as when it yields to a later candidate. If its epoch is above the leader's both as candidate and
    // as follower, that epoch will still depose the leader.
    private static bool StillDeposes(StalledRun run, TraceEvent candidacy, TraceEvent change, string leader)
    {
        long? leaderEpoch = run.Index.ConditionAt(leader, change.Id)?.EpochNumber;
        bool yields = RoleIn(change) == StateRole.Follows && run.Index.ConditionAfter(change)?.EpochNumber > leaderEpoch;
        return yields && run.Index.ConditionAfter(candidacy)?.EpochNumber > leaderEpoch;
    }

    // Returns the role that a node takes on in an event, or null if the event doesn't change its role.
    private static StateRole? RoleIn(TraceEvent happened) =>
        happened.State?.FirstOrDefault(value => value.Role is StateRole.Follows or StateRole.Stands or StateRole.Leads)?.Role;

    // Whether a candidacy is an election against a leader that was working and within reach, so that no fault excuses it.
    private static bool IsChallenge(StalledRun run, TraceEvent candidacy, string leader)
    {
        bool isLeaderInReach = run.Index.ConditionAt(leader, candidacy.Id) is { IsPaused: false } condition
            && !condition.CutOffFrom.Contains(candidacy.Node);
        // A server that is given its role by a node outside its group, as a backup is, has not begun an election.
        bool isAppointed = InputOf(run, candidacy)?.Peer is { } sender && !run.NodesInGroupOf(leader).Contains(sender);
        return isLeaderInReach && !isAppointed;
    }
}
