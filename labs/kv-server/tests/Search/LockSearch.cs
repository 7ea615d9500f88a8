namespace Labs.KvServerLab.Tests;

/// <summary>The search of part C: holders on several clients acquire and release locks.</summary>
/// <remarks>The cluster checks that a lock has only one holder. At the end, every holder that waits must get its turn, unless a client may
/// have crashed with the lock.</remarks>
internal sealed class LockSearch : ClientSearch
{
    private const int HoldersOfAClient = 3;

    // Timers that each acquisition leaves behind must outnumber those of the plan.
    private const int TurnsBeforeIdle = 40;

    private readonly Action<int, KvClient, string> _acquire;
    private readonly Action<int, KvClient, string> _release;
    private readonly Action<KvClient, string> _takeTurn;
    private readonly Action _race;

    // The holders that wait for a lock, hold it or release it.
    private readonly List<Holder> _holders = [];
    private readonly List<string> _used = [];

    // The locks that a client may have had when it crashed.
    private readonly HashSet<string> _lost = [];

    private IReadOnlyList<string>? _names;
    private int _holdersEach;
    private int _acquisitions;
    private bool _endsWithRace;

    public LockSearch(KvCluster cluster)
        : base(cluster, isReliable: false)
    {
        var (number, client) = (StepWord.Number(0, HoldersOfAClient - 1), StepWord.OneOf(cluster.Clients));
        _acquire = Steps.Define("holder {} of {} acquires the lock {}", number, client, StepWord.Text, Acquire);
        _release = Steps.Define("holder {} of {} releases the lock {}", number, client, StepWord.Text, Release);
        _takeTurn = Steps.Define("{} acquires and releases the lock {}", client, StepWord.Text, TakeTurn);
        _race = Steps.Passive.Define("after the repair, all clients race for a new lock", () => _endsWithRace = true);
        Faults.Changed += (harm, node, begins) =>
        {
            if (harm == Harm.Crash && begins)
                Crashed(node);
        };
        DefineStart("two clients take turns with a lock", () => TakeTurns((0, cluster.Clients[0]), (0, cluster.Clients[1])));
        DefineStart("two holders on one client take turns with a lock", () => TakeTurns((0, cluster.Clients[0]), (1, cluster.Clients[0])));
        NameSituations();
        Endings.Quiet(Odds.QuietHolders, KeepLocksAsync);
        // A lock's name is only a key, and the other searches have long keys.
        DefineEndings(Dimensions.All & ~Dimensions.Lengths, Odds.LargeLockTrial);
    }

    private enum Phase
    {
        Acquiring,
        Holding,
        Releasing,
    }

    protected override IReadOnlyList<int> Timeouts => Odds.LockTimeouts;

    // A lock is used very often, or one client holds it for a long time while another one waits.
    protected override void DrawLargeStart()
    {
        if (Scale.Drawn is not (Dimensions.Repetitions or Dimensions.Durations) || !Dice.Chance(Odds.LargeStart))
            return;
        var clients = Dice.Shuffled(Cluster.Clients);
        if (Scale.Drawn == Dimensions.Repetitions)
        {
            _takeTurn(clients[0], "l");
        }
        else
        {
            _acquire(0, clients[0], "l");
            _acquire(0, clients[1], "l");
        }

        Scale.DrawNow();
    }

    protected override void DrawStyle()
    {
        base.DrawStyle();
        _names ??= Dice.Chance(Odds.UnusualNames) ? [.. Dice.Shuffled(Dice.Pick(UnusualTexts.Groups)).Take(Odds.UnusualNameCount)] : ["l"];
        _holdersEach = Dice.Between(1, HoldersOfAClient);
        if (Dice.Chance(Odds.NoCrashes))
            RandomFaults.Harms = [.. RandomFaults.Harms.Select(harm => harm == Harm.Crash ? Harm.Lose : harm)];
        if (!_endsWithRace && Dice.Chance(Odds.Race))
            _race();
    }

    protected override void DrawWork(bool isAtPoint)
    {
        if (_holders.FindAll(holder => holder.Phase == Phase.Holding && IsReady(holder.Client)) is { Count: > 0 } holding
            && Dice.Chance(Odds.ReleasePerHolder * _holders.Count))
        {
            var holder = Dice.Pick(holding);
            if (!isAtPoint && Dice.Chance(_holders.Count > 1 ? Odds.TakeAgainAmongOthers : Odds.TakeAgainAlone))
                TakeAgain(holder);
            else
                _release(holder.Number, holder.Client, holder.Name);
            return;
        }

        var (number, name) = (Dice.Between(0, _holdersEach - 1), Dice.Pick(_names!));
        var client = Dice.Pick(Cluster.Clients);
        if (IsReady(client) && Find(number, client, name) is null && _holders.Count < Odds.BusyHoldersMax
            && _acquisitions++ < Odds.AcquisitionsMax)
        {
            _acquire(number, client, name);
        }
    }

