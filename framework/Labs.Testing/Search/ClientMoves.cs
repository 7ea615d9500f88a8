using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Puts the clients of any service into random situations that expose bugs, such as a lost reply that forces a retry, two
/// operations that race, or an old request that arrives again.</summary>
/// <remarks>
/// <para>To <i>draw</i> a step is to choose it at random, run it at once, and record it in the trial's <i>plan</i>. The test calls most
/// methods here between steps. But the simulator also stops during a step, at each <i>point</i>, such as just before a message arrives.
/// There the test calls <see cref="DrawAt"/>. For example, <see cref="DrawRetry"/> and <see cref="DrawAt"/> together may produce:</para>
/// <code>
/// 1. client/0 appends "x" to "k"                                 DrawRetry sets NextToBeCutOff, and begins an operation.
///      at its reply: lose it, and cut off client/0 forever       DrawAt sees the reply to that client.
/// 2. crash server/0 for a moment                                 The caller's "meanwhile".
/// 3. client/1 appends "y" to "k"                                 DrawEndOfRetry, from here on.
/// 4. recover client/0                                            The retry arrives, and must not append "x" again.
/// </code>
/// <para>A plan is drawn in <i>rounds</i>, each with its own probabilities (its "style"). To begin a round, the test calls both
/// <see cref="DrawFaultStyle"/> and <see cref="DrawPointStyle"/>.</para>
/// <para>A replay runs only the plan, and never this code. So change the world only through steps, such as those of <c>_faults</c> and
/// <c>_messages</c>. A step does nothing if the lab doesn't allow its fault. The retries need timers, so don't use this class after
/// <see cref="PlanSearch.StopClocks"/>. Adding, removing or reordering a use of <c>dice</c> changes the plan of a seed. Then raise
/// <see cref="Release.SamePlansSince"/> and <see cref="Release.SameDeclaredPlansSince"/>, and run <c>.ci/long --only banks</c> to check
/// that known bugs are still found.</para>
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
    /// <remarks>To stage a variant of <see cref="DrawRetry"/>, set this, begin the client's operation, and later call
    /// <see cref="DrawEndOfRetry"/>.</remarks>
    public TClient? NextToBeCutOff { get; set; }

    /// <summary>Chooses this round's kinds, rate and maximum number of the general faults at points, such as crashes, which
    /// <see cref="RandomFaults"/> injects.</summary>
    public void DrawFaultStyle()
    {
        _randomFaults.DrawStyle();
        // Replace the rate and the number that DrawStyle has just chosen with values that are tuned for tests with clients.
        (_randomFaults.PerMille, _randomFaults.Left) = (dice.Pick(ClientTuning.FaultsPerMille), dice.Pick(ClientTuning.FaultCounts));
    }

    /// <summary>Chooses this round's probability of each branch of <see cref="DrawAt"/>, and resets the limits per round.</summary>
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

    /// <summary>Switches off new general faults and the random branches of <see cref="DrawAt"/>, until the next round.</summary>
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

        // At most one of these branches runs, in addition to any delay on the slow link above.
        if (IsAnswerToClient(message) && (message.To == NextToBeCutOff?.Node || dice.Chance(_percents.LostAnswer)))
        {
            LoseAnswerAndCutOff(message.To);
        }
        else if (dice.Chance(_percents.Race) && _racesLeft > 0)
        {
            // A race: another operation begins at this very moment, to find state that changes during an await.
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

    // Begins a random operation of the client, and waits for its answer for at most "within". A null client does nothing.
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

    // The probability of each branch of DrawAt in this round. The default value switches them all off.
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
