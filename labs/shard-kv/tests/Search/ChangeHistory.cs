namespace Labs.ShardKvLab.Tests;

/// <summary>Asks the student's controllers to reassign shards to groups of servers, and checks the resulting assignments (configurations),
/// although the requests may overlap and the controllers may crash.</summary>
/// <remarks>
/// <para>There is no single expected configuration. Suppose that configuration 4 is known, controller A crashes while it adds group 3, and
/// controller B is moving shard 0. A query may now return 4, a configuration 5 with either change, or a configuration 6 with both.</para>
/// <para>So <see cref="MakeAsync"/> records each request as an <see cref="Attempt"/>. An attempt is under way until its call returns or,
/// after a crash, until a <i>recovery</i> by a controller has completed it. A query's result is right if some sequence of the changes that
/// were under way leads to it from the last known configuration. A change may occur in that sequence more than once, because its controller
/// repeats it if another controller has undone it.</para>
/// <para>Changes that the lab's contract forbids are silently skipped, such as one that might remove the last group.</para>
/// <para>Add all groups to the cluster before the first change, because an attempt has data only for the groups that existed when it
/// began.</para>
/// </remarks>
/// <param name="start">The configuration before the first of these changes; by default, the empty one.</param>
internal sealed class ChangeHistory(ShardCluster cluster, Configuration? start = null)
{
    // Bounds the search in CanReach if a controller returns an absurd number. No run has this many changes between two queries.
    private const int ChangesMax = 1000;

    // The end time of an attempt that is still under way. It compares as later than any value of the clock.
    private const int Never = int.MaxValue;

    private readonly List<Attempt> _attempts = [];

    // The changes that are not attempts yet, because their controllers must first complete the change of a crashed controller.
    private readonly List<Change> _waitingForRecovery = [];

    // The newest result of a query, and the value of _clock when that query began. Attempts that had ended by then are already reflected in
    // the result, so only the others can explain a later configuration.
    private (Configuration Configuration, int QueriedAt) _known = (start ?? Configuration.Empty, 0);

    // A logical clock that ticks when a query begins or an attempt ends. It orders them even if they happen at the same virtual time.
    private int _clock;

    /// <summary>The newest configuration that a controller has returned.</summary>
    public Configuration LatestConfiguration => _known.Configuration;

    /// <summary>The number of changes that have neither returned nor been recovered.</summary>
    public int PendingCount => _attempts.Count(attempt => attempt.EndedAt == Never);

    /// <summary>Whether a controller has crashed during a change, and no recovery has returned since.</summary>
    public bool NeedsRecovery => _attempts.Exists(attempt => attempt is { HasCrashed: true, EndedAt: Never });

    /// <summary>Whether a controller is crashed and restarted as soon as its change has returned, as an operator may do.</summary>
    /// <remarks>This exposes a controller that relies on its memory, or that is still working after its change has returned.</remarks>
    public bool ReplacesControllers { get; set; }

    /// <summary>Whether a group is certainly in the configuration, whatever has become of the changes under way.</summary>
    public bool IsMember(Group group) =>
        IsInLatestConfiguration(group) && !AttemptsPendingSince(_known.QueriedAt).Any(attempt => attempt.Change == new Change.Leave(group));

    /// <summary>Whether a group is certainly not in the configuration. While its join or leave is under way, a group may be neither outside
    /// nor a member.</summary>
    public bool IsOutside(Group group) =>
        !IsInLatestConfiguration(group) && !AttemptsPendingSince(_known.QueriedAt).Any(attempt => attempt.Change == new Change.Join(group));

    /// <summary>Whether a group may be shut down, because no controller still needs its servers.</summary>
    /// <remarks>The group must be outside the configuration, with no join waiting. But a query can show it outside before its leave has
    /// returned. So in addition, either no change is under way, or the group's last ended change, if it has one, must be a leave.</remarks>
    public bool HasLeft(Group group) => IsOutside(group)
        && !_waitingForRecovery.Contains(new Change.Join(group))
        && (PendingCount == 0
            || _attempts.FindLast(attempt => attempt.EndedAt != Never && attempt.Change.Group == group)
                is null or { Change: Change.Leave });

