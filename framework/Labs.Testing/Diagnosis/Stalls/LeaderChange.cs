using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The end of a leadership, by the candidacy of a server that the leader can reach, or else by a step-down.</summary>
/// <remarks>For example, server 1 begins an election while server 0 leads, and server 0 steps down when it hears of it. The trigger is the
/// candidacy of server 1. A leader's crash doesn't count, and neither does a candidacy that is given up without deposing it.</remarks>
/// <param name="Trigger">The first such candidacy, or else the step-down.</param>
/// <param name="HasEnded">Whether the leadership has ended. A check may fail as soon as the election begins.</param>
internal sealed record LeaderChange(TraceEvent Trigger, string Leader, bool HasEnded)
{
    /// <summary>The last such event. Servers may begin more elections before the leader hears of the first.</summary>
    public TraceEvent LastTrigger { get; private init; } = Trigger;

    /// <summary>Lists the changes in all groups of a run, oldest first.</summary>
    public static List<LeaderChange> In(StalledRun run) =>
    [
        .. run.Events.Where(happened => run.Index.HasPeers(happened.Node))
            .GroupBy(happened => TracedEvents.GroupOf(happened.Node))
            .SelectMany(group => InGroup(run, group))
            .OrderBy(change => change.Trigger.Id),
    ];

    /// <summary>Returns the message or the start that has changed a node's role at once; null for a timer or the scenario.</summary>
    public static TraceEvent? InputOf(StalledRun run, TraceEvent change) => run.Index.CausesOf(change).Prepend(change)
        .TakeWhile(cause => cause.At == change.At)
        .FirstOrDefault(cause => cause.Node == change.Node && cause.Event is EventKind.Receive or EventKind.Answer or EventKind.Start);

    // After each event, 'leader' is the last server to have become leader, or null if it has since crashed or stepped down. While there
    // is one, 'challenges' has the candidacies since its election that may still depose it, oldest first.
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
            // Without a probe, a candidate shows only in that it is the first to have a new term.
            bool isCandidacy = role == StateRole.Stands || (epoch > newestEpoch && InputOf(run, happened)?.Peer is null);
            newestEpoch = Math.Max(newestEpoch, epoch);
            if (role is not null || isCandidacy || happened.Event == EventKind.Crash)
                yield return (happened, isCandidacy);
        }
    }

    private static LeaderChange Of(List<TraceEvent> triggers, string leader, bool hasEnded) =>
        new(triggers[0], leader, hasEnded) { LastTrigger = triggers[^1] };

    // A candidacy is given up with the candidate's next change. But one that becomes a follower with a higher term than the leader's, as
    // when it yields to a later candidate, still deposes the leader.
    private static bool StillDeposes(StalledRun run, TraceEvent candidacy, TraceEvent change, string leader)
    {
        long? leaderEpoch = run.Index.ConditionAt(leader, change.Id)?.EpochNumber;
        bool yields = RoleIn(change) == StateRole.Follows && run.Index.ConditionAfter(change)?.EpochNumber > leaderEpoch;
        return yields && run.Index.ConditionAfter(candidacy)?.EpochNumber > leaderEpoch;
    }

    private static StateRole? RoleIn(TraceEvent happened) =>
        happened.State?.FirstOrDefault(value => value.Role is StateRole.Follows or StateRole.Stands or StateRole.Leads)?.Role;

    private static bool IsChallenge(StalledRun run, TraceEvent candidacy, string leader)
    {
        bool isLeaderInReach = run.Index.ConditionAt(leader, candidacy.Id) is { IsPaused: false } condition
            && !condition.CutOff.Contains(candidacy.Node);
        // A server that gets its role from outside its group, as a backup does, begins no election.
        bool isAppointed = InputOf(run, candidacy)?.Peer is { } sender && !run.GroupOf(leader).Contains(sender);
        return isLeaderInReach && !isAppointed;
    }
}
