using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds bugs in changes of leader by making links and servers fail again and again, while clients keep working.</summary>
/// <remarks>
/// <para><see cref="Draw"/> runs a fixed number of rounds. One round might go like this:</para>
/// <list type="number">
/// <item><see cref="RunRound"/> cuts the leader off. It lets a client begin a write, and waits.</item>
/// <item>During that wait, a follower times out and asks for votes. <see cref="Disturb"/> sees each message just before it arrives.</item>
/// <item>Requests for votes have been rare so far, so <c>Disturb</c> is likely to strike. It restarts the candidate in mid-election.</item>
/// </list>
/// <para>Nothing here has to repair a fault. Each cut or outage between servers ends by itself after one to three timeouts, which is long
/// enough for the others to notice it. Each trial picks its own rates, some of them 0, and its own subset of faults (swarm testing).</para>
/// <para>All rates are heuristics: more faults cause more changes of leader, but let fewer writes complete. Users store seeds, and expect
/// the same steps from them. So if you change a number, or add, remove or reorder a use of <c>Dice</c>, raise
/// <see cref="Release.SameDeclaredPlansSince"/>. That includes the constructor. <c>.ci/long --only declared</c> checks that the tests still
/// find known bugs.</para>
/// </remarks>
internal sealed class Churn : Moves, IStrategy
{
    // The chance that a message triggers one of _faultsAtMessages, depending on how frequent its type is.
    private readonly int _percentAtCommonMessage;
    private readonly int _percentAtRareMessage;

    // The chances, before each call, to restart a server, to cut a link, and to make a server unavailable (partitioned, crashed or paused).
    private readonly int _restartPercent;
    private readonly int _cutPercent;
    private readonly int _unavailablePercent;

    // The chance to delay any message, even a heartbeat, by up to a timeout.
    private readonly int _jitterPercent;

    private readonly IReadOnlyList<Action<SearchMessage>> _faultsAtMessages;
    private readonly Dictionary<string, int> _countsByType = [];

    // Budgets for the faults that messages trigger, and for the jitter. The jitter borrows its limit from the Storm strategy.
    private int _faultsLeft = GeneratorTuning.ChurnFaultsMax;
    private int _jittersLeft = GeneratorTuning.StormMessagesMax;

    public Churn(MoveContext context)
        : base(context)
    {
        _percentAtCommonMessage = Dice.OneOf(2, 5, 15, 30);
        // In two trials of three, half of the rare messages trigger a fault. In the third, they get no special treatment.
        _percentAtRareMessage = Dice.OneOf(_percentAtCommonMessage, 50, 50);
        _restartPercent = Dice.OneOf(0, 10, 30);
        _cutPercent = Dice.OneOf(10, 25);
        _unavailablePercent = Dice.OneOf(0, 10, 25);
        _jitterPercent = Dice.OneOf(0, 0, 10, 25);
        // Pick a subset that is never empty. Listing a fault twice makes it more likely.
        _faultsAtMessages = Dice.SomeOf<Action<SearchMessage>>(
            CutReverseLink, CutReverseLink, Delay, Delay, IsolateSender, MakeServerUnavailable, RestartSender);
    }

    public void Draw()
    {
        // Keep the calls on one key, so that reads reveal a lost write.
        using var sameKey = Calls.UseLastWrittenKey();
        using var disturbed = Hooks.OnMessage(Disturb);
        Repeat(GeneratorTuning.ChurnSteps, RunRound);
    }

    private void RunRound()
    {
        var server = Dice.Pick(Servers);
        if (ShouldInject(_restartPercent, Harm.Crash, server))
            Restart(server);
        if (Dice.Chance(_cutPercent))
            CutAnyLink(PickTarget());
        if (Dice.Chance(_unavailablePercent))
            MakeUnavailable(PickTarget(), DrawOutageTime());
        // Now and then, run a step that the lab's author has defined.
        if (Context.CustomMoves.Count > 0 && Dice.Chance(percent: 10))
            Dice.Pick(Context.CustomMoves).Invoke();
        BeginAnyCall();
        Time.Wait(Dice.Between(1.Milliseconds(), Timeout));
    }

    // Called just before each message arrives. isNew is false if the message repeats an earlier one, as a heartbeat does.
    private void Disturb(SearchMessage message, bool isNew)
    {
        // Jitter. Permission to delay a request or its reply depends on the Caller, the node that sent the request. If the message is held
        // here, a Delay further down leaves it alone.
        if (_jittersLeft > 0 && ShouldInject(_jitterPercent, Harm.Hold, message.Caller))
        {
            _jittersLeft--;
            Messages.Hold(DrawTimeBetween(Timeout / 8, Timeout));
        }

        if (!isNew || _faultsLeft == 0)
            return;

        // Elections, state transfers and membership changes are the interesting moments. The test doesn't know the solution's protocol, so
        // it recognizes them by their rare types of message: those seen less than a quarter as often as the most frequent type.
        int count = _countsByType.GetValueOrDefault(message.Type) + 1;
        _countsByType[message.Type] = count;
        bool isRare = !message.Caller.IsClient && 4 * count < _countsByType.Values.Max();
        if (!Dice.Chance(isRare ? _percentAtRareMessage : _percentAtCommonMessage))
            return;

        _faultsLeft--;
        Dice.Pick(_faultsAtMessages).Invoke(message);
        // Sometimes add a second fault nearby, and an operation that races with the election or transfer.
        if (Dice.Chance(percent: 40))
            CutAnyLink(ServerOf(message));
        if (isRare && Dice.Chance(percent: 30))
            BeginAnyCall();
    }

    // The message still arrives, but nothing gets back to its sender. So a request is executed, and its sender sees no reply.
    private void CutReverseLink(SearchMessage message) => CutLink(message.To, message.From);

    private void MakeServerUnavailable(SearchMessage message) => MakeUnavailable(ServerOf(message), DrawOutageTime());

    private void RestartSender(SearchMessage message)
    {
        // A forbidden restart would do nothing, but would still be recorded as a step. The inherited CutLink and MakeUnavailable make this
        // check themselves.
        if (Faults.Allows(Harm.Crash, message.From))
            Restart(message.From);
    }

    // Delays a message between servers, and cuts its sender off from its peers, but not from its clients.
    private void IsolateSender(SearchMessage message)
    {
        if (message.From.IsClient || message.To.IsClient || !Faults.Allows(Harm.Cut, message.From))
            return;
        Delay(message);
        Faults.Separate([message.From], PeersOf(message.From), DrawOutageTime());
    }

    // Picks an end of the message that is a server or, if neither is, some other server.
    private SimulatedNode ServerOf(SearchMessage message) =>
        Dice.Shuffled([message.From, message.To]).FirstOrDefault(Servers.Contains) ?? PickTarget();
}
