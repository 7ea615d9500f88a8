namespace Labs.PrimaryBackupLab.Tests;

/// <summary>A randomized test of the view service (part A), which must keep choosing a primary and a backup while the servers that ping it
/// fall silent, restart and return.</summary>
/// <remarks>
/// <para>Each choice is a numbered <i>view</i>. Except to remove a dead backup, the view service may change a view only after the primary
/// has <i>acknowledged</i> it, by pinging with its number. The tests play the servers. A trial goes like this:</para>
/// <list type="number">
/// <item><see cref="Draw"/> chooses actions at random, and runs each at once. For example, servers 0 and 1 start pinging, and become
/// primary and backup. A second later, server 0 stops pinging, and one of its old pings is delivered again.</item>
/// <item><see cref="FinishAsync"/> ends the injected faults, and waits until <see cref="WhyChangeIsDue"/> finds nothing left to change. In
/// the example, server 1 must become the primary.</item>
/// <item>In some trials, <see cref="HealthyAsync"/> then checks that the view service is still as fast as at the start.</item>
/// </list>
/// <para>So this class checks only progress. Wrong views are caught throughout the trial by <see cref="ViewWatch"/>.</para>
/// <para>Each action is recorded as a <i>step</i> of the trial's <i>plan</i>. A replay runs the plan instead of <c>Draw</c>, so <c>Draw</c>
/// must change the world only through steps. Students save plans as text, so keep the text and the effect of released steps.</para>
/// </remarks>
internal sealed class ViewSearch : PlanSearch
{
    private readonly ViewCluster _cluster;
    private readonly IReadOnlyList<Pinger> _servers;

    // Calling one of these steps records it in the trial's plan and runs it. A frozen server pings, but acknowledges no newer view.
    private readonly Action<Pinger> _startPingingStep;
    private readonly Action<Pinger> _stopPingingStep;
    private readonly Action<Pinger> _freezeStep;
    private readonly Action<Pinger> _thawStep;
    private readonly Action<TimeSpan> _awaitViewStep;

    private readonly List<SearchMessage> _oldPings = [];

    public ViewSearch(ViewCluster cluster)
        : base(cluster)
    {
        (_cluster, _servers) = (cluster, cluster.Servers);
        // The durations of random faults are spread around this time.
        RandomFaults.Timeout = Pace.Death;
        // The faults that a correct view service must tolerate. Harm.Messages loses, delays or duplicates a server's pings.
        Faults.Allow(Harm.Crash | Harm.Cut | Harm.Messages, _servers.Select(server => server.Node));
        Faults.Allow(Harm.Pause | Harm.Cut | Harm.Drift | Harm.Jump, cluster.ViewService);
        // A late ping makes a dead server look alive. LatePingsUntil tells the checks until when such pings can arrive: indefinitely during
        // a fault that delays messages, and otherwise until the last such fault ended.
        cluster.Watch.LifeWatch.LatePingsUntil = TimeSpan.Zero;
        Faults.Changed = (harm, _, _) =>
        {
            if (CanDelayPings(harm))
                cluster.Watch.LifeWatch.LatePingsUntil =
                    Faults.InForce.Any(fault => CanDelayPings(fault.Harm)) ? TimeSpan.MaxValue : World.Now;
        };

        // The text is the step's line in a saved plan, with the argument in place of {}. The wait is Passive because it calls no node.
        var server = StepWord.Choice("SERVER", _servers, one => $"{one}");
        _startPingingStep = Steps.Define("{} starts pinging", server, one => one.IsPinging = true);
        _stopPingingStep = Steps.Define("{} stops pinging", server, one => one.IsPinging = false);
        _freezeStep = Steps.Define("{} stops acknowledging new views", server, one => one.Freeze(Newest.Number));
        _thawStep = Steps.Define("{} acknowledges views again", server, one => one.Thaw());
        _awaitViewStep = Steps.Passive.Define("wait for the next view, at most {}", StepWord.Time, time =>
        {
            var number = Newest.Number;
            Time.WaitUntil(time, () => Newest.Number > number);
        });

        // "labs soak" reports how often trials reach these situations. The first condition is an approximation: server 0 is normally the
        // primary of view 1, and view 2 adds a backup, so view 3 is the earliest that can promote a backup.
        Sometimes("a backup has become the primary", _ =>
            Newest is { Number: > 2 } view && view.Primary?.Address != _servers[0].Node.Address);
        Sometimes("the primary of a view has crashed before it acknowledged it", _ =>
            Newest is { Primary: not null } view && !_servers.Any(one => one.Id == view.Primary) && !cluster.Watch.IsAcknowledged(view));
        // A server gets a new Id at each restart, so its old and its new "life" can be in one view.
        Sometimes("a view has two lives of one server", _ => Newest.Backup is { } backup && backup.Address == Newest.Primary?.Address);

        // Other searches may also end without new client operations (Endings.Quiet), or with some servers down (WithoutMinority). Neither
        // would add anything here: part A has no clients, and FinishAsync leaves silent servers silent, unless all are.
        Endings.HealthyAgain(ViewOdds.HealthyEndingPercent, HealthyAsync);
        // Lets some trials grow into stress tests. Keep this call last: it defines steps from the nodes and settings that exist by now.
        Scale.Allow(Dimensions.Repetitions | Dimensions.Losses | Dimensions.Durations, ViewOdds.LargeTrialPercent);

        static bool CanDelayPings(Harm harm) => harm is Harm.Hold or Harm.Duplicate or Harm.Pause;
    }