    /// <summary>Makes a change, and then queries and checks the configuration. Skips the change if it is not allowed now.</summary>
    /// <remarks>If a controller has crashed during an earlier change, a recovery comes first.</remarks>
    /// <exception cref="NodeDownException">The controller crashed before its call returned.</exception>
    public async Task MakeAsync(Controller controller, Change change)
    {
        _waitingForRecovery.Add(change);
        try
        {
            if (NeedsRecovery)
                await RecoverAsync(controller);
        }
        finally
        {
            _waitingForRecovery.Remove(change);
        }

        if (!Allows(change))
            return;
        var (before, attempt) = (_known, new Attempt(change, [.. cluster.Groups.Select(TurnsOf)]));
        _attempts.Add(attempt);
        try
        {
            await change.RunOnAsync(controller);
        }
        catch (NodeDownException)
        {
            attempt.HasCrashed = true;
            throw;
        }

        attempt.EndedAt = ++_clock;
        if (ReplacesControllers && controller.IsUp)
        {
            controller.Crash();
            controller.Restart();
        }

        await QueryAsync(controller, before, change);
    }

    /// <summary>Lets a controller complete the changes of the controllers that have crashed so far, and checks the configuration.</summary>
    public async Task RecoverAsync(Controller controller)
    {
        var crashed = _attempts.FindAll(attempt => attempt is { HasCrashed: true, EndedAt: Never });
        // Keep this pause: recorded random tests (saved plans) rely on its timing.
        await cluster.PassAsync(1.Milliseconds());
        await controller.RecoverAsync();
        // A concurrent recovery may have ended an attempt already. The earlier end then stands.
        crashed.ForEach(attempt => attempt.EndedAt = Math.Min(attempt.EndedAt, ++_clock));
        await QueryAsync(controller);
    }

    /// <summary>Asks a controller for the configuration, checks it, and updates <see cref="LatestConfiguration"/>.</summary>
    public Task QueryAsync(Controller controller) => QueryAsync(controller, _known, null);

    // A node's Turns counts how often its code has run. While the sum stays the same, the group can't have handled a request.
    private static long TurnsOf(Group group) => group.Servers.Sum(server => server.Node.Turns);

    // A text by which configurations can be compared, ignoring their numbers.
    private static string LayoutOf(Configuration configuration) =>
        $"{string.Join(' ', configuration.Owners)}/{string.Join(' ', configuration.Groups.Select(group => group.Id))}";

    /// <summary>Whether some sequence of the attempts' changes, with repetitions, leads from one configuration to another.</summary>
    /// <remarks>This is a breadth-first search. <see cref="Change.After"/> predicts a change's result, whose number is 1 higher unless
    /// there was nothing to change. So each round of the loop computes all possible configurations with the next number.</remarks>
    /// <param name="required">A change that must be in effect in at least one configuration on the way, although a later change may undo
    /// it; null for none.</param>
    /// <param name="isPossible">Filters the transitions. It gets an attempt, and the configurations before and after its change.</param>
    private static bool CanReach(
        Configuration from,
        Configuration to,
        List<Attempt> attempts,
        Change? required,
        Func<Attempt, Configuration, Configuration, bool> isPossible)
    {
        List<(Configuration Configuration, bool WasSatisfied)> reached = [(from, Satisfies(from))];
        for (int number = from.Number; number < Math.Min(to.Number, from.Number + ChangesMax); number++)
        {
            reached = [.. reached
                .SelectMany(_ => attempts, (state, next) => (State: state, Attempt: next, Next: next.Change.After(state.Configuration)))
                .Where(step => step.Next.Number > number && isPossible(step.Attempt, step.State.Configuration, step.Next))
                .Select(step => (step.Next, WasSatisfied: step.State.WasSatisfied || Satisfies(step.Next)))
                .DistinctBy(state => (LayoutOf(state.Next), state.WasSatisfied))];
        }

        return reached.Exists(state =>
            state.WasSatisfied && state.Configuration.Number == to.Number && LayoutOf(state.Configuration) == LayoutOf(to));

        // A change is in effect if making it again would change nothing.
        bool Satisfies(Configuration configuration) => required is null || required.After(configuration).Number == configuration.Number;
    }

