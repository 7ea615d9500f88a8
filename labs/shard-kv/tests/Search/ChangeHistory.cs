namespace Labs.ShardKvLab.Tests;

/// <summary>Makes the changes of a search as a careful operator would, and checks each configuration that a controller returns.</summary>
/// <remarks>A configuration must follow from the last known one by changes that were under way since. A change may count more than once,
/// because its controller repeats it if another one has undone it.</remarks>
/// <param name="start">The configuration before the first of these changes; by default, the empty one.</param>
internal sealed class ChangeHistory(ShardCluster cluster, Configuration? start = null)
{
    // No run has this many changes between two queries.
    private const int ChangesMax = 1000;
    private const int Never = int.MaxValue;

    private readonly List<Attempt> _attempts = [];

    // The changes whose controllers first complete the change of a crashed one.
    private readonly List<Change> _waitingForRecovery = [];

    // The newest result of a query, and the clock when that query began. It includes all attempts that had ended by then.
    private (Configuration Configuration, int AskedAt) _known = (start ?? Configuration.Empty, 0);

    // A logical clock. It ticks when a query begins or an attempt ends, so that these are ordered even at one instant.
    private int _clock;

    /// <summary>The newest configuration that a controller has returned.</summary>
    public Configuration Known => _known.Configuration;

    /// <summary>The number of changes that have neither returned nor been recovered.</summary>
    public int UnderWay => _attempts.Count(attempt => attempt.EndedAt == Never);

    /// <summary>Whether a controller has crashed during a change, and no recovery has returned since.</summary>
    public bool NeedsRecovery => _attempts.Exists(attempt => attempt is { HasCrashed: true, EndedAt: Never });

    /// <summary>Whether the operator ends a controller as soon as its change has returned, and starts a new one.</summary>
    public bool ReplacesControllers { get; set; }

    /// <summary>Whether a group is in the configuration, whatever has become of the changes under way.</summary>
    public bool IsMember(Group group) =>
        Has(group) && !UnderWaySince(_known.AskedAt).Any(attempt => attempt.Change == new Change.Leave(group));

    /// <summary>Whether a group is not in the configuration, whatever has become of the changes under way.</summary>
    public bool IsOutside(Group group) =>
        !Has(group) && !UnderWaySince(_known.AskedAt).Any(attempt => attempt.Change == new Change.Join(group));

    /// <summary>Whether a group may be shut down: it has never joined, or its leave has returned, and it is not about to join.</summary>
    /// <remarks>While any change is under way, it is not enough that the group is outside. The group's last finished change must then be a
    /// leave, or it must have none.</remarks>
    public bool HasLeft(Group group) => IsOutside(group) && !_waitingForRecovery.Contains(new Change.Join(group)) && (UnderWay == 0
        || _attempts.FindLast(attempt => attempt.EndedAt != Never && attempt.Change.Group == group) is null or { Change: Change.Leave });

    /// <summary>Makes a change if the contract allows it now. If a controller has crashed, a recovery comes first.</summary>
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
            await change.MakeAsync(controller);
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

    public async Task RecoverAsync(Controller controller)
    {
        var crashed = _attempts.FindAll(attempt => attempt is { HasCrashed: true, EndedAt: Never });
        // Saved plans rely on this pause.
        await cluster.PassAsync(1.Milliseconds());
        await controller.RecoverAsync();
        crashed.ForEach(attempt => attempt.EndedAt = Math.Min(attempt.EndedAt, ++_clock));
        await QueryAsync(controller);
    }

    public Task QueryAsync(Controller controller) => QueryAsync(controller, _known, null);

    private static long TurnsOf(Group group) => group.Servers.Sum(server => server.Node.Turns);

    private static string Shape(Configuration configuration) =>
        $"{string.Join(' ', configuration.Owners)}/{string.Join(' ', configuration.Groups.Select(group => group.Id))}";

