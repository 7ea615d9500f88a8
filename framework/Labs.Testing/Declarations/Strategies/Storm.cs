using Labs.Framework;

namespace Labs.Testing;

/// <summary>The dense strategy in which all clients keep working on one key. Many messages are late, and nodes restart at once.</summary>
internal sealed class Storm : Moves, IStrategy
{
    private readonly int _latePercent;
    private readonly int _lostPercent;
    private readonly int _copyPercent;
    private readonly int _restartPercent;
    private readonly int _newClerkPercent;
    private readonly int _outagePercent;
    private readonly TimeSpan _delayMax;
    private readonly TimeSpan _delayMin;
    private int _messagesLeft = DeclaredOdds.StormMessagesMax;

    public Storm(MoveContext context)
        : base(context)
    {
        _latePercent = Dice.OneOf(30, 50, 80);
        // If no message can be late, the losses must make the storm.
        _lostPercent = Faults.Allowed.HasFlag(Harm.Hold) ? Dice.OneOf(0, 0, 10, 25) : 25;
        _copyPercent = Dice.OneOf(0, 0, 20);
        _restartPercent = Dice.OneOf(0, 10, 30);
        _newClerkPercent = Dice.OneOf(0, 0, 30, 100);
        _outagePercent = Dice.OneOf(0, 0, 5, 15);
        _delayMax = Timeout * Dice.OneOf(1, 4, 4, 16) / 8;
        _delayMin = Dice.OneOf(1.Milliseconds(), _delayMax / 8);
    }

    private bool IsOver => _messagesLeft == 0 || Calls.Drawn >= DeclaredOdds.DenseCallsMax;

    public void Draw()
    {
        using var sameKey = Calls.FollowKey();
        using var disturbed = Hooks.OnMessage(Disturb);
        for (int step = 0; step < DeclaredOdds.StormStepsMax && !IsOver; step++)
            DrawStep();
    }

    private void DrawStep()
    {
        if (Dice.Chance(_outagePercent))
            CutAnyLink(Dice.Pick(Servers));
        if (Calls.AnyReady() is not { } client)
        {
            Calls.Await(Dice.Pick(Calls.Clients), Dice.Between(_delayMax / 4, _delayMax));
            return;
        }

        if (HasClients && Hits(_newClerkPercent, Harm.Crash, client.Node))
            Restart(client.Node);
        Calls.Draw(client);
        // A protocol's requests return at once, so time would hardly pass.
        if (!HasClients)
            Time.Wait(AnyTime(_delayMin, _delayMax));
    }

    private void Disturb(SearchMessage message, bool isNew)
    {
        if (!isNew || _messagesLeft == 0)
            return;
        _messagesLeft--;
        if (message.IsReply && Hits(_restartPercent, Harm.Crash, message.From))
            Restart(message.From);
        else if (Hits(_lostPercent, Harm.Lose, message.Caller))
            Messages.Lose();
        else if (!message.IsReply && Hits(_copyPercent, Harm.Duplicate, message.Caller))
            Messages.Duplicate(AnyTime(_delayMin, 4 * _delayMax));
        else if (message.IsReply && Hits(_copyPercent, Harm.Duplicate, message.Caller))
            RandomFaults.ReplyToCopy(message);
        else if (Hits(_latePercent, Harm.Hold, message.Caller))
            Messages.Hold(AnyTime(_delayMin, _delayMax));
    }
}
