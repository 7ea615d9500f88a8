using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Makes the replicas of a service diverge, by letting writes reach only some servers, and failing the server that accepted
/// them.</summary>
/// <remarks>
/// <para>The test doesn't know the solution's protocol, so it first watches one write to guess which type of message replicates it. It
/// blocks (loses or delays) only that type, so that other traffic, such as elections, can go on. Then come rounds like these:</para>
/// <code>
/// 1. The link from server 1 to 3 is blocked. Server 1 accepts write A, copies it only to server 2, and crashes.
/// 2. The link from 2 to 3 is blocked. Server 2 accepts write B. Server 1 comes back, and server 2 is cut off.
/// 3. A calm round: all faults end, and the servers must reconcile their three different copies.
/// </code>
/// <para>A replay runs only the recorded steps, and never this code. So act only through <c>Calls</c>, <c>Faults</c>, <c>Messages</c> and
/// <c>Time</c>, which record what they do, or through the helpers of <see cref="Moves"/> that are built on them.</para>
/// <para>The chances are heuristic percentages. Changing a chance, or adding or removing a use of <c>Dice</c>, changes the trials of stored
/// seeds. Then raise <see cref="Release.SameDeclaredPlansSince"/>, and run <c>.ci/long --only declared</c> to check that known bugs are
/// still found.</para>
/// </remarks>
internal sealed class PartialWrites(MoveContext context) : Moves(context), IStrategy
{
    // Whether each directed link is blocked. A link gets its entry when it first carries a message, and keeps it until ResetBlockedLinks.
    private readonly Dictionary<(SimulatedNode From, SimulatedNode To), bool> _isBlocked = [];
    private int _blockedPercent;

    // The server that the previous round made unavailable, if any. After the last round, PlanGenerator ends its fault.
    private SimulatedNode? _absentServer;

    public void Draw()
    {
        // Keep the calls on one key, so that the writes conflict, and reads reveal which of them survived.
        using var sameKey = Calls.UseLastWrittenKey();
        string? replicationType = GuessReplicationType();
        int calmPercent = Dice.OneOf(10, 30);
        int restartPercent = Dice.OneOf(0, 0, 30);
        bool delaysMessages = !Faults.Allowed.HasFlag(Harm.Lose) || Dice.Chance(50);
        using var blocking = Hooks.OnMessage((message, _) => Block(message, replicationType, delaysMessages));
        Repeat(GeneratorTuning.PartialWriteCount, () => RunRound(calmPercent, restartPercent));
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
        // This is only a guess: half of the time take the write's last message, and otherwise any of them.
        return Dice.OneOf(messages[^1], Dice.Pick(messages)).Type;
    }

    // Called just before each message arrives; Messages.Lose acts on that message. Repeated messages are blocked like new ones.
    private void Block(SearchMessage message, string? replicationType, bool delaysMessages)
    {
        var link = (message.From, message.To);
        // Only the link's first roll counts. The later ones are discarded, but stored seeds depend on their being made.
        _isBlocked.TryAdd(link, Dice.Chance(_blockedPercent));
        if (message.Type != replicationType || !_isBlocked[link])
            return;
        // A delay lasts a random time, from a fraction of a timeout to several timeouts.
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

    private void RunRound(int calmPercent, int restartPercent)
    {
        // Usually block a new set of links. But sometimes keep the same links blocked, because a server that misses several writes in a row
        // may be dropped from the group.
        if (_blockedPercent == 0 || Dice.Chance(70))
            ResetBlockedLinks(Dice.OneOf(30, 30, 50, 100));
        // Null means that no server fails this time: the round is a calm one, or no server has accepted the operation.
        var receiver = Dice.Chance(calmPercent) ? null : BeginOperation();

        // Recover the absent server only now, so that the operation goes to another server, which may lack the previous write.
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
            // Partition, crash or pause the server. The next round ends that fault, unless its random duration is over before then.
            _absentServer = receiver;
            MakeUnavailable(receiver, Dice.OneOf(Forever, DrawOutageTime()));
        }
    }

    // A calm round: ends all faults, runs one call on the healed system, and lets time pass.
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

        // The client may have to try several servers. Keep waiting while its operation is unfinished (IsWaiting), but no request of it is
        // open (IsAwaited): either it has sent none yet, or it no longer expects a reply to the last one.
        var waited = TimeSpan.Zero;
        while (Calls.IsWaiting(client) && LastRequest()?.IsAwaited != true)
        {
            if (waited >= FailoverTime)
                return null;
            Calls.Await(client, Timeout / 4);
            waited += Timeout / 4;
        }

        var receiver = LastRequest()?.To;
        // Sometimes begin another client's call too, so that the coming fault can hit two operations.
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
