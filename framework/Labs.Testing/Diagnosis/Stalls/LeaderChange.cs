using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The end of one leadership, reconstructed from a trace so that the report of a timed-out test can say why a group lost its
/// leader.</summary>
/// <remarks>
/// <para>A leader usually steps down only in reaction to an election that began earlier. The report should point to that election. In this
/// example, an <i>epoch</i> is the protocol's term, view or ballot, and server 0 leads in epoch 1:</para>
/// <list type="number">
/// <item>Server 1 becomes a candidate in epoch 2. This is a <i>challenge</i>: a candidacy against a working leader within reach.</item>
/// <item>Server 2 becomes a candidate in epoch 3, which is a second challenge.</item>
/// <item>Server 1 becomes a follower in epoch 3.</item>
/// <item>Server 0 hears of epoch 3, and steps down.</item>
/// </list>
/// <para>The result is one change, with step 1 as its <see cref="Trigger"/> and step 2 as its <see cref="LastTrigger"/>. Changes that the
/// test's own faults explain are ignored: a leader's crash, and a candidacy while the leader is paused or cut off from the
/// candidate.</para>
/// <para>This code serves all protocols, so it must rely only on roles and epochs. <c>StallTests</c> has variants of the example.</para>
/// </remarks>
/// <param name="Trigger">The first challenge that was not abandoned or, if there was none, the leader's step-down.</param>
/// <param name="HasEnded">False if the election has begun but the leader is still in office. A check may fail that early.</param>
internal sealed record LeaderChange(TraceEvent Trigger, string Leader, bool HasEnded)
{
    /// <summary>The last challenge, or else the step-down, which tells how recent the change is even if its first challenge is
    /// old.</summary>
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

    // Replays the role changes of one group. 'leader' is the current leader, if any, and 'challenges' holds the challenges that may still
    // depose it, oldest first. For each event, the first case that applies wins:
    // 1. A server becomes leader, possibly the same one again. The old leadership is reported only if it was challenged, since otherwise
    //    there is no trigger to show.
    // 2. There is no leader, so there is no leadership to end.
    // 3. Another server challenges the leader, or does anything else: it crashes, changes its role, or begins a candidacy that a fault
    //    excuses. Anything else withdraws its earlier challenges, unless StillDeposes.
    // 4. The leader crashes. Nothing is reported.
    // 5. The leader takes another role. This is reported.
    private static IEnumerable<LeaderChange> InGroup(StalledRun run, IEnumerable<TraceEvent> events)
    {
        string? leader = null;
        List<TraceEvent> challenges = [];
        foreach (var (happened, isCandidacy) in RoleChangesAndCrashes(run, events))
        {
            var role = RoleIn(happened);
            if (role == StateRole.Leads)
            {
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
                // If nobody challenged the leader, the step-down itself is the trigger.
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
            // Otherwise, a candidate is recognized by being the first to reach a new epoch, without having received it in a message. A
            // timer is the usual cause, but a restart counts too if the node comes back with an epoch that no server has shown before.
            bool isCandidacy = role == StateRole.Stands || (epoch > newestEpoch && InputOf(run, happened)?.Peer is null);
            newestEpoch = Math.Max(newestEpoch, epoch);
            if (role is not null || isCandidacy || happened.Event == EventKind.Crash)
                yield return (happened, isCandidacy);
        }
    }

    private static LeaderChange Of(List<TraceEvent> triggers, string leader, bool hasEnded) =>
        new(triggers[0], leader, hasEnded) { LastTrigger = triggers[^1] };

    // Whether a challenge still counts after the candidate's next event. It does only if the candidate has become a follower, and two
    // epochs are above the leader's:
    // - Its epoch as a follower. In step 3 of the example, server 1 has epoch 3, so it has not gone back to following server 0.
    // - Its epoch as a candidate. Had server 1 stood in epoch 1, it would have been no threat, and server 2 would be the trigger.
    // If an epoch is unknown (null), the comparison is false, and the challenge is withdrawn.
    private static bool StillDeposes(StalledRun run, TraceEvent candidacy, TraceEvent next, string leader)
    {
        long? leaderEpoch = run.Index.ConditionAt(leader, next.Id)?.EpochNumber;
        bool followsHigherEpoch = RoleIn(next) == StateRole.Follows && run.Index.ConditionAfter(next)?.EpochNumber > leaderEpoch;
        return followsHigherEpoch && run.Index.ConditionAfter(candidacy)?.EpochNumber > leaderEpoch;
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
