namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Fails a trial as soon as the student's view service, which picks the primary and the backup, makes a choice that the README
/// forbids.</summary>
/// <remarks>
/// <para>Each choice is a numbered <i>view</i>. The primary <i>acknowledges</i> a view by pinging with its number, which says that the
/// backup has all data. In part A, the tests play the servers, and report each ping to <see cref="RecordPing"/> and each reply to
/// <see cref="RecordAndCheckView"/>. Suppose that view 2 has primary A and backup B, and a reply shows view 3 with primary B:</para>
/// <list type="number">
/// <item>The number must fit: no view 4 was seen before the request was sent, and no different view 3 has been seen.</item>
/// <item>The view must make sense by itself (<see cref="CheckWellFormed"/>): it has a primary, and B has pinged.</item>
/// <item>The change must keep the data safe (<see cref="CheckChange"/>): B was in view 2, and A has acknowledged view 2.</item>
/// <item>The change must have a cause (<see cref="LifeWatch"/>): it is wrong if A's pings have certainly kept arriving.</item>
/// </list>
/// <para>Replies can be lost or overtake each other, so views may be seen out of order, or never. Only views with consecutive numbers are
/// compared. A ping counts from the moment it is sent, because it may have arrived even if no reply comes. A new check must be just as
/// lenient.</para>
/// </remarks>
internal sealed class ViewWatch(World world)
{
    private readonly Dictionary<long, View> _views = [];
    private readonly HashSet<ServerId> _pinged = [];
    private readonly HashSet<(ServerId Server, long View)> _acknowledged = [];

    /// <summary>The checks that depend on the timing of pings: whether a server was alive or dead when the view changed.</summary>
    public LifeWatch LifeWatch { get; } = new(world);

    /// <summary>The number of <see cref="Newest"/>.</summary>
    public long Highest { get; private set; }

    /// <summary>The newest view that the view service has returned to any caller.</summary>
    public View Newest => _views.GetValueOrDefault(Highest, View.None);

    /// <summary>Whether the primary of a view has sent a ping that acknowledges it. That ping may have been lost.</summary>
    public bool IsAcknowledged(View view) => view.Primary is { } primary && _acknowledged.Contains((primary, view.Number));

    /// <summary>Records that a server is about to ping.</summary>
    /// <returns>The number of the newest view so far, to pass to <see cref="RecordAndCheckView"/> with the reply. The reply must not be
    /// older.</returns>
    public long RecordPing(Ping ping)
    {
        _pinged.Add(ping.Server);
        LifeWatch.RecordPing(ping.Server);
        // Log a primary's first acknowledgement of a view. Keep the Add first in the condition: it must run even without logging.
        if (_acknowledged.Add((ping.Server, ping.View)) && world.Tester.IsLogging
            && _views.TryGetValue(ping.View, out var view) && view.Primary == ping.Server)
        {
            // Tell adds a milestone to the failure report.
            world.Tell($"{Describe(ping.Server)} acknowledges view {ping.View}");
        }

        return Highest;
    }

    /// <summary>Records a view that the view service has returned, and fails the run if the view breaks a rule.</summary>
    /// <param name="view">The view in the reply.</param>
    /// <param name="highestAtRequest">The value of <see cref="Highest"/> when the request was sent.</param>
    /// <param name="askedAt">The time at which the request was sent.</param>
    /// <param name="caller">The caller's name, for the failure message.</param>
    public void RecordAndCheckView(View view, long highestAtRequest, TimeSpan askedAt, string caller)
    {
        // Pass on even a known view, because LifeWatch uses these times to narrow down when each view changed.
        LifeWatch.RecordView(view, askedAt);
        // WithHints only selects the section of FAILURES.md to which the report points.
        if (view.Number < highestAtRequest)
            throw Broken(
                $"{caller} got view {view.Number}, but the service had already returned view {highestAtRequest}",
                Rules.ViewNumbers.WithHints("views-go-back"));
        if (_views.TryGetValue(view.Number, out var known))
        {
            if (known != view)
                throw Broken(
                    $"two views have the number {view.Number}: {DescribeServers(known)} and {DescribeServers(view)}", Rules.ViewNumbers);
            return;
        }

        _views.Add(view.Number, view);
        Highest = Math.Max(Highest, view.Number);
        if (world.Tester.IsLogging && view.Number > 0)
            world.Tell(Describe(view));
        CheckWellFormed(view);
        if (_views.TryGetValue(view.Number - 1, out var before))
        {
            CheckChange(before, view);
            if (LifeWatch.FindMistake(before, view) is var (mistake, rule))
                throw Broken($"{DescribeChange(before, view)}, but {mistake}", rule);
        }

        // If this reply was overtaken, the next view is already known, so check that change too. Its timing isn't judged: FindMistake is
        // meant for the moment at which the newer view is first seen, which has passed. Skipping it can only miss a bug.
        if (_views.TryGetValue(view.Number + 1, out var after))
            CheckChange(view, after);
    }

