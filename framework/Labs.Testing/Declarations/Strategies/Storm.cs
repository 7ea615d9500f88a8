using Labs.Framework;

namespace Labs.Testing;

/// <summary>A strategy for random tests that finds bugs in the handling of reordered and repeated messages: all clients keep working on one
/// key, while many messages are late, lost or duplicated, and nodes crash and restart at once.</summary>
/// <remarks><see cref="DrawStep"/> keeps the clients busy, and <see cref="Disturb"/> decides the fate of each message. Each trial picks its
/// own rates, some of them 0 (swarm testing). Adding or reordering a random choice, even in the constructor, changes the steps that a seed
/// produces.</remarks>
internal sealed class Storm : Moves, IStrategy
{
    private readonly int _latePercent;
    private readonly int _lostPercent;
    private readonly int _duplicatePercent;
    private readonly int _restartAtReplyPercent;
    private readonly int _clientRestartPercent;
    private readonly int _cutPercent;
    private readonly TimeSpan _delayMax;
    private readonly TimeSpan _delayMin;
    private int _messagesLeft = GeneratorTuning.StormMessagesMax;

    public Storm(MoveContext context)
        : base(context)
    {
        _latePercent = Dice.OneOf(30, 50, 80);
        // If the scenario doesn't allow late messages, losses must do the job, so their rate can't be 0 there.
        _lostPercent = Faults.Allowed.HasFlag(Harm.Hold) ? Dice.OneOf(0, 0, 10, 25) : 25;
        _duplicatePercent = Dice.OneOf(0, 0, 20);
        _restartAtReplyPercent = Dice.OneOf(0, 10, 30);
        _clientRestartPercent = Dice.OneOf(0, 0, 30, 100);
        _cutPercent = Dice.OneOf(0, 0, 5, 15);
        // From an eighth of the solution's expected timeout to twice that timeout.
        _delayMax = Timeout * Dice.OneOf(1, 4, 4, 16) / 8;
        _delayMin = Dice.OneOf(1.Milliseconds(), _delayMax / 8);
    }

    private bool IsOver => _messagesLeft == 0 || Calls.DrawnCount >= GeneratorTuning.DenseCallsMax;

    public void Draw()
    {
        using var sameKey = Calls.UseLastWrittenKey();
        using var disturbed = Hooks.OnMessage(Disturb);
        for (int step = 0; step < GeneratorTuning.StormStepsMax && !IsOver; step++)
            DrawStep();
    }

    private void DrawStep()
    {
        if (Dice.Chance(_cutPercent))
            CutAnyLink(Dice.Pick(Servers));
        if (Calls.PickReadyClient() is not { } client)
        {
            Calls.Await(Dice.Pick(Calls.Clients), Dice.Between(_delayMax / 4, _delayMax));
            return;
        }

        if (HasClients && ShouldInject(_clientRestartPercent, Harm.Crash, client.Node))
            Restart(client.Node);
        Calls.DrawCall(client);
        // A protocol's requests return at once, so time would hardly pass.
        if (!HasClients)
            Time.Wait(DrawTimeBetween(_delayMin, _delayMax));
    }

    // Called just before each message arrives, and injects at most one fault. isNew is false if the message repeats an earlier one, as a
    // heartbeat does. A reply can't be duplicated, so ReplyToCopy holds it and repeats its request, whose second reply then arrives first.
    private void Disturb(SearchMessage message, bool isNew)
    {
        if (!isNew || _messagesLeft == 0)
            return;
        _messagesLeft--;
        if (message.IsReply && ShouldInject(_restartAtReplyPercent, Harm.Crash, message.From))
            Restart(message.From);
        else if (ShouldInject(_lostPercent, Harm.Lose, message.Caller))
            Messages.Lose();
        else if (!message.IsReply && ShouldInject(_duplicatePercent, Harm.Duplicate, message.Caller))
            Messages.Duplicate(DrawTimeBetween(_delayMin, 4 * _delayMax));
        else if (message.IsReply && ShouldInject(_duplicatePercent, Harm.Duplicate, message.Caller))
            RandomFaults.ReplyToCopy(message);
        else if (ShouldInject(_latePercent, Harm.Hold, message.Caller))
            Messages.Hold(DrawTimeBetween(_delayMin, _delayMax));
    }
}
