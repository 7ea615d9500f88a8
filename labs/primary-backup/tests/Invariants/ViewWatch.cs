namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Checks every view that the view service has told a caller against the rules, using the pings that the tester has
/// sent.</summary>
internal sealed class ViewWatch(World world)
{
    private readonly Dictionary<long, View> _views = [];
    private readonly HashSet<ServerId> _pinged = [];
    private readonly HashSet<(ServerId Server, long View)> _acknowledged = [];

    /// <summary>The checks that depend on when servers have pinged.</summary>
    public LifeWatch Lives { get; } = new(world);

    /// <summary>The number of the newest view that a caller was told.</summary>
    public long Highest { get; private set; }

    /// <summary>The newest view that a caller was told.</summary>
    public View Newest => _views.GetValueOrDefault(Highest, View.None);

    /// <summary>Whether the primary of a view has sent a ping that acknowledges it. That ping may have been lost.</summary>
    public bool IsAcknowledged(View view) => view.Primary is { } primary && _acknowledged.Contains((primary, view.Number));

    /// <summary>Records that a server is about to ping.</summary>
    /// <returns>The number of the newest view so far. The answer to the ping can't be older.</returns>
    public long Pings(Ping ping)
    {
        _pinged.Add(ping.Server);
        Lives.Pings(ping.Server);
        if (_acknowledged.Add((ping.Server, ping.View)) && world.Tester.IsLogging
            && _views.TryGetValue(ping.View, out var view) && view.Primary == ping.Server)
        {
            world.Tell($"{Say(ping.Server)} acknowledges view {ping.View}");
        }

        return Highest;
    }

    /// <summary>Checks a view that a caller was told.</summary>
    /// <param name="view">The view.</param>
    /// <param name="floor">The number of the newest view that any caller knew when this one asked.</param>
    /// <param name="asked">The time at which it asked.</param>
    /// <param name="to">The caller.</param>
    public void Told(View view, long floor, TimeSpan asked, string to)
    {
        Lives.Told(view, asked);
        if (view.Number < floor)
            throw Broken(
                $"{to} got view {view.Number}, but the service had already returned view {floor}",
                Rules.ViewNumbers.WithHints("views-go-back"));
        if (_views.TryGetValue(view.Number, out var known))
        {
            if (known != view)
                throw Broken($"two views have the number {view.Number}: {SayWho(known)} and {SayWho(view)}", Rules.ViewNumbers);
            return;
        }

        _views.Add(view.Number, view);
        Highest = Math.Max(Highest, view.Number);
        if (world.Tester.IsLogging && view.Number > 0)
            world.Tell(Say(view));
        CheckAlone(view);
        if (_views.TryGetValue(view.Number - 1, out var before))
        {
            CheckStep(before, view);
            if (Lives.FindMistake(before, view) is var (mistake, rule))
                throw Broken($"{SayStep(before, view)}, but {mistake}", rule);
        }

        if (_views.TryGetValue(view.Number + 1, out var after))
            CheckStep(view, after);
    }

    private void CheckAlone(View view)
    {
        if (view.Number == 0 && (view.Primary ?? view.Backup) is not null)
            throw Broken(
                "view 0 names a server, but it must be empty: it is the view before the first primary",
                Rules.ViewNumbers.WithHints("wrong-view"));
        if (view is { Number: > 0, Primary: null })
            throw Broken($"view {view.Number} has no primary", Rules.PrimaryHasData.WithHints("no-primary"));
        if (view.Primary is not null && view.Primary == view.Backup)
            throw Broken($"{Say(view.Primary)} is both primary and backup in view {view.Number}", Rules.PrimaryHasData.WithHints("no-primary"));
        foreach (var server in new[] { view.Primary, view.Backup })
        {
            if (server is not null && !_pinged.Contains(server))
                throw Broken($"view {view.Number} contains {Say(server)}, which has never pinged", Rules.PrimaryHasData);
        }
    }

    private void CheckStep(View before, View after)
    {
        if (before.Number == 0)
            return;
        var step = SayStep(before, after);
        if (before.Primary == after.Primary && before.Backup == after.Backup)
            throw Broken($"{step}, but neither server has changed", Rules.Reason);
        if (after.Primary != before.Primary && after.Primary != before.Backup)
            throw Broken($"{step}, but the new primary was neither primary nor backup, so it has no data", Rules.PrimaryHasData);

        // A dead backup may be removed without an acknowledgement.
        var isRemoval = after.Primary == before.Primary && after.Backup is null;
        if (isRemoval || IsAcknowledged(before))
            return;
        var isReplacement = after.Primary == before.Primary && before.Backup is not null;
        throw Broken(
            $"{step}, but the primary never acknowledged view {before.Number}"
            + (isReplacement ? ": until it does, a crashed backup can be removed, but not replaced" : ""),
            Rules.Acknowledged);
    }

    /// <summary>Whether a change gives a backup to a primary that had none.</summary>
    public static bool OnlyAddsBackup(View before, View after) =>
        before.Backup is null && after.Backup is not null && after.Primary == before.Primary;

    /// <summary>Describes a view, with the last digits of each server's life.</summary>
    public static string Say(View view) => $"view {view.Number} is {SayWho(view)}";

    /// <summary>Returns a view's number and servers, for use inside a sentence.</summary>
    internal static string Name(View view) => $"view {view.Number} {SayWho(view)}";

    private static string SayStep(View before, View after) => $"{Name(before)} changed to {Name(after)}";

    private static string SayWho(View view) => $"({SayRole("primary", view.Primary)}, {SayRole("backup", view.Backup)})";

    private static string SayRole(string role, ServerId? server) => server is null ? $"no {role}" : $"{role} {Say(server)}";

    /// <summary>Describes a server and its life. A report shortens the number.</summary>
    public static string Say(ServerId? server) => server is null ? "no server" : $"{server.Address} life {server.Life}";

    // No fault excuses this failure, so it is valid even if a shrunk run leaves faults out.
    private FailureException Broken(string what, Rule rule) => rule.Fail(world, what);
}