    /// <summary>Whether some attempts lead from one configuration to another. It tries them breadth first, one number at a time.</summary>
    /// <param name="required">A change that must be in effect in some configuration on the way; null for none.</param>
    /// <param name="isPossible">Gets an attempt, and the configurations before and after it. Returns whether that can have
    /// happened.</param>
    private static bool CanReach(
        Configuration from,
        Configuration to,
        List<Attempt> attempts,
        Change? required,
        Func<Attempt, Configuration, Configuration, bool> isPossible)
    {
        List<(Configuration Configuration, bool IsMade)> reached = [(from, Satisfies(from))];
        for (int number = from.Number; number < Math.Min(to.Number, from.Number + ChangesMax); number++)
        {
            reached = [.. reached
                .SelectMany(_ => attempts, (state, next) => (State: state, Attempt: next, Next: next.Change.After(state.Configuration)))
                .Where(step => step.Next.Number > number && isPossible(step.Attempt, step.State.Configuration, step.Next))
                .Select(step => (step.Next, IsMade: step.State.IsMade || Satisfies(step.Next)))
                .DistinctBy(state => (Shape(state.Next), state.IsMade))];
        }

        return reached.Exists(state => state.IsMade && state.Configuration.Number == to.Number && Shape(state.Configuration) == Shape(to));

        bool Satisfies(Configuration configuration) => required is null || required.After(configuration).Number == configuration.Number;
    }

    private async Task QueryAsync(Controller controller, (Configuration Configuration, int AskedAt) before, Change? required)
    {
        int asked = ++_clock;
        var found = await controller.QueryAsync();
        if (found is not { Owners: not null, Groups: not null })
            throw Rules.RightConfiguration.Fail(cluster.World, $"{controller} returns null instead of a configuration");
        if (found.Number < before.Configuration.Number)
        {
            throw Rules.RightConfiguration.Fail(
                cluster.World,
                $"the configuration has gone back: {controller} returns number {found.Number}, but number {before.Configuration.Number} was already complete");
        }

        // The first attempt of a change explains whatever a later one does.
        var attempts = UnderWaySince(before.AskedAt).DistinctBy(attempt => attempt.Change).ToList();
        if (!CanReach(before.Configuration, found, attempts, required, (attempt, from, to) => UnaskedGroup(attempt, from, to) is null))
        {
            // To choose the message, search again, but let groups change without being asked. The first such group is noted on the way.
            Group? unasked = null;
            bool isEarly = CanReach(before.Configuration, found, attempts, required, (attempt, from, to) =>
            {
                unasked ??= UnaskedGroup(attempt, from, to);
                return true;
            });
            var others = attempts.Select(attempt => attempt.Change).Where(change => change != required).Distinct().ToList();
            string told = $"{(required is null ? "" : $"after {required}, ")}{controller} returns {ShardCluster.Text(found)}";
            string instead = others.Count == 0
                ? $" instead of {ShardCluster.Text(required?.After(before.Configuration) ?? before.Configuration)}"
                : $", which can't follow from {ShardCluster.Text(before.Configuration)}, "
                    + $"even with {string.Join(" and ", others)} under way";
            throw isEarly
                ? Rules.OneOwner.Fail(
                    cluster.World, $"{told}, but {unasked} must give or take a shard, and has executed no command since the change began")
                : Rules.RightConfiguration.Fail(cluster.World, $"{told}{instead}");
        }

        if ((found.Number, asked).CompareTo((Known.Number, _known.AskedAt)) > 0)
            _known = (found, asked);
    }

    /// <summary>Returns a group that must give or take a shard, but whose servers have run no code since the change began.</summary>
    private Group? UnaskedGroup(Attempt attempt, Configuration from, Configuration to) => cluster.Groups.FirstOrDefault(group =>
        TurnsOf(group) == attempt.Turns[group.Id - 1]
        && GivesOrTakes(group, from, to));

    private static bool GivesOrTakes(Group group, Configuration from, Configuration to) => from.Owners.Zip(to.Owners)
        .Any(owners => owners.First != owners.Second && (owners.First == group.Id || owners.Second == group.Id));

    private bool Allows(Change change) => change switch
    {
        _ when _attempts.Exists(other => other.EndedAt == Never && other.Change.Contradicts(change)) => false,
        Change.Leave => cluster.Groups.Any(other => other != change.Group && IsMember(other)),
        Change.Move => IsMember(change.Group),
        _ => true,
    };

    private bool Has(Group group) => Known.Groups.Any(member => member.Id == group.Id);

    private IEnumerable<Attempt> UnderWaySince(int clock) => _attempts.Where(attempt => attempt.EndedAt > clock);

    /// <summary>A call of a controller.</summary>
    /// <param name="Turns">For each group, how often the code of its servers had run before the call.</param>
    private sealed record Attempt(Change Change, long[] Turns)
    {
        public bool HasCrashed { get; set; }

        /// <summary>The clock when it returned, or a later recovery did.</summary>
        public int EndedAt { get; set; } = Never;
    }
}
