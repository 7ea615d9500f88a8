using Labs.Checking;
using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A search in a key/value service whose clients get, put and append, while the clocks run.</summary>
/// <remarks>It has the steps of the clients, and draws their input, their faults and the waits between steps. A lab adds its fault model,
/// the faults of its servers, and the end of the run.</remarks>
public abstract class KvSearch : PlanSearch
{
    private const int RepeatsMax = 600;
    private const int KeysMax = 6;
    private const int ReadsMax = 100;
    private const int RecentMessages = 500;

    private readonly ClientHistory _history;
    private readonly HashSet<string> _repeatedTypes = [];
    private readonly List<(string Key, string Value)> _puts = [];
    private readonly Action<KvClient, string, string, int> _appendOften;
    private readonly Action<KvClient, string, string, int> _restartOften;
    private string[] _keys = ["k"];
    private IReadOnlyList<string> _values = [];
    private IReadOnlyList<OperationKind> _kinds = [OperationKind.Get, OperationKind.Append];
    private (int Race, int LostAnswer, int EarlierRequest) _percent;
    private (SimulatedNode? From, SimulatedNode? To, TimeSpan Most, int Left) _slow;
    private KvClient? _unanswered;
    private string? _key;
    private int _newKeyPercent;
    private int _oldValuePercent;
    private int _racesLeft;
    private int _written;

    /// <summary>Creates a search that allows no faults yet.</summary>
    /// <param name="cluster">The cluster. Its operations get no time limit.</param>
    /// <param name="servers">The nodes that answer operations.</param>
    /// <param name="clients">The clients.</param>
    /// <param name="history">The history of the clients.</param>
    protected KvSearch(Cluster cluster, IReadOnlyList<SimulatedNode> servers, IReadOnlyList<KvClient> clients, ClientHistory history)
        : base(cluster)
    {
        (Servers, Clients, _history, cluster.Patience) = (servers, clients, history, null);
        var (client, text, times) = (StepWord.OneOf(clients), StepWord.Text, StepWord.Number(1, RepeatsMax));
        Get = Steps.Define("{} gets {}", client, text, (one, key) => Operate(one, () => one.GetAsync(key)));
        Put = Steps.Define("{} puts {} in {}", client, text, text, (one, value, key) => Operate(one, () => one.PutAsync(key, value)));
        Append = Steps.Define("{} appends {} to {}", client, text, text, (one, value, key) =>
            Operate(one, () => one.AppendAsync(key, value)));
        _appendOften = Steps.Define("{} appends {} to {}, {} times", client, text, text, times, (one, value, key, count) =>
            Repeat(one, count, () => Append(one, value, key)));
        _restartOften = Steps.Define("{} restarts and appends {} to {}, {} times", client, text, text, times, (one, value, key, count) =>
            Repeat(one, count, () =>
            {
                Faults.Crash(one.Node, TimeSpan.Zero);
                Append(one, value, key);
            }));
        Await = Steps.Passive.Define("wait for the answer to {}, at most {}", client, StepWord.Time, (one, time) =>
            Time.WaitUntil(time, () => IsReady(one)));
    }

    /// <summary>The nodes that answer operations.</summary>
    protected IReadOnlyList<SimulatedNode> Servers { get; }

    /// <summary>A client that gets only the operations that are drawn for it by name.</summary>
    protected KvClient? Reserved { get; set; }

    /// <summary>The clients.</summary>
    protected IReadOnlyList<KvClient> Clients { get; }

    /// <summary>The step in which a client begins to get a key.</summary>
    protected Action<KvClient, string> Get { get; }

    /// <summary>The step in which a client begins to put a value (the first text) in a key.</summary>
    protected Action<KvClient, string, string> Put { get; }

    /// <summary>The step in which a client begins to append a value (the first text) to a key.</summary>
    protected Action<KvClient, string, string> Append { get; }

    /// <summary>The step that lets time pass until a client is ready, or the time is over.</summary>
    protected Action<KvClient, TimeSpan> Await { get; }

