using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The event that ends a leadership: the candidacy of a server that the leader can reach, or else its own step-down.</summary>
/// <param name="Change">The event in which a server changes its role.</param>
/// <param name="Leader">The leader.</param>
/// <param name="HasEnded">Whether the leadership has ended. A check may fail as soon as the election begins.</param>
internal sealed record Upset(TraceEvent Change, string Leader, bool HasEnded)
{
    /// <summary>The last event of its kind. Servers may begin more elections before the leader hears of the first.</summary>
    public TraceEvent LastChange { get; private init; } = Change;

    /// <summary>Lists the upsets of a run, oldest first. A candidacy that is given up without deposing the leader is none.</summary>
    public static List<Upset> In(StalledRun run) =>
    [
        .. run.Events.Where(happened => run.HasPeers(happened.Node))
            .GroupBy(happened => TracedEvents.GroupOf(happened.Node))
            .SelectMany(group => InGroup(run, group))
            .OrderBy(upset => upset.Change.Id),
    ];

    /// <summary>Returns the message or the start that has changed a node's role at once; null for a timer or the scenario.</summary>
    public static TraceEvent? InputOf(StalledRun run, TraceEvent change) => run.Index.CausesOf(change).Prepend(change)
        .TakeWhile(cause => cause.At == change.At)
        .FirstOrDefault(cause => cause.Node == change.Node && cause.Event is EventKind.Receive or EventKind.Answer or EventKind.Start);

    private static IEnumerable<Upset> InGroup(StalledRun run, IEnumerable<TraceEvent> events)
    {
        string? leader = null;
        long newestEpoch = 0;
        List<TraceEvent> challenges = [];
        foreach (var happened in events.Where(happened => happened.State is not null || happened.Event == EventKind.Crash))
        {
            var role = RoleIn(happened);
            long epoch = run.Index.ConditionAfter(happened)?.EpochNumber ?? 0;
            // Without a probe, a candidate shows only in that it is the first to have a new term.
            bool stands = role == StateRole.Stands || (epoch > newestEpoch && InputOf(run, happened)?.Peer is null);
            newestEpoch = Math.Max(newestEpoch, epoch);
            bool hasCrashed = happened.Event == EventKind.Crash;
            if (role is null && !stands && !hasCrashed)
                continue;

            if (role == StateRole.Leads)
            {
                if (leader is not null && challenges.Count > 0)
                    yield return Of(challenges, leader, hasEnded: true);
                leader = happened.Node;
                challenges.Clear();
            }
            else if (happened.Node != leader)
            {
                if (leader is null)
                    continue;
                if (stands && IsChallenge(run, happened, leader))
                    challenges.Add(happened);
                else
                    challenges.RemoveAll(challenge => challenge.Node == happened.Node && !Outlasts(run, challenge, happened, leader));
            }
            else if (role is not null || hasCrashed)
            {
                if (!hasCrashed)
                    yield return Of(challenges.Count > 0 ? challenges : [happened], leader, hasEnded: true);
                leader = null;
            }
        }

        if (leader is not null && challenges.Count > 0)
            yield return Of(challenges, leader, hasEnded: false);
    }

    private static Upset Of(List<TraceEvent> changes, string leader, bool hasEnded) =>
        new(changes[0], leader, hasEnded) { LastChange = changes[^1] };

    // A candidate that yields to a later one keeps its higher term, which still deposes the leader.
    private static bool Outlasts(StalledRun run, TraceEvent candidacy, TraceEvent change, string leader)
    {
        long? led = run.Index.ConditionAt(leader, change.Id)?.EpochNumber;
        bool yields = RoleIn(change) == StateRole.Follows && run.Index.ConditionAfter(change)?.EpochNumber > led;
        return yields && run.Index.ConditionAfter(candidacy)?.EpochNumber > led;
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
