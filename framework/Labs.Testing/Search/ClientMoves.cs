using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Generates the random test steps that suit any service with clients: lost replies that force a retry, operations that race,
/// requests that arrive again, slow links, and faults of clients.</summary>
/// <remarks>
/// <para>A <i>search</i> is a scenario that <i>draws</i> its steps: it chooses each at random, runs it at once, and records it in a
/// <i>plan</i>. A <i>move</i> is one recipe for drawing steps. The search calls most moves between steps. It calls <see cref="DrawAt"/> in
/// the middle of a step, at each <see cref="SearchPoint"/>, such as just before a message arrives.</para>
/// <para>The probabilities at points, the <i>style</i>, are themselves picked from <see cref="ClientTuning"/>. A style holds for one
/// <i>round</i>, which lasts until the next style is drawn.</para>
/// <para>A replay runs only the plan, and never this code. So a move must change the world only through steps, such as those of
/// <c>_faults</c> and <c>_messages</c>. A step does nothing if the lab doesn't allow its fault. Adding or reordering a random choice
/// changes the plan of a seed. The moves assume running clocks, so don't use them after <see cref="PlanSearch.StopClocks"/>.</para>
/// </remarks>
/// <param name="servers">The nodes that answer the clients' operations.</param>
internal sealed class ClientMoves<TClient>(
    SearchContext search, Dice dice, IReadOnlyList<SimulatedNode> servers, IReadOnlyList<TClient> clients,
    OperationCallbacks<TClient> operations)
    where TClient : NodeHandle
{
    // How far back EarlierRequestLike looks, counting the messages to all nodes.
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

    /// <summary>Draws a new style for <see cref="RandomFaults"/>, which injects the general faults at points, such as crashes. Their rate
    /// and their maximum number then come from <see cref="ClientTuning"/>, instead of the usual values.</summary>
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

    /// <summary>Decides what happens just before a message arrives. Does nothing at other points.</summary>
    public void DrawAt(SearchPoint point)
    {
        if (point.Message is not { } message)
            return;
        DrawDelayOnSlowLink(message);
        // An idle message only repeats an earlier one, as a heartbeat does.
        if (point.IsIdle)
            return;

        // At most one of these moves happens at a point.
        if (IsAnswerToClient(message) && (message.To == NextToBeCutOff?.Node || dice.Chance(_percents.LostAnswer)))
        {
            LoseAnswerAndCutOff(message.To);
        }
        else if (dice.Chance(_percents.Race) && _racesLeft > 0)
        {
            // A race: Draw begins another operation at this very moment, to find state that changes during an await.
            _racesLeft--;
            Draw(operations.AnyReady());
        }
        else if (dice.Chance(_percents.EarlierRequest) && EarlierRequestLike(message) is { } earlier)
        {
            // A copy of an old request arrives just before the new one, to find handlers that mistake the copy for a new request.
            _redeliveredTypes.Add(message.Type);
            _messages.Deliver(earlier);
        }
        else if (dice.Chance(_percents.ReplyToCopy))
        {
            // If the message is a reply, this delays it and duplicates its request, so that the caller gets the reply to the copy first.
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
        // DrawAt loses the reply and cuts the client off, once that reply is about to arrive.
        NextToBeCutOff = client;
        Draw(client, isWrite: dice.Chance(ClientTuning.RetryOfWrite));
        if (dice.Chance(ClientTuning.OperationBeforeRetry))
            Draw(operations.AnyReady());
        meanwhile();
        DrawEndOfRetry(client);
    }

    /// <summary>Draws a write by any ready client, and then reconnects the given client, awaits its retry, and lets it read.</summary>
    /// <remarks><see cref="RandomFaults.Timeout"/> is the time after which a usual solution gives up on another node. If a wait of a few
    /// such timeouts runs out, the plan simply goes on.</remarks>
    public void DrawEndOfRetry(TClient client)
    {
        Draw(operations.AnyReady(), isWrite: true, within: 3 * _randomFaults.Timeout);
        NextToBeCutOff = null;
        _faults.Recover(client.Node);
        operations.Await(client, 3 * _randomFaults.Timeout);
        Draw(client, isWrite: false);
    }

    /// <summary>Draws a wait that may be below, around or above <see cref="RandomFaults.Timeout"/>.</summary>
    public void DrawWait() => search.Time.Wait(
        dice.Between(1.Milliseconds(), TimeSpan.FromTicks(_randomFaults.Timeout.Ticks * dice.Pick(ClientTuning.WaitPercents) / 100)));

    /// <summary>Gives a random client an instant restart, a jump of its time of day, or any fault of its node, links or clock.</summary>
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

    /// <summary>For each node that has ongoing faults, ends them with the given probability.</summary>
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
        // Hold, like Lose, acts on the message of the current point.
        _messages.Hold(dice.Between(_slowLink.DelayMax / 4, _slowLink.DelayMax));
    }

    private bool IsAnswerToClient(SearchMessage message) =>
        message.IsReply && servers.Contains(message.From) && clients.Any(client => client.Node == message.To);

    // The cut lasts until a later step recovers the client. It keeps the client from retrying, so anything can happen to the service first.
    // For the rest of the round, no further reply is lost by chance.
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