    /// <summary>Draws the keys and values of a trial: one key or many, plain or unusual, and values that differ or repeat.</summary>
    /// <param name="mayRepeat">Whether values may repeat. If not, they are <c>[1]</c>, <c>[2]</c> and so on.</param>
    protected void DrawInput(bool mayRepeat = true)
    {
        _keys = Dice.Chance(KvOdds.UnusualKeys)
            ? [.. Dice.Shuffled(Dice.Pick(UnusualTexts.Groups)).Take(Dice.Pick(KvOdds.UnusualKeyCounts))]
            : ((string[])["k", "K", "m"])[..Dice.Pick(KvOdds.PlainKeyCounts)];
        _values = !mayRepeat || Dice.Chance(KvOdds.UniqueValues) ? []
            : Dice.Chance(KvOdds.TwoValues) ? ["x", Dice.OneOf("y", "y", "")]
            : ["", .. Dice.Shuffled(UnusualTexts.All).Take(KvOdds.UnusualValueCount)];
        (_newKeyPercent, _oldValuePercent) = (Dice.Pick(KvOdds.NewKey), mayRepeat ? Dice.Pick(KvOdds.OldValue) : 0);
    }

    /// <summary>Draws the style of the next steps: the kinds of operation, and what happens at points.</summary>
    protected void DrawStyle()
    {
        RandomFaults.DrawStyle();
        (RandomFaults.PerMille, RandomFaults.Left) = (Dice.Pick(KvOdds.FaultsPerMille), Dice.Pick(KvOdds.FaultCounts));
        _kinds = [OperationKind.Get, .. Dice.OneOf<OperationKind[]>(
            [OperationKind.Append],
            [OperationKind.Append, OperationKind.Append],
            [OperationKind.Put],
            [OperationKind.Put, OperationKind.Append])];
        _percent = (Dice.Pick(KvOdds.Race), Dice.Pick(KvOdds.LostAnswer), Dice.Pick(KvOdds.EarlierRequest));
        (_racesLeft, _slow) = (KvOdds.RacesMax, default);
        _repeatedTypes.Clear();
    }

    /// <summary>Lets no more steps happen at points, until the next style is drawn.</summary>
    protected void DrawNothingAtPoints() => (RandomFaults.Left, _percent, _slow) = (0, default, default);

    /// <summary>Draws the usual faults, and also late messages, operations that race with others, and answers that don't arrive.</summary>
    protected override void DrawAt(SearchPoint point)
    {
        base.DrawAt(point);
        if (point.Message is not { } message)
            return;
        if (_slow.Left > 0 && (message.From, message.To) == (_slow.From, _slow.To) && Dice.Chance(KvOdds.LateOnSlowLink))
        {
            _slow.Left--;
            Messages.Hold(Dice.Between(_slow.Most / 4, _slow.Most));
        }

        if (point.IsIdle)
            return;
        if (message.IsReply && Servers.Contains(message.From) && Clients.Any(client => client.Node == message.To)
            && (message.To == _unanswered?.Node || Dice.Chance(_percent.LostAnswer)))
        {
            // Anything can happen to the service before the client repeats its request.
            (_percent.LostAnswer, _unanswered) = (0, null);
            Messages.Lose();
            Faults.CutOff(message.To, SearchFaults.Forever);
        }
        else if (Dice.Chance(_percent.Race) && _racesLeft-- > 0)
        {
            DrawOperation();
        }
        else if (Dice.Chance(_percent.EarlierRequest) && Predecessor(message) is { } earlier)
        {
            // An earlier request of the same type arrives first.
            Messages.Deliver(earlier);
        }
    }

    /// <summary>Lets the next messages from one node to another be late.</summary>
    protected void DrawSlowLink(SimulatedNode from, SimulatedNode to) =>
        _slow = (from, to, Dice.Pick(KvOdds.SlowLinkMilliseconds).Milliseconds(), Dice.Pick(KvOdds.SlowLinkMessages));

