namespace Labs.PrimaryBackupLab.Tests;

/// <summary>The search in part A. Servers ping, fall silent, restart and withhold acknowledgements, while the clocks run.</summary>
/// <remarks>The view service never crashes. At the end, it must make each change that the rules demand, and no other.</remarks>
internal sealed class ViewSearch : PlanSearch
{
    private readonly ViewCluster _cluster;
    private readonly IReadOnlyList<Pinger> _all;
    private readonly Action<Pinger> _start;
    private readonly Action<Pinger> _stop;
    private readonly Action<Pinger> _freeze;
    private readonly Action<Pinger> _thaw;
    private readonly Action<TimeSpan> _awaitView;
    private readonly List<SearchMessage> _oldPings = [];

    public ViewSearch(ViewCluster cluster)
        : base(cluster)
    {
        (_cluster, _all) = (cluster, cluster.Servers);
        RandomFaults.Timeout = Pace.Death;
        Faults.Allow(Harm.Crash | Harm.Cut | Harm.Messages, _all.Select(server => server.Node));
        Faults.Allow(Harm.Pause | Harm.Cut | Harm.Drift | Harm.Jump, cluster.ViewService);
        cluster.Watch.Lives.LateUntil = TimeSpan.Zero;
        Faults.Changed = (harm, _, _) =>
        {
            if (Delays(harm))
                cluster.Watch.Lives.LateUntil = Faults.InForce.Any(fault => Delays(fault.Harm)) ? TimeSpan.MaxValue : World.Now;
        };

        var server = StepWord.Choice("SERVER", _all, one => $"{one}");
        _start = Steps.Define("{} starts pinging", server, one => one.IsPinging = true);
        _stop = Steps.Define("{} stops pinging", server, one => one.IsPinging = false);
        _freeze = Steps.Define("{} stops acknowledging new views", server, one => one.Freeze(Newest.Number));
        _thaw = Steps.Define("{} acknowledges views again", server, one => one.Thaw());
        _awaitView = Steps.Passive.Define("wait for the next view, at most {}", StepWord.Time, time =>
        {
            var number = Newest.Number;
            Time.WaitUntil(time, () => Newest.Number > number);
        });

        Sometimes("a backup has become the primary", _ => Newest is { Number: > 2 } view && view.Primary?.Address != _all[0].Node.Address);
        Sometimes("the primary of a view has crashed before it acknowledged it", _ =>
            Newest is { Primary: not null } view && !_all.Any(one => one.Id == view.Primary) && !cluster.Watch.IsAcknowledged(view));
        Sometimes("a view has two lives of one server", _ => Newest.Backup is { } backup && backup.Address == Newest.Primary?.Address);

        // The usual end is already a quiet one, and servers that have stopped pinging stay away in it.
        Endings.HealthyAgain(ViewOdds.HealthyEnding, HealthyAsync);
        Scale.Allow(Dimensions.Repetitions | Dimensions.Losses | Dimensions.Durations, ViewOdds.Large);

        static bool Delays(Harm harm) => harm is Harm.Hold or Harm.Duplicate or Harm.Pause;
    }

    private View Newest => _cluster.Watch.Newest;

    protected override void Draw()
    {
        foreach (var server in _all.Take(Dice.Between(1, _all.Count)))
        {
            _start(server);
            Time.Wait(Dice.Pick(ViewOdds.StartMilliseconds).Milliseconds());
        }

        for (var rounds = Dice.Between(1, ViewOdds.RoundsMax); rounds > 0; rounds--)
        {
            RandomFaults.DrawStyle();
            (RandomFaults.PerMille, RandomFaults.Left) = (Dice.Pick(ViewOdds.FaultsPerMille), Dice.Pick(ViewOdds.FaultCounts));
            List<Action> moves = [() => _start(Dice.Pick(_all)), .. Dice.SomeOf<Action>(
                () => _stop(Pick()),
                () => _stop(Pick()),
                () => Faults.CutOff(Pick().Node, Dice.Between(Pace.Ping, Dice.Pick(ViewOdds.LostPingsMax) * Pace.Ping)),
                () => Faults.Crash(Pick().Node, TimeSpan.Zero),
                () => _freeze(Pick()),
                () => _freeze(Pick()),
                () => _thaw(Pick()),
                () => RandomFaults.HarmNode(Pick().Node),
                () => RandomFaults.HarmNode(_cluster.ViewService),
                () => Faults.Jump(_cluster.ViewService, Dice.Pick(ViewOdds.JumpSeconds)),
                DeliverOld,
                DeliverOld)];
            for (var left = Dice.Between(ViewOdds.MovesMin, ViewOdds.MovesMax); left > 0; left--)
            {
                _oldPings.AddRange(Messages.All.TakeLast(ViewOdds.RecentMessages)
                    .Where(message => message is { Type: nameof(Ping), IsReply: false }).DistinctBy(ping => ping.From));
                Dice.Pick(moves)();
                if (Dice.Chance(ViewOdds.WaitForView))
                    _awaitView(Rules.NextView.Limit);
                else if (Dice.Chance(ViewOdds.ShortWait))
                    Time.Wait(Dice.Between(1.Milliseconds(), Dice.Pick(ViewOdds.ShortWaitMillisecondsMax).Milliseconds()));
                else if (Dice.Chance(ViewOdds.LongWait))
                    Time.Wait(ViewOdds.LongWaitTime);
            }
        }

        // By now, the view often must not change anymore, however much time passes.
        if (Scale.Drawn == Dimensions.Durations)
            Scale.DrawNow();
    }

