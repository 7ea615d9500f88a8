using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A strategy for random tests that makes the replicas diverge in many ways: each write reaches only some servers, and the server
/// that accepted it fails at once.</summary>
/// <remarks>
/// <para>The test doesn't know the solution's protocol, so it first watches one write to guess which type of message replicates it. It then
/// blocks (loses or delays) only that type, on a random set of links, so that other traffic, such as elections, can go on. In each round,
/// either the server that received an operation fails, or all faults end, so that the servers must reconcile their copies.</para>
/// <para><c>Timeout</c> is the time after which a typical solution gives up on another node, and <c>FailoverTime</c> the longer time that
/// it needs to work around a fault. <c>ShouldInject</c> takes a percentage, and is false if the node may not suffer that fault now.</para>
/// <para>To <i>draw</i> is to choose a replayable step at random and run it at once. Adding or removing a use of <c>Dice</c>, even one
/// whose result is ignored, changes the steps that a seed produces.</para>
/// </remarks>
internal sealed class PartialWrites(MoveContext context) : Moves(context), IStrategy
{
    // Whether each directed link is blocked. This is decided, with a chance of _blockedPercent, at the link's first message after a reset.
    private readonly Dictionary<(SimulatedNode From, SimulatedNode To), bool> _isBlocked = [];
    private int _blockedPercent;

    // The server that was made unavailable after the previous write, if any. It comes back after the next write has begun.
    private SimulatedNode? _absentServer;

    public void Draw()
    {
        // Keep the calls on one key, so that the writes conflict, and reads reveal which of them survived.
        using var sameKey = Calls.UseLastWrittenKey();
        string? type = GuessReplicationType();
        int calmPercent = Dice.OneOf(10, 30);
        int restartPercent = Dice.OneOf(0, 0, 30);
        bool delaysMessages = !Faults.Allowed.HasFlag(Harm.Lose) || Dice.Chance(50);
        using var blocking = Hooks.OnMessage((message, _) => Block(message, type, delaysMessages));
        Repeat(GeneratorTuning.PartialWriteCount, () => DrawRound(calmPercent, restartPercent));
    }

    // Runs a write, and returns the type of a message that it causes, preferably one between servers. Returns null if there was no message,
    // and then nothing is ever blocked. isNew is false for a message that repeats an earlier one, which filters out the heartbeats.
    private string? GuessReplicationType()
    {
        List<SearchMessage> seen = [];
        using var watching = Hooks.OnMessage((message, isNew) =>
        {
            if (isNew && Servers.Contains(message.To))
                seen.Add(message);
        });
        WriteAndWait(FailoverTime);
        if (seen.Count == 0)
            return null;
        var betweenServers = seen.FindAll(message => Servers.Contains(message.From));
        var messages = betweenServers.Count > 0 ? betweenServers : seen;
        return Dice.OneOf(messages[^1], Dice.Pick(messages)).Type;
    }

    // Called just before each message arrives; Messages.Lose acts on that message. Repeated messages are blocked like new ones.
    private void Block(SearchMessage message, string? type, bool delaysMessages)
    {
        var link = (message.From, message.To);
        _isBlocked.TryAdd(link, Dice.Chance(_blockedPercent));
        if (message.Type != type || !_isBlocked[link])
            return;
        if (delaysMessages)
            Delay(message);
        else if (Faults.Allows(Harm.Lose, message.Caller))
            Messages.Lose();
    }

    private void ResetBlockedLinks(int percent)
    {
        _isBlocked.Clear();
        _blockedPercent = percent;
    }

    private void DrawRound(int calmPercent, int restartPercent)
    {
        // Usually block a new set of links. But sometimes keep the same links blocked, because a server that misses several writes in a row
        // may be dropped from the group.
        if (_blockedPercent == 0 || Dice.Chance(70))
            ResetBlockedLinks(Dice.OneOf(30, 30, 50, 100));
        // Null means that no server fails this time: the round is a calm one, or no server has accepted the operation.
        var receiver = Dice.Chance(calmPercent) ? null : BeginOperation();
        if (_absentServer is not null)
            Faults.Recover(_absentServer);
        _absentServer = null;

        if (receiver is null)
        {
            LetServersAgree();
        }
        else if (ShouldInject(restartPercent, Harm.Crash, receiver))
        {
            Restart(receiver);
        }
        else
        {
            // Partition, crash or pause the server. A fault that lasts Forever ends at the Faults.Recover of the next round.
            _absentServer = receiver;
            MakeUnavailable(receiver, Dice.OneOf(Forever, DrawOutageTime()));
        }
    }

    private void LetServersAgree()
    {
        ResetBlockedLinks(0);
        RecoverAll();
        Calls.DrawCall(Calls.PickReadyClient(), within: FailoverTime);
        Time.Wait(Dice.Between(Timeout / 2, 2 * Timeout));
    }

    // Lets a client begin an operation, usually a write. Returns the server that answers it or keeps it waiting; null if none does.
    private SimulatedNode? BeginOperation()
    {
        if (Calls.PickReadyClient() is not { } client)
            return null;
        int earlierMessages = Messages.All.Count;
        bool isWrite = Dice.Chance(80);
        // DrawCall waits for the answer for at most the given time. After that, the operation goes on in the background.
        Calls.DrawCall(client, isWrite, within: Dice.Chance(25) ? FailoverTime : TimeSpan.Zero);

        // The client may have to try several servers. Wait until it has its answer, or until a server is sitting on its request:
        // IsAwaited means that the client still waits for the reply to that request.
        var waited = TimeSpan.Zero;
        while (Calls.IsWaiting(client) && LastRequest()?.IsAwaited != true)
        {
            if (waited >= FailoverTime)
                return null;
            Calls.Await(client, Timeout / 4);
            waited += Timeout / 4;
        }

        var receiver = LastRequest()?.To;
        if (Dice.Chance(30))
            BeginAnyCall();
        // Sometimes pause the client, so that it doesn't retry the unfinished operation right away.
        if (Calls.IsWaiting(client) && ShouldInject(60, Harm.Pause, client.Node))
            Faults.Pause(client.Node, Dice.Between(FailoverTime / 2, 2 * FailoverTime));
        return receiver;

        // The latest request that the client has sent during this operation to any server but _absentServer.
        SearchMessage? LastRequest() => Messages.All.Skip(earlierMessages)
            .LastOrDefault(message => message.From == client.Node && Servers.Contains(message.To) && message.To != _absentServer);
    }
}