    /// <summary>Draws an operation of a client that is ready, if there is one.</summary>
    protected void DrawOperation() => DrawOperation(AnyReady());

    /// <summary>Draws an operation of a client, if it is ready.</summary>
    /// <param name="client">The client.</param>
    /// <param name="isWrite">Whether it is a write or a get; by default, any.</param>
    /// <param name="within">The time for which the plan waits for the answer.</param>
    protected void DrawOperation(KvClient? client, bool? isWrite = null, TimeSpan within = default)
    {
        if (client is null || !IsReady(client))
            return;
        var kind = isWrite == false ? OperationKind.Get : _kinds[Dice.Between(isWrite == true ? 1 : 0, _kinds.Count - 1)];
        if (kind != OperationKind.Get && _keys.Length < KeysMax && Dice.Chance(_newKeyPercent))
            _keys = [.. _keys, _key = $"k{_keys.Length}"];
        else if (Dice.Chance(KvOdds.OtherKey) || _key is null)
            _key = Dice.Pick(_keys);
        if (kind == OperationKind.Get)
            Get(client, _key);
        else if (kind == OperationKind.Put)
            DrawPut(client, _key);
        else
            Append(client, NextValue(), _key);
        if (within > TimeSpan.Zero && !IsReady(client))
            Await(client, within);
    }

    /// <summary>Draws an operation whose answer is lost. Its client is cut off, and can repeat it only after something else has
    /// happened.</summary>
    protected void DrawRetry(Action meanwhile)
    {
        ArgumentNullException.ThrowIfNull(meanwhile);
        if (AnyReady() is not { } client)
            return;
        DrawOperation(_unanswered = client, Dice.Chance(KvOdds.RetryOfWrite));
        if (Dice.Chance(KvOdds.OperationBeforeRetry))
            DrawOperation();
        meanwhile();
        DrawEndOfRetry(client);
    }

    /// <summary>Draws an append whose answer is lost, and which its client can repeat only after a long time or after many other
    /// operations. Does nothing unless <see cref="PlanSearch.Scale"/> has made the trial large in one of these ways.</summary>
    /// <remarks>It finds filters for duplicates that expire, or that hold only some clients. Call it once, while the service
    /// works.</remarks>
    protected void DrawLateRetry()
    {
        if (Scale.Drawn is not (Dimensions.Durations or Dimensions.Repetitions) || AnyReady() is not { } client)
            return;
        Append(_unanswered = client, NextValue(), _key ??= _keys[0]);
        DrawOperation(AnyReady(), isWrite: false, 3 * RandomFaults.Timeout);
        // A put in the same key would hide that the append is executed twice, so the repeated operation has its own key.
        if (AnyReady() is { } other)
            Put(other, NextValue(), "other");
        Scale.DrawNow();
        DrawEndOfRetry(client);
    }

    /// <summary>Draws a long run of operations: those of one clerk, or of a new clerk each.</summary>
    /// <remarks>A search that allows <see cref="Dimensions.Repetitions"/> doesn't need it.</remarks>
    /// <param name="count">The number of operations, up to 600.</param>
    protected void DrawCrowd(int count)
    {
        if (AnyReady() is { } client)
            (Dice.Chance(KvOdds.CrowdOfNewClerks) ? _restartOften : _appendOften)(client, ".", "crowd", count);
    }

    /// <summary>Lets any client get each key, for as long as it gets answers.</summary>
    protected void DrawReads() => DrawReads(AnyReady());

    /// <summary>Lets this client get each key, for as long as it gets answers.</summary>
    protected void DrawReads(KvClient? client)
    {
        if (client is null)
            return;
        // Each get becomes a line of the plan. The end of the run reads the many keys of a large trial.
        foreach (string key in _history.Keys.Take(ReadsMax).TakeWhile(_ => IsReady(client)))
        {
            Get(client, key);
            if (!IsReady(client))
                Await(client, 3 * RandomFaults.Timeout);
        }
    }