    protected override async Task FinishAsync()
    {
        Repair();
        Cluster.EndFaults();
        await Cluster.FinishAsync([.. _holders.Where(holder => holder.Phase == Phase.Releasing).Select(holder => holder.Done.Task)]);
        var turns = _holders.ConvertAll(holder => (holder.Name, Done: Cluster.RunAsync(() => TakeLastTurnAsync(holder))));
        await Cluster.WithinAsync(
            Rules.EverybodysTurn,
            "every client to finish with the lock",
            "after the end of all faults",
            Task.WhenAll(turns.Where(turn => !_lost.Contains(turn.Name)).Select(turn => turn.Done)));
        if (_endsWithRace && _lost.Count == 0)
            await RaceAsync("race", holdersEach: 1);
        foreach (string name in _used.Where(name => !_lost.Contains(name)))
            await Cluster.GetsLockAsync(Cluster.Clients[^1], name);
        await (_lost.Count == 0 ? StaysQuietAsync() : Cluster.PassAsync(100.Milliseconds()));
    }

    protected override async Task WorkAsync(KvClient client, bool hasBadLink)
    {
        var rule = hasBadLink ? Rules.BadLinks : Rules.FreeLock;
        string what = hasBadLink ? "a lock operation on a bad link" : "a lock operation while another client is away";
        string name = $"lock of {client}";
        // A plan can use any name.
        while (_used.Contains(name))
            name += "'";
        await Cluster.WithinAsync(rule, what, $"{client} acquires \"{name}\"", client.AcquireAsync(name));
        await Cluster.WithinAsync(rule, what, $"{client} releases \"{name}\"", client.ReleaseAsync(name));
    }

    protected override async Task CheckBudgetsAsync()
    {
        // Clients that wait for a lost lock keep sending requests.
        if (_lost.Count > 0)
            return;
        await RaceAsync("busy", HoldersOfAClient);
        long idle = await Cluster.CountIdleTurnsAsync();
        var first = Cluster.Clients[0];
        for (int turn = 0; turn < TurnsBeforeIdle; turn++)
        {
            await Cluster.GetsLockAsync(first, "busy");
            await Cluster.ReleasesLockAsync(first, "busy");
        }

        await Cluster.StaysIdleAsync(idle);
        await Cluster.GetsLockAsync(first, "busy");
        long calls = Cluster.Network.Calls;
        var waiting = Cluster.RunAsync(() => Cluster.Clients[1].AcquireAsync("busy"));
        await Cluster.PassAsync(10.Seconds());
        // One client may be above the average, so it gets the requests of two.
        Rules.RequestsWhileWaiting.Times(2).Check(World, Cluster.Network.Calls - calls, "requests from a client that waits 10 s for a lock");
        await Cluster.ReleasesLockAsync(first, "busy");
        await Cluster.WithinAsync(Rules.FreeLock, "a lock that was released", "\"busy\"", waiting);
    }

    // No holder releases its lock. Each free lock must go to a waiting client, and a client that has its lock needs no more requests.
    private async Task KeepLocksAsync()
    {
        Cluster.EndFaults();
        await Cluster.FinishAsync([.. _holders.Where(holder => holder.Phase == Phase.Releasing).Select(holder => holder.Done.Task)]);
        var wanted = _holders.Where(holder => !_lost.Contains(holder.Name)).GroupBy(holder => holder.Name);
        await Cluster.WithinAsync(
            Rules.EverybodysTurn,
            "a waiting client to acquire each free lock",
            "after the end of all faults",
            Task.WhenAll(wanted.Select(rivals => Task.WhenAny(rivals.Select(holder => holder.Acquired.Task)))));
        if (_holders.TrueForAll(holder => holder.Phase == Phase.Holding))
            await StaysQuietAsync();
    }

    // Each holder releases the lock at once, so it is free again when the others learn that they have lost.
    private async Task RaceAsync(string name, int holdersEach)
    {
        var waiting = (
            from client in Cluster.Clients
            from number in Enumerable.Range(0, holdersEach)
            select (Client: client, Number: number, Has: Cluster.RunAsync(() => client.AcquireAsync(name, number)))).ToList();
        var (limit, what) = (Rules.EverybodysTurn, "a lock that several clients want");
        while (waiting.Count > 0)
        {
            await Cluster.WithinAsync(limit, what, $"\"{name}\"", Task.WhenAny(waiting.Select(one => one.Has)));
            var winner = waiting.Find(one => one.Has.IsCompleted);
            waiting.Remove(winner);
            await Cluster.WithinAsync(
                Rules.FreeLock, "a release to return", $"{winner.Client}", winner.Client.ReleaseAsync(name, winner.Number));
            (limit, what) = (Rules.FreeLock, "a lock that was released");
        }
    }

