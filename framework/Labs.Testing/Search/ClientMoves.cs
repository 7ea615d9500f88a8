using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Generates the parts of a search's plan that suit any service with clients: lost replies that force a retry, operations that
/// race, requests that arrive again, slow links, and faults of clients.</summary>
/// <remarks>
/// <para>To <i>draw</i> is to choose steps at random and run them at once, and a <i>move</i> is one recipe for doing so. Most methods are
/// moves that the search calls between steps. <see cref="DrawAt"/> instead acts in the middle of a step, at a <see cref="SearchPoint"/>.
/// Its probabilities, the <i>style</i>, are themselves drawn from <see cref="ClientTuning"/>, and hold for one <i>round</i>, which lasts
/// until the next style is drawn.</para>
/// <para>A replay runs only the recorded steps, and never this code, so a move must change the world only by calling steps. The moves
/// assume running clocks, so don't use them after <see cref="PlanSearch.StopClocks"/>.</para>
/// </remarks>
/// <param name="servers">The nodes that answer the clients' operations.</param>
internal sealed class ClientMoves<TClient>(
    SearchContext search, Dice dice, IReadOnlyList<SimulatedNode> servers, IReadOnlyList<TClient> clients,
    OperationCallbacks<TClient> operations)
    where TClient : NodeHandle
{
    private const int RecentMessagesSearched = 500;

    private readonly HashSet<string> _redeliveredTypes = [];
    private readonly SearchFaults _faults = search.Faults;
    private readonly SearchMessages _messages = search.Messages;
    private readonly RandomFaults _randomFaults = search.RandomFaults;
    private MovePercents _percents;
    private SlowLink _slowLink;
    private int _racesLeft;

    /// <summary>The client that will lose its next reply, and then be cut off until a step recovers it; null for none.</summary>
    public TClient? NextToBeCutOff { get; set; }

    /// <summary>Draws a new style for <see cref="RandomFaults"/>, but takes the rate and the number of its faults from
    /// <see cref="ClientTuning"/>.</summary>
    public void DrawFaultStyle()
    {
        _randomFaults.DrawStyle();
        (_randomFaults.PerMille, _randomFaults.Left) = (dice.Pick(ClientTuning.FaultsPerMille), dice.Pick(ClientTuning.FaultCounts));
    }

    /// <summary>Begins a round: draws the probability of each move of <see cref="DrawAt"/>, and resets the limits per round.</summary>
    public void DrawPointStyle()
    {
        _percents = new MovePercents(
            dice.Pick(ClientTuning.Race),
            dice.Pick(ClientTuning.LostAnswer),
            dice.Pick(ClientTuning.EarlierRequest),
            dice.Pick(ClientTuning.ReplyToCopy));
        (_racesLeft, _slowLink) = (ClientTuning.RacesMax, default);
        _redeliveredTypes.Clear();
    }

    /// <summary>Switches off new random faults and random moves at points, until the next style is drawn.</summary>
    public void DisableFaultsAtPoints() => (_randomFaults.Left, _percents, _slowLink) = (0, default, default);

    /// <summary>Decides what happens just before a message arrives. Only the slow link affects idle ones, such as heartbeats.</summary>
    public void DrawAt(SearchPoint point)
    {
        if (point.Message is not { } message)
            return;
        DrawDelayOnSlowLink(message);
        if (point.IsIdle)
            return;

        // At most one of these moves happens at a point. ClientTuning explains which bugs each of them finds.
        if (IsAnswerToClient(message) && (message.To == NextToBeCutOff?.Node || dice.Chance(_percents.LostAnswer)))
        {
            LoseAnswerAndCutOff(message.To);
        }
        else if (dice.Chance(_percents.Race) && _racesLeft > 0)
        {
            _racesLeft--;
            Draw(operations.AnyReady());
        }
        else if (dice.Chance(_percents.EarlierRequest) && EarlierRequestLike(message) is { } earlier)
        {
            _redeliveredTypes.Add(message.Type);
            _messages.Deliver(earlier);
        }
        else if (dice.Chance(_percents.ReplyToCopy))
        {
            _randomFaults.ReplyToCopy(message);
        }
    }

    /// <summary>Delays some of the next messages from one node to another, to reorder them. Replaces any earlier slow link.</summary>
    public void DrawSlowLink(SimulatedNode from, SimulatedNode to) => _slowLink = new SlowLink(
        from, to, dice.Pick(ClientTuning.SlowLinkMilliseconds).Milliseconds(), dice.Pick(ClientTuning.SlowLinkMessages));

    /// <summary>Tests the detection of duplicates: a client loses the reply to an operation and is cut off, so that its retry arrives only
    /// after the service has moved on.</summary>
    /// <param name="meanwhile">Draws what happens while the client is cut off, such as a change of servers.</param>
    public void DrawRetry(Action meanwhile)
    {
        if (operations.AnyReady() is not { } client)
            return;
        NextToBeCutOff = client;
        Draw(client, isWrite: dice.Chance(ClientTuning.RetryOfWrite));
        if (dice.Chance(ClientTuning.OperationBeforeRetry))
            Draw(operations.AnyReady());
        meanwhile();
        DrawEndOfRetry(client);
    }

    /// <summary>Draws a write by any ready client, and then reconnects the given client, awaits its retry, and lets it read.</summary>
    public void DrawEndOfRetry(TClient client)
    {
        Draw(operations.AnyReady(), isWrite: true, 3 * _randomFaults.Timeout);
        NextToBeCutOff = null;
        _faults.Recover(client.Node);
        operations.Await(client, 3 * _randomFaults.Timeout);
        Draw(client, isWrite: false);
    }

    /// <summary>Draws a wait that may be below, around or above <see cref="RandomFaults.Timeout"/>.</summary>
    public void DrawWait() => search.Time.Wait(
        dice.Between(1.Milliseconds(), TimeSpan.FromTicks(_randomFaults.Timeout.Ticks * dice.Pick(ClientTuning.WaitPercents) / 100)));

    public void DrawClientFault()
    {
        var node = dice.Pick(clients).Node;
        if (dice.Chance(ClientTuning.ClientRestarts))
            _faults.Crash(node, TimeSpan.Zero);
        else if (dice.Chance(ClientTuning.ClientClockJumps))
            _faults.Jump(node, dice.Pick(ClientTuning.JumpSeconds));
        else
            _randomFaults.HarmNode(node);
    }

    /// <summary>Delivers a few old messages to a node: duplicates of earlier requests, or messages that are still being held.</summary>
    public void DrawOldMessages(SimulatedNode node)
    {
        int messagesLeft = dice.Pick(ClientTuning.OldMessageCounts);
        for (; messagesLeft > 0 && _randomFaults.OldMessage(node, dice.Pick(ClientTuning.OldMessageAges)) is { } old; messagesLeft--)
            _messages.Deliver(old);
    }

    /// <summary>Gives each node with ongoing faults this chance of having them ended.</summary>
    public void DrawRecovery(int percent)
    {
        foreach (var node in _faults.InForce.Select(fault => fault.Node).Distinct().ToList().Where(_ => dice.Chance(percent)))
            _faults.Recover(node);
    }

    private void Draw(TClient? client, bool? isWrite = null, TimeSpan within = default) => operations.Draw(client, isWrite, within);

    private void DrawDelayOnSlowLink(SearchMessage message)
    {
        bool isOnSlowLink = _slowLink.MessagesLeft > 0 && (message.From, message.To) == (_slowLink.From, _slowLink.To);
        if (!isOnSlowLink || !dice.Chance(ClientTuning.LateOnSlowLink))
            return;
        _slowLink.MessagesLeft--;
        _messages.Hold(dice.Between(_slowLink.DelayMax / 4, _slowLink.DelayMax));
    }

    private bool IsAnswerToClient(SearchMessage message) =>
        message.IsReply && servers.Contains(message.From) && clients.Any(client => client.Node == message.To);

    // The cut keeps the client from retrying, so anything can happen to the service first. For the rest of the round, no further reply is
    // lost by chance.
    private void LoseAnswerAndCutOff(SimulatedNode client)
    {
        _percents.LostAnswer = 0;
        NextToBeCutOff = null;
        _messages.Lose();
        _faults.CutOff(client, SearchFaults.Forever);
    }

    // Finds the latest request from an earlier step that has the same type and receiver, or returns null. Each type of request is
    // redelivered only once per round, so that frequent types don't crowd out rare ones.
    private SearchMessage? EarlierRequestLike(SearchMessage message)
    {
        if (message.IsReply || _redeliveredTypes.Contains(message.Type))
            return null;
        return _messages.All.TakeLast(RecentMessagesSearched)
            .LastOrDefault(old => !old.IsReply && (old.To, old.Type) == (message.To, message.Type) && old.Step < message.Step);
    }

    // The probability of each move of DrawAt in this round. The default value switches them all off.
    private record struct MovePercents(int Race, int LostAnswer, int EarlierRequest, int ReplyToCopy);

    // A link on which MessagesLeft more messages will be delayed. The default value means that no link is slow.
    private record struct SlowLink(SimulatedNode? From, SimulatedNode? To, TimeSpan DelayMax, int MessagesLeft);
}

/// <summary>The callbacks through which <see cref="ClientMoves{TClient}"/> runs operations without knowing the service.</summary>
/// <param name="AnyReady">Picks a random client that can begin an operation; returns null if there is none.</param>
/// <param name="Draw">Begins a random operation, unless the client is null or not ready. The other arguments say whether it is a write
/// (null for either kind), and how long the plan then waits for the answer.</param>
/// <param name="Await">Waits until the client's operation has finished, for at most the given time.</param>
internal sealed record OperationCallbacks<TClient>(
    Func<TClient?> AnyReady, Action<TClient?, bool?, TimeSpan> Draw, Action<TClient, TimeSpan> Await)
    where TClient : NodeHandle;