    /// <summary>Draws a wait below, around or above <see cref="RandomFaults.Timeout"/>.</summary>
    protected void DrawWait() =>
        Time.Wait(Dice.Between(1.Milliseconds(), TimeSpan.FromTicks(RandomFaults.Timeout.Ticks * Dice.Pick(KvOdds.WaitPercents) / 100)));

    /// <summary>Draws a wait after which a solution may be tempted to give up, or to forget.</summary>
    /// <remarks>A search that allows <see cref="Dimensions.Durations"/> doesn't need it.</remarks>
    protected void DrawLongWait() => Time.Wait(Dice.Pick(KvOdds.LongWaitSeconds).Seconds());

    /// <summary>Draws a fault of a client.</summary>
    protected void DrawClientFault()
    {
        var node = Dice.Pick(Clients).Node;
        if (Dice.Chance(KvOdds.ClientRestarts))
            Faults.Crash(node, TimeSpan.Zero);
        else if (Dice.Chance(KvOdds.ClientClockJumps))
            Faults.Jump(node, Dice.Pick(KvOdds.JumpSeconds));
        else
            RandomFaults.HarmNode(node);
    }

    /// <summary>Draws old requests that a node gets once more.</summary>
    protected void DrawOldMessages(SimulatedNode node)
    {
        int left = Dice.Pick(KvOdds.OldMessageCounts);
        for (; left > 0 && RandomFaults.OldMessage(node, Dice.Pick(KvOdds.OldMessageAges)) is { } old; left--)
            Messages.Deliver(old);
    }

    /// <summary>Ends the faults of each node with a probability in percent.</summary>
    protected void DrawRecovery(int percent)
    {
        foreach (var node in Faults.InForce.Select(fault => fault.Node).Distinct().ToList().Where(_ => Dice.Chance(percent)))
            Faults.Recover(node);
    }

    /// <summary>Waits for the operations under way, and then lets the first client get each key. Call it after the repair.</summary>
    protected async Task ReadAllAsync()
    {
        await Operations;
        foreach (string key in _history.Keys.DefaultIfEmpty("k"))
            await Clients[0].GetAsync(key);
    }

    /// <summary>Draws a client that is ready and not reserved; <see langword="null"/> if there is none.</summary>
    protected KvClient? AnyReady() =>
        Clients.Where(client => client != Reserved && IsReady(client)).ToList() is { Count: > 0 } ready ? Dice.Pick(ready) : null;

    private void DrawEndOfRetry(KvClient client)
    {
        DrawOperation(AnyReady(), isWrite: true, 3 * RandomFaults.Timeout);
        _unanswered = null;
        Faults.Recover(client.Node);
        Await(client, 3 * RandomFaults.Timeout);
        DrawOperation(client, isWrite: false);
    }

    // A server that has missed some puts may wrongly skip one that brings an old value back.
    private void DrawPut(KvClient client, string key)
    {
        var earlier = _puts.FindAll(put => put.Key == key);
        string value = earlier.Count > 1 && Dice.Chance(_oldValuePercent) ? Dice.Pick(earlier.TakeLast(3).SkipLast(1).ToList()).Value
            : NextValue();
        _puts.Add((key, value));
        Put(client, value, key);
    }

    private string NextValue() => _values.Count > 0 ? Dice.Pick(_values) : $"[{++_written}]";

    // Each type of request is repeated only once in a round, so that frequent types leave room for rare ones.
    private SearchMessage? Predecessor(SearchMessage message) =>
        !message.IsReply && !_repeatedTypes.Contains(message.Type) && Messages.All.TakeLast(RecentMessages).LastOrDefault(
            old => !old.IsReply && (old.To, old.Type) == (message.To, message.Type) && old.Step < message.Step) is { } earlier
        && _repeatedTypes.Add(message.Type) ? earlier : null;

    private void Repeat(KvClient client, int count, Action operate)
    {
        for (int i = 0; i < count && IsReady(client); i++)
        {
            operate();
            if (!IsReady(client))
                Await(client, RandomFaults.Timeout);
        }
    }
}