    // What remains of a release must not free the next turn of the same holder for a rival.
    private void TakeAgain(Holder holder)
    {
        if (Dice.Chance(Odds.LossInRelease))
            (RandomFaults.Harms, RandomFaults.PerMille, RandomFaults.Left) = ([Harm.Lose], Odds.FaultsPerMille[^1], 1);
        _release(holder.Number, holder.Client, holder.Name);
        for (int left = Odds.WaitsForRelease; left > 0 && _holders.Contains(holder); left--)
            Time.Wait(Odds.ReleaseWaitMilliseconds.Milliseconds());
        if (_holders.Contains(holder) || _acquisitions++ >= Odds.AcquisitionsMax)
            return;
        _acquire(holder.Number, holder.Client, holder.Name);
        if (_holders.Count > 1)
            return;
        _acquire(0, Dice.Pick(Cluster.Clients), holder.Name);
        Time.Wait(Dice.Pick(Odds.RivalMilliseconds).Milliseconds());
    }

    private Holder? Find(int number, KvClient client, string name) =>
        _holders.Find(holder => (holder.Number, holder.Client, holder.Name) == (number, client, name));

    private void Acquire(int number, KvClient client, string name)
    {
        // A lock can't use a key in which the tests have stored a value.
        if (!IsReady(client) || Find(number, client, name) is not null || Cluster.History.KnownKeys.Contains(name))
            return;
        var holder = new Holder(number, client, name)
        {
            Behind = _holders.Find(other => other.Name == name && other.Phase == Phase.Holding),
        };
        _holders.Add(holder);
        if (!_used.Contains(name))
            _used.Add(name);
        Begin(client, async () =>
        {
            // The client may have crashed and restarted in this instant.
            if (!_holders.Contains(holder))
                return;
            var acquire = client.AcquireAsync(name, number);
            World.NotePromise(holder.Acquired.Task, acquire);
            await acquire;
            holder.Phase = Phase.Holding;
            holder.Acquired.SetResult();
        });
    }

    private void Release(int number, KvClient client, string name)
    {
        if (!IsReady(client) || Find(number, client, name) is not { Phase: Phase.Holding } holder)
            return;
        holder.Phase = Phase.Releasing;
        Begin(client, () => _holders.Contains(holder) ? ReleaseAsync(holder) : Task.CompletedTask);
    }

    private void TakeTurn(KvClient client, string name)
    {
        Acquire(0, client, name);
        Time.WaitUntil(Rules.FreeLock.Limit, () => Find(0, client, name) is not { Phase: Phase.Acquiring });
        Release(0, client, name);
    }

    private async Task ReleaseAsync(Holder holder)
    {
        var release = holder.Client.ReleaseAsync(holder.Name, holder.Number);
        World.NotePromise(holder.Done.Task, release);
        await release;
        _holders.Remove(holder);
        holder.Done.SetResult();
    }

    private async Task TakeLastTurnAsync(Holder holder)
    {
        await holder.Acquired.Task;
        await ReleaseAsync(holder);
    }

    // A holder can't have taken the lock if another one has held it all the time.
    private void Crashed(SimulatedNode node)
    {
        _lost.UnionWith(_holders
            .Where(holder => holder.Client.Node == node && holder is not { Phase: Phase.Acquiring, Behind.Phase: Phase.Holding })
            .Select(holder => holder.Name));
        _holders.RemoveAll(holder => holder.Client.Node == node);
    }

    private void TakeTurns((int Number, KvClient Client) first, (int Number, KvClient Client) second)
    {
        _acquire(first.Number, first.Client, "l");
        _acquire(second.Number, second.Client, "l");
        foreach (var (number, client) in new[] { first, second })
        {
            Time.Wait(150.Milliseconds());
            _release(number, client, "l");
        }

        Time.Wait(150.Milliseconds());
    }

    private void NameSituations()
    {
        Sometimes("a lock has its next holder before the release has returned", _ => Pairs().Any(
            pair => (pair.One.Phase, pair.Other.Phase) == (Phase.Releasing, Phase.Holding)));
        Sometimes("two holders on one client wait for the same lock", _ => Pairs().Any(
            pair => pair.One.Client == pair.Other.Client && (pair.One.Phase, pair.Other.Phase) == (Phase.Acquiring, Phase.Acquiring)));
        Sometimes("a client may have crashed with a lock", _ => _lost.Count > 0);
        Sometimes("a restarted client waits for a lock that is lost", _ => _holders.Exists(
            holder => _lost.Contains(holder.Name) && holder.Client.Node.Incarnation > Cluster.Server.Incarnation));

        IEnumerable<(Holder One, Holder Other)> Pairs() => _holders.GroupBy(holder => holder.Name)
            .SelectMany(rivals => rivals.SelectMany(one => rivals.Where(other => other != one).Select(other => (one, other))));
    }

    // One turn of a holder, from its call of AcquireAsync until its release has returned.
    private sealed class Holder(int number, KvClient client, string name)
    {
        public int Number => number;

        public KvClient Client => client;

        public string Name => name;

        public Phase Phase { get; set; }

        /// <summary>The holder that had the lock when this one began to wait.</summary>
        public Holder? Behind { get; init; }

        public TaskCompletionSource Acquired { get; } = new();

        public TaskCompletionSource Done { get; } = new();
    }
}