    // Queries the configuration, and fails the trial unless it can follow from "before". If the query checks a change that has just
    // returned, "required" is that change, and "before" is what was known when the change began.
    private async Task QueryAsync(Controller controller, (Configuration Configuration, int QueriedAt) before, Change? required)
    {
        int queriedAt = ++_clock;
        var found = await controller.QueryAsync();
        if (found is not { Owners: not null, Groups: not null })
            throw Rules.RightConfiguration.Fail(cluster.World, $"{controller} returns null instead of a configuration");
        if (found.Number < before.Configuration.Number)
        {
            throw Rules.RightConfiguration.Fail(
                cluster.World,
                $"the configuration has gone back: {controller} returns number {found.Number}, but number {before.Configuration.Number} was already complete");
        }

        // Of several attempts at the same change, keep the first. It began earliest, so it can explain whatever a later attempt can.
        var attempts = AttemptsPendingSince(before.QueriedAt).DistinctBy(attempt => attempt.Change).ToList();
        if (!CanReach(before.Configuration, found, attempts, required, (attempt, from, to) => FindSkippedGroup(attempt, from, to) is null))
        {
            // The result is wrong; the rest only chooses the message. Search again, with a filter that accepts every transition and merely
            // notes the first skipped group. If this search succeeds, the controller has reassigned a shard without that group.
            Group? skipped = null;
            bool skipsAGroup = CanReach(before.Configuration, found, attempts, required, (attempt, from, to) =>
            {
                skipped ??= FindSkippedGroup(attempt, from, to);
                return true;
            });
            var others = attempts.Select(attempt => attempt.Change).Where(change => change != required).Distinct().ToList();
            string told = $"{(required is null ? "" : $"after {required}, ")}{controller} returns {ShardCluster.Text(found)}";
            string instead = others.Count == 0
                ? $" instead of {ShardCluster.Text(required?.After(before.Configuration) ?? before.Configuration)}"
                : $", which can't follow from {ShardCluster.Text(before.Configuration)}, "
                    + $"even with {string.Join(" and ", others)} under way";
            throw skipsAGroup
                ? Rules.OneOwner.Fail(
                    cluster.World, $"{told}, but {skipped} must give or take a shard, and has executed no command since the change began")
                : Rules.RightConfiguration.Fail(cluster.World, $"{told}{instead}");
        }

        // Concurrent queries can return out of order. Keep the highest number, and for equal numbers the query that began last.
        if ((found.Number, queriedAt).CompareTo((LatestConfiguration.Number, _known.QueriedAt)) > 0)
            _known = (found, queriedAt);
    }

    /// <summary>Returns a group that must give or take a shard in this transition, but that the controller can't have asked, because its
    /// servers have run no code since the attempt began; null if there is none.</summary>
    private Group? FindSkippedGroup(Attempt attempt, Configuration from, Configuration to) => cluster.Groups.FirstOrDefault(group =>
        TurnsOf(group) == attempt.Turns[group.Id - 1]
        && GivesOrTakes(group, from, to));

    // Owners lists the ID of each shard's group, so Zip pairs each shard's old owner with its new one.
    private static bool GivesOrTakes(Group group, Configuration from, Configuration to) => from.Owners.Zip(to.Owners)
        .Any(owners => owners.First != owners.Second && (owners.First == group.Id || owners.Second == group.Id));

    // The README and IShardController promise that concurrent changes never contradict each other, that the last group never leaves, and
    // that shards move only to members.
    private bool Allows(Change change) => change switch
    {
        _ when _attempts.Exists(other => other.EndedAt == Never && other.Change.Contradicts(change)) => false,
        Change.Leave => cluster.Groups.Any(other => other != change.Group && IsMember(other)),
        Change.Move => IsMember(change.Group),
        _ => true,
    };

    private bool IsInLatestConfiguration(Group group) => LatestConfiguration.Groups.Any(member => member.Id == group.Id);

    // The attempts that were under way at any time after this value of the clock, including those that have ended since.
    private IEnumerable<Attempt> AttemptsPendingSince(int clock) => _attempts.Where(attempt => attempt.EndedAt > clock);

    /// <summary>One call of a controller for a change.</summary>
    /// <param name="Turns">The value of <see cref="TurnsOf"/> before the call, for each group. Group 1 has index 0.</param>
    private sealed record Attempt(Change Change, long[] Turns)
    {
        public bool HasCrashed { get; set; }

        /// <summary>The logical clock when the call returned or, if its controller crashed, when a later recovery returned.</summary>
        public int EndedAt { get; set; } = Never;
    }
}