    private View Newest => _cluster.Watch.Newest;

    protected override void Draw()
    {
        foreach (var server in _servers.Take(Dice.Between(1, _servers.Count)))
        {
            _startPingingStep(server);
            Time.Wait(Dice.Pick(ViewOdds.StartMilliseconds).Milliseconds());
        }

        for (var rounds = Dice.Between(1, ViewOdds.RoundsMax); rounds > 0; rounds--)
        {
            // Choose the kinds, rate and number of the faults that the framework injects in the middle of this round's steps.
            RandomFaults.DrawStyle();
            (RandomFaults.PerMille, RandomFaults.Left) = (Dice.Pick(ViewOdds.FaultsPerMille), Dice.Pick(ViewOdds.FaultCounts));
            // Each round uses a random subset of the faults, so that these interact more often. A move that is listed twice is more likely.
            // A crash with a duration of zero is an immediate restart, and HarmNode picks any allowed fault.
            List<Action> moves = [() => _startPingingStep(Dice.Pick(_servers)), .. Dice.SomeOf<Action>(
                () => _stopPingingStep(PickServer()),
                () => _stopPingingStep(PickServer()),
                () => Faults.CutOff(PickServer().Node, Dice.Between(Pace.Ping, Dice.Pick(ViewOdds.LostPingsMax) * Pace.Ping)),
                () => Faults.Crash(PickServer().Node, TimeSpan.Zero),
                () => _freezeStep(PickServer()),
                () => _freezeStep(PickServer()),
                () => _thawStep(PickServer()),
                () => RandomFaults.HarmNode(PickServer().Node),
                () => RandomFaults.HarmNode(_cluster.ViewService),
                () => Faults.Jump(_cluster.ViewService, Dice.Pick(ViewOdds.JumpSeconds)),
                DeliverOldPings,
                DeliverOldPings)];
            for (var left = Dice.Between(ViewOdds.MovesMin, ViewOdds.MovesMax); left > 0; left--)
            {
                _oldPings.AddRange(Messages.All.TakeLast(ViewOdds.RecentMessages)
                    .Where(message => message is { Type: nameof(Ping), IsReply: false }).DistinctBy(ping => ping.From));
                Dice.Pick(moves)();
                if (Dice.Chance(ViewOdds.WaitForViewPercent))
                    _awaitViewStep(Rules.NextView.Limit);
                else if (Dice.Chance(ViewOdds.ShortWaitPercent))
                    Time.Wait(Dice.Between(1.Milliseconds(), Dice.Pick(ViewOdds.ShortWaitMillisecondsMax).Milliseconds()));
                else if (Dice.Chance(ViewOdds.LongWaitPercent))
                    Time.Wait(ViewOdds.LongWaitTime);
            }
        }

        // Some stress trials let a very long time pass here. By now, the view often must not change anymore, however long that time is.
        if (Scale.Drawn == Dimensions.Durations)
            Scale.DrawNow();
    }

    protected override async Task FinishAsync()
    {
        // This ends the framework's faults, but not the effects of this class's steps: silent or frozen servers stay so.
        Repair();
        if (!_servers.Any(server => server.IsPinging))
            _servers[0].IsPinging = true;
        // Late pings can keep a dead server alive for a moment. After that, one change can make up to two more necessary, so allow time for
        // three. UntilAsync polls the view, and fails the trial if the condition doesn't hold within that time.
        await _cluster.PassAsync(Pace.Death);
        await _cluster.UntilAsync(
            Rules.NextView.Plus(2 * Rules.NextView.Limit),
            "a view that needs no change",
            _cluster.ViewAsync,
            view => WhyChangeIsDue(view) is null,
            view => $"{ViewWatch.Describe(view)}, but {WhyChangeIsDue(view)}");
    }

    // FinishAsync allows time for three changes, which could hide a view service that the faults have made slow. So this silences the
    // backup, and demands its removal within the usual limit.
    private async Task HealthyAsync()
    {
        await _cluster.PassAsync(Rules.NextView.Limit);
        var view = await _cluster.ViewAsync();
        var alive = _servers.Where(server => server.IsPinging).ToList();
        if (!alive.Exists(server => server.Id == view.Primary) || alive.Find(server => server.Id == view.Backup) is not { } backup)
            return;
        backup.IsPinging = false;
        await _cluster.UntilAsync(
            Rules.NextViewAfterStep,
            "a view without the dead backup",
            _cluster.ViewAsync,
            now => now.Backup != view.Backup,
            ViewWatch.Describe);
    }

