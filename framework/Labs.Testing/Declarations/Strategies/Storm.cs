using Labs.Framework;

namespace Labs.Testing;

/// <summary>A strategy for random tests that finds bugs in the handling of reordered and repeated messages: all clients keep working on one
/// key, while many messages are late, lost or duplicated, and nodes crash and restart at once.</summary>
/// <remarks>
/// <para><see cref="DrawStep"/> keeps the clients busy, and <see cref="Disturb"/> decides the fate of each message. Each trial picks its
/// own rates, some of them 0 (swarm testing). Adding or reordering a random choice, even in the constructor, changes the steps that a seed
/// produces.</para>
/// <para><c>ShouldInject</c> is true with the given chance, but only if the node may suffer that fault now. For a fault of a message, that
/// node is the <c>Caller</c>, which sent the request, even if the message is the reply.</para>
/// </remarks>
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

    // How many more messages Disturb will consider, whether or not it injects a fault.
    private int _messagesLeft = GeneratorTuning.StormMessagesMax;

    public Storm(MoveContext context)
        : base(context)
    {
        _latePercent = Dice.OneOf(30, 50, 80);
        // If the scenario allows late messages (Hold), losses are optional. Otherwise their rate must not be 0.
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
        // If every client is busy, down or paused, wait a while for one of them.
        if (Calls.PickReadyClient() is not { } client)
        {
            Calls.Await(Dice.Pick(Calls.Clients), Dice.Between(_delayMax / 4, _delayMax));
            return;
        }

        if (HasClients && ShouldInject(_clientRestartPercent, Harm.Crash, client.Node))
            Restart(client.Node);
        Calls.DrawCall(client);
        // In a lab without clients, such as a broadcast, the test calls the servers directly. Those calls return at once, so time would
        // hardly pass without this wait.
        if (!HasClients)
            Time.Wait(DrawTimeBetween(_delayMin, _delayMax));
    }

    // Called just before each message arrives, and injects at most one fault. isNew is false if the message repeats an earlier one, as a
    // heartbeat does. Lose, Duplicate and Hold act on the arriving message. The argument of Duplicate and Hold is a delay. A reply can't be
    // duplicated. Instead, ReplyToCopy holds the reply and repeats the request, so that the second reply arrives first.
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