    private void CheckWellFormed(View view)
    {
        if (view.Number == 0 && (view.Primary ?? view.Backup) is not null)
            throw Broken(
                "view 0 names a server, but it must be empty: it is the view before the first primary",
                Rules.ViewNumbers.WithHints("wrong-view"));
        if (view is { Number: > 0, Primary: null })
            throw Broken($"view {view.Number} has no primary", Rules.PrimaryHasData.WithHints("no-primary"));
        if (view.Primary is not null && view.Primary == view.Backup)
            throw Broken(
                $"{Describe(view.Primary)} is both primary and backup in view {view.Number}", Rules.PrimaryHasData.WithHints("no-primary"));
        foreach (var server in new[] { view.Primary, view.Backup })
        {
            if (server is not null && !_pinged.Contains(server))
                throw Broken($"view {view.Number} contains {Describe(server)}, which has never pinged", Rules.PrimaryHasData);
        }
    }

    private void CheckChange(View before, View after)
    {
        // Any server that pings may become the first primary.
        if (before.Number == 0)
            return;
        var change = DescribeChange(before, after);
        if (before.Primary == after.Primary && before.Backup == after.Backup)
            throw Broken($"{change}, but neither server has changed", Rules.Reason);
        if (after.Primary != before.Primary && after.Primary != before.Backup)
            throw Broken($"{change}, but the new primary was neither primary nor backup, so it has no data", Rules.PrimaryHasData);

        // A view may change only after its primary has acknowledged it. The exception is removing a dead backup without replacing it.
        var isRemoval = after.Primary == before.Primary && after.Backup is null;
        if (isRemoval || IsAcknowledged(before))
            return;
        var isReplacement = after.Primary == before.Primary && before.Backup is not null;
        throw Broken(
            $"{change}, but the primary never acknowledged view {before.Number}"
            + (isReplacement ? ": until it does, a crashed backup can be removed, but not replaced" : ""),
            Rules.Acknowledged);
    }

    /// <summary>Whether a change gives a backup to a primary that had none.</summary>
    /// <remarks>Checks treat this change specially, because the README allows it even if the primary is dead.</remarks>
    public static bool OnlyAddsBackup(View before, View after) =>
        before.Backup is null && after.Backup is not null && after.Primary == before.Primary;

    /// <summary>Describes a view as a sentence: "view 2 is (primary ..., backup ...)".</summary>
    public static string Describe(View view) => $"view {view.Number} is {DescribeServers(view)}";

    /// <summary>Describes a view as a noun phrase, for use inside a sentence: "view 2 (primary ..., backup ...)".</summary>
    internal static string Name(View view) => $"view {view.Number} {DescribeServers(view)}";

    private static string DescribeChange(View before, View after) => $"{Name(before)} changed to {Name(after)}";

    private static string DescribeServers(View view) => $"({DescribeRole("primary", view.Primary)}, {DescribeRole("backup", view.Backup)})";

    private static string DescribeRole(string role, ServerId? server) => server is null ? $"no {role}" : $"{role} {Describe(server)}";

    /// <summary>Describes a server by its address and its life, the random number that it picks at each start. Failure reports shorten that
    /// number.</summary>
    public static string Describe(ServerId? server) => server is null ? "no server" : $"{server.Address} life {server.Life}";

    // Creates the failure to throw. Keep Rule.Fail here, and don't use Rule.Check. A failed trial is rerun with fewer faults to simplify
    // it, and such a rerun may discard a failed Check as inconclusive. Fail always counts, which is right, because no fault excuses a wrong
    // view.
    private FailureException Broken(string what, Rule rule) => rule.Fail(world, what);
}