    // Returns why the rules demand a change of this view, as a phrase for the failure message; null if the view may stay. The faults must
    // have ended, so that exactly the pinging servers are alive.
    private string? WhyChangeIsDue(View view)
    {
        var alive = _servers.Where(server => server.IsPinging).ToList();
        var primary = alive.Find(server => server.Id == view.Primary);
        var backup = alive.Find(server => server.Id == view.Backup);
        if (view.Number == 0)
            return "a server pings";
        if (primary is null)
        {
            // The primary is dead, so its acknowledgement must have arrived already. LifeWatch.IsAcknowledged tests that, whereas
            // Watch.IsAcknowledged would also count a lost ping. A view service may also wait until the backup has pinged with the view's
            // number, which a backup that was frozen in an earlier view never does.
            bool isBackupReady = backup is not null && (backup.IsAcknowledging || backup.FrozenViewNumber >= view.Number);
            return isBackupReady && _cluster.Watch.LifeWatch.IsAcknowledged(view) ? "the primary has acknowledged it, and is dead" : null;
        }

        if (view.Backup is not null)
            return backup is null ? "the backup is dead" : null;
        // The primary is alive and has no backup. An idle server must be added if the acknowledgement will come with the next ping (the
        // primary isn't frozen), or has arrived already.
        return alive.Count > 1 && (primary.IsAcknowledging || _cluster.Watch.LifeWatch.IsAcknowledged(view))
            ? "an idle server is alive"
            : null;
    }

    // Returns a server, usually one of the current view.
    private Pinger PickServer() => Dice.OneOf(Newest.Primary, Newest.Primary, Newest.Backup, Newest.Backup, null) is { } id
        ? _servers.Single(server => server.Node.Address == id.Address)
        : Dice.Pick(_servers);

    // Delivers duplicates of some earlier pings, which may carry an outdated view number or come from a server that is now dead.
    private void DeliverOldPings()
    {
        foreach (var old in Dice.Shuffled(_oldPings).Take(Dice.Pick(ViewOdds.OldPingCounts)))
            Messages.Deliver(old);
    }
}

/// <summary>The probabilities, counts and times with which <see cref="ViewSearch"/> generates random steps.</summary>
/// <remarks>The values are heuristics that decide how often a trial reaches a bug. Changing one changes the trials of existing seeds. From
/// an array, one element is picked at random. A trial has a few rounds of <i>moves</i>, each of which is one fault or one change in a
/// server's behavior.</remarks>
internal static class ViewOdds
{
    public const int RoundsMax = 3;
    public const int MovesMin = 2;
    public const int MovesMax = 6;

    // Before each move, one ping per server is saved from among this many latest messages, to be delivered again later.
    public const int RecentMessages = 12;

    // Trials that end with HealthyAsync, which finds a view service that takes longer and longer to notice a death.
    public const int HealthyEndingPercent = 12;

    // Stress trials. They find acknowledgements and waits that expire, and tables that can hold only a limited number of restarts.
    public const int LargeTrialPercent = 10;

    // The waits after a move. Each chance applies only if no earlier wait was chosen. The next move then comes:
    // - WaitForViewPercent: right after a new view.
    // - ShortWaitPercent: around the time at which a silent server counts as dead (Pace.Death, 500 ms).
    // - LongWaitPercent: after all deaths must have been noticed. So LongWaitTime must exceed Pace.Death + Rules.NextView.Limit (3 s).
    public const int WaitForViewPercent = 30;
    public const int ShortWaitPercent = 60;
    public const int LongWaitPercent = 40;
    public static readonly int[] ShortWaitMillisecondsMax = [150, 400, 900];
    public static readonly TimeSpan LongWaitTime = 3300.Milliseconds();

    // The wait after each server starts pinging. The next server comes either before or after the view is acknowledged.
    public static readonly int[] StartMilliseconds = [100, 100, 250, 400];

    // The longest cut of a server, in ping intervals. Short cuts find a view service that declares a death too early.
    public static readonly int[] LostPingsMax = [2, 2, 9];

    // Jumps of the view service's clock find a timeout that is measured by the time of day.
    public static readonly int[] JumpSeconds = [-3600, -1, 1, 3600];

    // The number of old pings that are delivered again at once. They find a death that an old ping undoes.
    public static readonly int[] OldPingCounts = [1, 3, 6];

    // The rate and the maximum number of random faults in the middle of steps, such as lost pings. Each round picks one value of each.
    public static readonly int[] FaultsPerMille = [0, 15, 80];
    public static readonly int[] FaultCounts = [1, 3];
}
