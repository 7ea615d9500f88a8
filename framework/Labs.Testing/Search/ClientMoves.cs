using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The moves of a search that concern the clients of any service, and their messages. The clocks must run.</summary>
/// <remarks>A <i>move</i> draws one or more steps. A <i>round</i> lasts until the next style, a set of random weights, is drawn.
/// <see cref="KvSearch"/> offers these moves to labs, and describes those that have no comment here.</remarks>
/// <param name="servers">The nodes that answer operations.</param>
internal sealed class ClientMoves<TClient>(
    SearchParts search, Dice dice, IReadOnlyList<SimulatedNode> servers, IReadOnlyList<TClient> clients, OperationDraw<TClient> operations)
    where TClient : NodeHandle
{
    private const int RecentMessages = 500;

    private readonly HashSet<string> _repeatedTypes = [];
    private readonly SearchFaults _faults = search.Faults;
    private readonly SearchMessages _messages = search.Messages;
    private readonly RandomFaults _random = search.RandomFaults;
    private MovePercents _percent;
    private SlowLink _slowLink;
    private int _racesLeft;

    /// <summary>The client whose next answer is lost, and which is then cut off until a step recovers it; null for none.</summary>
    public TClient? NextToBeCutOff { get; set; }

    /// <summary>Draws the kinds and the number of the faults at points.</summary>
    public void DrawFaultStyle()
    {
        _random.DrawStyle();
        (_random.PerMille, _random.Left) = (dice.Pick(ClientOdds.FaultsPerMille), dice.Pick(ClientOdds.FaultCounts));
    }

    /// <summary>Draws how often the other moves happen at points.</summary>
    public void DrawPointStyle()
    {
        _percent = new MovePercents(
            dice.Pick(ClientOdds.Race),
            dice.Pick(ClientOdds.LostAnswer),
            dice.Pick(ClientOdds.EarlierRequest),
            dice.Pick(ClientOdds.ReplyToCopy));
        (_racesLeft, _slowLink) = (ClientOdds.RacesMax, default);
        _repeatedTypes.Clear();
    }

    public void DrawNothingAtPoints() => (_random.Left, _percent, _slowLink) = (0, default, default);

    public void DrawAt(SearchPoint point)
    {
        if (point.Message is not { } message)
            return;
        DrawDelayOnSlowLink(message);
        if (point.IsIdle)
            return;

        // At most one of these moves happens at a point.
        if (IsAnswerToClient(message) && (message.To == NextToBeCutOff?.Node || dice.Chance(_percent.LostAnswer)))
        {
            LoseAnswerAndCutOff(message.To);
        }
        else if (dice.Chance(_percent.Race) && _racesLeft > 0)
        {
            _racesLeft--;
            Draw(operations.AnyReady());
        }
        else if (dice.Chance(_percent.EarlierRequest) && EarlierRequestLike(message) is { } earlier)
        {
            _repeatedTypes.Add(message.Type);
            _messages.Deliver(earlier);
        }
        else if (dice.Chance(_percent.ReplyToCopy))
        {
            _random.ReplyToCopy(message);
        }
    }

    public void DrawSlowLink(SimulatedNode from, SimulatedNode to) => _slowLink = new SlowLink(
        from, to, dice.Pick(ClientOdds.SlowLinkMilliseconds).Milliseconds(), dice.Pick(ClientOdds.SlowLinkMessages));

    public void DrawRetry(Action meanwhile)
    {
        if (operations.AnyReady() is not { } client)
            return;
        NextToBeCutOff = client;
        Draw(client, isWrite: dice.Chance(ClientOdds.RetryOfWrite));
        if (dice.Chance(ClientOdds.OperationBeforeRetry))
            Draw(operations.AnyReady());
        meanwhile();
        DrawEndOfRetry(client);
    }

    /// <summary>Draws another write, and then lets a client repeat its operation and read.</summary>
    public void DrawEndOfRetry(TClient client)
    {
        Draw(operations.AnyReady(), isWrite: true, 3 * _random.Timeout);
        NextToBeCutOff = null;
        _faults.Recover(client.Node);
        operations.Await(client, 3 * _random.Timeout);
        Draw(client, isWrite: false);
    }

    public void DrawWait() => search.Time.Wait(
        dice.Between(1.Milliseconds(), TimeSpan.FromTicks(_random.Timeout.Ticks * dice.Pick(ClientOdds.WaitPercents) / 100)));

    public void DrawClientFault()
    {
        var node = dice.Pick(clients).Node;
        if (dice.Chance(ClientOdds.ClientRestarts))
            _faults.Crash(node, TimeSpan.Zero);
        else if (dice.Chance(ClientOdds.ClientClockJumps))
            _faults.Jump(node, dice.Pick(ClientOdds.JumpSeconds));
        else
            _random.HarmNode(node);
    }

    public void DrawOldMessages(SimulatedNode node)
    {
        int left = dice.Pick(ClientOdds.OldMessageCounts);
        for (; left > 0 && _random.OldMessage(node, dice.Pick(ClientOdds.OldMessageAges)) is { } old; left--)
            _messages.Deliver(old);
    }

    public void DrawRecovery(int percent)
    {
        foreach (var node in _faults.InForce.Select(fault => fault.Node).Distinct().ToList().Where(_ => dice.Chance(percent)))
            _faults.Recover(node);
    }

    private void Draw(TClient? client, bool? isWrite = null, TimeSpan within = default) => operations.Draw(client, isWrite, within);

    private void DrawDelayOnSlowLink(SearchMessage message)
    {
        bool isOnSlowLink = _slowLink.MessagesLeft > 0 && (message.From, message.To) == (_slowLink.From, _slowLink.To);
        if (!isOnSlowLink || !dice.Chance(ClientOdds.LateOnSlowLink))
            return;
        _slowLink.MessagesLeft--;
        _messages.Hold(dice.Between(_slowLink.DelayMax / 4, _slowLink.DelayMax));
    }

    private bool IsAnswerToClient(SearchMessage message) =>
        message.IsReply && servers.Contains(message.From) && clients.Any(client => client.Node == message.To);

    // Anything can then happen to the service before the client repeats its request. No further answer is lost by chance in this round.
    private void LoseAnswerAndCutOff(SimulatedNode client)
    {
        _percent.LostAnswer = 0;
        NextToBeCutOff = null;
        _messages.Lose();
        _faults.CutOff(client, SearchFaults.Forever);
    }

    // The latest request of an earlier step with the same type and receiver; null if there is none. Each type of request is repeated
    // only once in a round, so that frequent types leave room for rare ones.
    private SearchMessage? EarlierRequestLike(SearchMessage message)
    {
        if (message.IsReply || _repeatedTypes.Contains(message.Type))
            return null;
        return _messages.All.TakeLast(RecentMessages)
            .LastOrDefault(old => !old.IsReply && (old.To, old.Type) == (message.To, message.Type) && old.Step < message.Step);
    }

    // The chance of each move at a point, in this round.
    private record struct MovePercents(int Race, int LostAnswer, int EarlierRequest, int ReplyToCopy);

    // A link on which some of the next messages are late. The default value has none left.
    private record struct SlowLink(SimulatedNode? From, SimulatedNode? To, TimeSpan DelayMax, int MessagesLeft);
}

/// <summary>The ways in which a search draws the operations of its service.</summary>
/// <param name="AnyReady">Draws a client that can begin an operation; returns null if there is none.</param>
/// <param name="Draw">Draws an operation of a client that is ready: a write, a read, or any. The plan waits for the answer for the given
/// time.</param>
internal sealed record OperationDraw<TClient>(
    Func<TClient?> AnyReady, Action<TClient?, bool?, TimeSpan> Draw, Action<TClient, TimeSpan> Await)
    where TClient : NodeHandle;
