using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A strategy for random tests that makes roles, such as the leader, change many times in one trial: links and servers fail again
/// and again, for long enough that the others time out.</summary>
/// <remarks>
/// <para>Faults come from two sources. <see cref="DrawStep"/> injects them between the clients' calls. <see cref="Disturb"/> injects them
/// just before a message arrives, so that a server often fails exactly when it has something new to tell.</para>
/// <para>The inherited helpers, and the actions of <c>Faults</c>, <c>Messages</c> and <c>Time</c>, take effect at once, and are recorded as
/// replayable steps. They skip a fault that the scenario forbids, and <c>ShouldInject</c> is false for such a fault. <c>PickTarget</c>
/// prefers the presumed leader. <c>Timeout</c> is the time after which a typical solution gives up on another node.</para>
/// <para>Each trial picks its own rates, some of them 0, and its own subset of faults (swarm testing). Adding or reordering a random
/// choice, even in the constructor, changes the steps that a seed produces.</para>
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

    // Budgets for the faults that messages trigger, and for the jitter.
    private int _faultsLeft = GeneratorTuning.ChurnFaultsMax;
    private int _jittersLeft = GeneratorTuning.StormMessagesMax;

    public Churn(MoveContext context)
        : base(context)
    {
        _percentAtCommonMessage = Dice.OneOf(2, 5, 15, 30);
        _percentAtRareMessage = Dice.OneOf(_percentAtCommonMessage, 50, 50);
        _restartPercent = Dice.OneOf(0, 10, 30);
        _cutPercent = Dice.OneOf(10, 25);
        _unavailablePercent = Dice.OneOf(0, 10, 25);
        _jitterPercent = Dice.OneOf(0, 0, 10, 25);
        // SomeOf picks a subset that is never empty. Listing a fault twice makes it more likely. Delay holds a message for some time.
        _faultsAtMessages = Dice.SomeOf<Action<SearchMessage>>(
            CutReverseLink, CutReverseLink, Delay, Delay, IsolateSender, MakeServerUnavailable, RestartSender);
    }

    public void Draw()
    {
        // Keep the calls on one key, so that reads reveal a lost write.
        using var sameKey = Calls.UseLastWrittenKey();
        using var disturbed = Hooks.OnMessage(Disturb);
        Repeat(GeneratorTuning.ChurnSteps, DrawStep);
    }

    private void DrawStep()
    {
        var server = Dice.Pick(Servers);
        if (ShouldInject(_restartPercent, Harm.Crash, server))
            Restart(server);
        if (Dice.Chance(_cutPercent))
            CutAnyLink(PickTarget());
        if (Dice.Chance(_unavailablePercent))
            MakeUnavailable(PickTarget(), DrawOutageTime());
        // CustomMoves are extra steps that the lab's author has defined.
        if (Context.CustomMoves.Count > 0 && Dice.Chance(10))
            Dice.Pick(Context.CustomMoves).Invoke();
        BeginAnyCall();
        Time.Wait(Dice.Between(1.Milliseconds(), Timeout));
    }

    // Called just before each message arrives. isNew is false if the message repeats an earlier one, as a heartbeat does.
    // Messages.Hold delays that message. Caller is the node that sent the request, even if the message is the reply.
    private void Disturb(SearchMessage message, bool isNew)
    {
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
        if (Dice.Chance(40))
            CutAnyLink(ServerOf(message));
        if (isRare && Dice.Chance(30))
            BeginAnyCall();
    }

    private void CutReverseLink(SearchMessage message) => CutLink(message.To, message.From);

    private void MakeServerUnavailable(SearchMessage message) => MakeUnavailable(ServerOf(message), DrawOutageTime());

    private void RestartSender(SearchMessage message)
    {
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