    protected override async Task FinishAsync()
    {
        Repair();
        if (!_all.Any(server => server.IsPinging))
            _all[0].IsPinging = true;
        // Late pings can keep a dead server alive for a moment. Then one change can make up to two more necessary.
        await _cluster.PassAsync(Pace.Death);
        await _cluster.UntilAsync(
            Rules.NextView.Plus(2 * Rules.NextView.Limit),
            "a view that needs no change",
            _cluster.ViewAsync,
            view => DueChange(view) is null,
            view => $"{ViewWatch.Say(view)}, but {DueChange(view)}");
    }

    // The usual end allows time for three changes. A single one must be as quick as before the faults.
    private async Task HealthyAsync()
    {
        await _cluster.PassAsync(Rules.NextView.Limit);
        var view = await _cluster.ViewAsync();
        var alive = _all.Where(server => server.IsPinging).ToList();
        if (!alive.Exists(server => server.Id == view.Primary) || alive.Find(server => server.Id == view.Backup) is not { } backup)
            return;
        backup.IsPinging = false;
        await _cluster.UntilAsync(
            Rules.NextViewAfterStep,
            "a view without the dead backup",
            _cluster.ViewAsync,
            now => now.Backup != view.Backup,
            ViewWatch.Say);
    }

    private string? DueChange(View view)
    {
        var alive = _all.Where(server => server.IsPinging).ToList();
        var primary = alive.Find(server => server.Id == view.Primary);
        var backup = alive.Find(server => server.Id == view.Backup);
        if (view.Number == 0)
            return "a server pings";
        if (primary is null)
        {
            // A view service may wait until the backup, too, has pinged with the view's number.
            bool isBackupReady = backup is not null && (backup.IsAcknowledging || backup.Frozen >= view.Number);
            return isBackupReady && _cluster.Watch.Lives.IsAcknowledged(view) ? "the primary has acknowledged it, and is dead" : null;
        }

        if (view.Backup is not null)
            return backup is null ? "the backup is dead" : null;
        return alive.Count > 1 && (primary.IsAcknowledging || _cluster.Watch.Lives.IsAcknowledged(view)) ? "an idle server is alive" : null;
    }

    // Returns a server, usually one of the current view.
    private Pinger Pick() => Dice.OneOf(Newest.Primary, Newest.Primary, Newest.Backup, Newest.Backup, null) is { } id
        ? _all.Single(server => server.Node.Address == id.Address)
        : Dice.Pick(_all);

    // A ping from before an earlier move arrives once more.
    private void DeliverOld()
    {
        foreach (var old in Dice.Shuffled(_oldPings).Take(Dice.Pick(ViewOdds.OldPings)))
            Messages.Deliver(old);
    }
}

/// <summary>The probabilities with which <see cref="ViewSearch"/> draws, in percent unless the name says otherwise.</summary>
internal static class ViewOdds
{
    public const int RoundsMax = 3;
    public const int MovesMin = 2;
    public const int MovesMax = 6;

    // Each move keeps one ping of each server from this many messages, to deliver it again later.
    public const int RecentMessages = 12;

    // A service that notices a death later and later.
    public const int HealthyEnding = 12;

    // Acknowledgements and waits that expire, and tables that hold only some lives.
    public const int Large = 10;

    // The waits after a move, in this order: the next move hits a new view, comes around a death, or after all deaths are certain.
    public const int WaitForView = 30;
    public const int ShortWait = 60;
    public const int LongWait = 40;
    public static readonly int[] ShortWaitMillisecondsMax = [150, 400, 900];
    public static readonly TimeSpan LongWaitTime = 3300.Milliseconds();

    // The next server comes before or after the view was acknowledged.
    public static readonly int[] StartMilliseconds = [100, 100, 250, 400];

    // A death that comes too early, by the time of day, or is undone by an old ping.
    public static readonly int[] LostPingsMax = [2, 2, 9];
    public static readonly int[] JumpSeconds = [-3600, -1, 1, 3600];
    public static readonly int[] OldPings = [1, 3, 6];

    // Lost, late and repeated pings. Each round draws one value from each list.
    public static readonly int[] FaultsPerMille = [0, 15, 80];
    public static readonly int[] FaultCounts = [1, 3];
}
