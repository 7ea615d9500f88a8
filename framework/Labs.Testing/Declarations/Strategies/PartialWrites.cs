using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The dense strategy in which each change reaches only some servers, and the server that has taken it goes away at once. So the
/// copies differ in many ways.</summary>
internal sealed class PartialWrites(MoveContext context) : Moves(context), IStrategy
{
    private readonly Dictionary<(SimulatedNode From, SimulatedNode To), bool> _isBlocked = [];
    private int _blockedPercent;
    private SimulatedNode? _away;

    public void Draw()
    {
        using var sameKey = Calls.FollowKey();
        string? type = FindTypeOfChanges();
        int calmPercent = Dice.OneOf(10, 30);
        int restartPercent = Dice.OneOf(0, 0, 30);
        bool areLate = !Faults.Allowed.HasFlag(Harm.Lose) || Dice.Chance(50);
        using var blocking = Hooks.OnMessage((message, _) => Block(message, type, areLate));
        Times(DeclaredOdds.PartialWrites, () => DrawChange(calmPercent, restartPercent));
    }

    // Returns a type of message that a change causes, if possible one between servers.
    private string? FindTypeOfChanges()
    {
        List<SearchMessage> seen = [];
        using var watching = Hooks.OnMessage((message, isNew) =>
        {
            if (isNew && Servers.Contains(message.To))
                seen.Add(message);
        });
        Write(Reaction);
        if (seen.Count == 0)
            return null;
        var betweenServers = seen.FindAll(message => Servers.Contains(message.From));
        var messages = betweenServers.Count > 0 ? betweenServers : seen;
        return Dice.OneOf(messages[^1], Dice.Pick(messages)).Type;
    }

    private void Block(SearchMessage message, string? type, bool isLate)
    {
        var link = (message.From, message.To);
        _isBlocked.TryAdd(link, Dice.Chance(_blockedPercent));
        if (message.Type != type || !_isBlocked[link])
            return;
        if (isLate)
            Delay(message);
        else if (Faults.Allows(Harm.Lose, message.Caller))
            Messages.Lose();
    }

    private void BlockOtherLinks(int percent)
    {
        _isBlocked.Clear();
        _blockedPercent = percent;
    }

    private void DrawChange(int calmPercent, int restartPercent)
    {
        // Sometimes the same links stay blocked, because a server that misses several changes may be left out of the group.
        if (_blockedPercent == 0 || Dice.Chance(70))
            BlockOtherLinks(Dice.OneOf(30, 30, 50, 100));
        var taker = Dice.Chance(calmPercent) ? null : Offer();
        if (_away is not null)
            Faults.Recover(_away);
        _away = null;

        if (taker is null)
        {
            LetServersAgree();
        }
        else if (Hits(restartPercent, Harm.Crash, taker))
        {
            Restart(taker);
        }
        else
        {
            _away = taker;
            SendAway(taker, Dice.OneOf(Forever, Outage()));
        }
    }

    private void LetServersAgree()
    {
        BlockOtherLinks(0);
        RecoverAll();
        Calls.Draw(Calls.AnyReady(), within: Reaction);
        Time.Wait(Dice.Between(Timeout / 2, 2 * Timeout));
    }

    // Lets a client begin an operation. Returns the server that answers it or keeps it waiting; null if none does.
    private SimulatedNode? Offer()
    {
        if (Calls.AnyReady() is not { } client)
            return null;
        int earlierMessages = Messages.All.Count;
        bool isWrite = Dice.Chance(80);
        Calls.Draw(client, isWrite, within: Dice.Chance(25) ? Reaction : TimeSpan.Zero);

        // The client may have to try several servers.
        var waited = TimeSpan.Zero;
        while (Calls.IsWaiting(client) && LastRequest()?.IsAwaited != true)
        {
            if (waited >= Reaction)
                return null;
            Calls.Await(client, Timeout / 4);
            waited += Timeout / 4;
        }

        var taker = LastRequest()?.To;
        if (Dice.Chance(30))
            Work();
        if (Calls.IsWaiting(client) && Hits(60, Harm.Pause, client.Node))
            Faults.Pause(client.Node, Dice.Between(Reaction / 2, 2 * Reaction));
        return taker;

        SearchMessage? LastRequest() => Messages.All.Skip(earlierMessages)
            .LastOrDefault(message => message.From == client.Node && Servers.Contains(message.To) && message.To != _away);
    }
}
