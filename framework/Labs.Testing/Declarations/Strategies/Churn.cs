using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The dense strategy in which links and servers fail for a timeout or more, again and again, often just when they have news. So
/// roles change many times.</summary>
internal sealed class Churn : Moves, IStrategy
{
    private readonly int _percentAtUsualMessage;
    private readonly int _percentAtRareMessage;
    private readonly int _restartPercent;
    private readonly int _cutPercent;
    private readonly int _absencePercent;
    private readonly int _jitterPercent;
    private readonly IReadOnlyList<Action<SearchMessage>> _faultsAtMessages;
    private readonly Dictionary<string, int> _countsByType = [];
    private int _faultsLeft = DeclaredOdds.ChurnFaultsMax;
    private int _jittersLeft = DeclaredOdds.StormMessagesMax;

    public Churn(MoveContext context)
        : base(context)
    {
        _percentAtUsualMessage = Dice.OneOf(2, 5, 15, 30);
        _percentAtRareMessage = Dice.OneOf(_percentAtUsualMessage, 50, 50);
        _restartPercent = Dice.OneOf(0, 10, 30);
        _cutPercent = Dice.OneOf(10, 25);
        _absencePercent = Dice.OneOf(0, 10, 25);
        _jitterPercent = Dice.OneOf(0, 0, 10, 25);
        _faultsAtMessages = Dice.SomeOf<Action<SearchMessage>>(CutWayBack, CutWayBack, Delay, Delay, Strand, RemoveEnd, RestartSender);
    }

    public void Draw()
    {
        using var sameKey = Calls.FollowKey();
        using var disturbed = Hooks.OnMessage(Disturb);
        Times(DeclaredOdds.ChurnSteps, DrawStep);
    }

    private void DrawStep()
    {
        var server = Dice.Pick(Servers);
        if (Hits(_restartPercent, Harm.Crash, server))
            Restart(server);
        if (Dice.Chance(_cutPercent))
            CutAnyLink(Target());
        if (Dice.Chance(_absencePercent))
            SendAway(Target(), Outage());
        if (Context.OwnMoves.Count > 0 && Dice.Chance(10))
            Dice.Pick(Context.OwnMoves).Invoke();
        Work();
        Time.Wait(Dice.Between(1.Milliseconds(), Timeout));
    }

    private void Disturb(SearchMessage message, bool isNew)
    {
        if (_jittersLeft > 0 && Hits(_jitterPercent, Harm.Hold, message.Caller))
        {
            _jittersLeft--;
            Messages.Hold(AnyTime(Timeout / 8, Timeout));
        }

        if (!isNew || _faultsLeft == 0)
            return;

        // Elections, transfers and changes of the group have the rare types of message.
        int count = _countsByType.GetValueOrDefault(message.Type) + 1;
        _countsByType[message.Type] = count;
        bool isRare = !message.Caller.IsClient && 4 * count < _countsByType.Values.Max();
        if (!Dice.Chance(isRare ? _percentAtRareMessage : _percentAtUsualMessage))
            return;

        _faultsLeft--;
        Dice.Pick(_faultsAtMessages).Invoke(message);
        if (Dice.Chance(40))
            CutAnyLink(ServerOf(message));
        if (isRare && Dice.Chance(30))
            Work();
    }

    private void CutWayBack(SearchMessage message) => CutLink(message.To, message.From);

    private void RemoveEnd(SearchMessage message) => SendAway(ServerOf(message), Outage());

    private void RestartSender(SearchMessage message)
    {
        if (Faults.Allows(Harm.Crash, message.From))
            Restart(message.From);
    }

    // A server loses its peers before they get its news, but keeps its clients.
    private void Strand(SearchMessage message)
    {
        if (message.From.IsClient || message.To.IsClient || !Faults.Allows(Harm.Cut, message.From))
            return;
        Delay(message);
        Faults.Separate([message.From], PeersOf(message.From), Outage());
    }

    private SimulatedNode ServerOf(SearchMessage message) =>
        Dice.Shuffled([message.From, message.To]).FirstOrDefault(Servers.Contains) ?? Target();
}
