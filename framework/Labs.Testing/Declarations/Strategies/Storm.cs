using Labs.Framework;

namespace Labs.Testing;

/// <summary>Finds bugs with reordered and repeated messages, by keeping all clients busy on one key over a very bad network.</summary>
/// <remarks>
/// <para><see cref="DrawStep"/> begins the calls. While it runs, <see cref="Disturb"/> decides each message's fate. For example:</para>
/// <list type="number">
/// <item>Client 0 sends put(x, 1). The request arrives, but a copy of it is held back.</item>
/// <item>Client 1 completes put(x, 2).</item>
/// <item>The copy arrives. If the server executes it again, a later get returns 1, and the trial fails.</item>
/// </list>
/// <para>Each trial picks its own rates, some of them 0 (swarm testing). The rates are heuristics: more faults reorder more messages, but
/// let fewer calls complete.</para>
/// <para>Users store seeds, and expect the same steps from them. So if you change a number, or add, remove or reorder a use of <c>Dice</c>,
/// raise <see cref="Release.SameDeclaredPlansSince"/>. That includes the constructor. <c>.ci/long --only declared</c> checks that the tests
/// still find known bugs.</para>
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
        // Storm is chosen only if messages may be late (Hold) or lost. If they may not be late, it needs a loss rate above 0.
        _lostPercent = Faults.Allowed.HasFlag(Harm.Hold) ? Dice.OneOf(0, 0, 10, 25) : 25;
        _duplicatePercent = Dice.OneOf(0, 0, 20);
        _restartAtReplyPercent = Dice.OneOf(0, 10, 30);
        _clientRestartPercent = Dice.OneOf(0, 0, 30, 100);
        _cutPercent = Dice.OneOf(0, 0, 5, 15);
        // The factors are eighths: the longest delay is 1/8, 1/2 (twice as likely) or 2 times the solution's expected timeout.
        _delayMax = Timeout * Dice.OneOf(1, 4, 4, 16) / 8;
        _delayMin = Dice.OneOf(1.Milliseconds(), _delayMax / 8);
    }

    // The storm ends once it has seen enough messages, or the trial has made DenseCallsMax calls in all.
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
        // If every client is busy, down or paused, wait a while for one of them. In a lab without clients, such as a broadcast, the test
        // calls the servers directly, and Calls treats them as the clients.
        if (Calls.PickReadyClient() is not { } client)
        {
            Calls.Await(Dice.Pick(Calls.Clients), Dice.Between(_delayMax / 4, _delayMax));
            return;
        }

        if (HasClients && ShouldInject(_clientRestartPercent, Harm.Crash, client.Node))
            Restart(client.Node);
        Calls.DrawCall(client);
        // Direct calls to servers return at once, so time would hardly pass without this wait.
        if (!HasClients)
            Time.Wait(DrawTimeBetween(_delayMin, _delayMax));
    }

    // Called just before each message arrives, and injects at most one fault. isNew is false if the message repeats an earlier one, as a
    // heartbeat does.
    private void Disturb(SearchMessage message, bool isNew)
    {
        if (!isNew || _messagesLeft == 0)
            return;
        _messagesLeft--;
        // Crash a node that has just replied, and restart it immediately. This finds state that was acknowledged but not saved.
        if (message.IsReply && ShouldInject(_restartAtReplyPercent, Harm.Crash, message.From))
            Restart(message.From);
        // Permission to disturb a request or its reply depends on the Caller, the node that sent the request.
        else if (ShouldInject(_lostPercent, Harm.Lose, message.Caller))
            Messages.Lose();
        else if (!message.IsReply && ShouldInject(_duplicatePercent, Harm.Duplicate, message.Caller))
            Messages.Duplicate(DrawTimeBetween(_delayMin, 4 * _delayMax));
        // A reply can't be duplicated. Instead, hold it and repeat its request, so that the second reply arrives first.
        else if (message.IsReply && ShouldInject(_duplicatePercent, Harm.Duplicate, message.Caller))
            RandomFaults.ReplyToCopy(message);
        else if (ShouldInject(_latePercent, Harm.Hold, message.Caller))
            Messages.Hold(DrawTimeBetween(_delayMin, _delayMax));
    }
}
