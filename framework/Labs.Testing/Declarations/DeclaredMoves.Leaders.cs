using Labs.Simulation;

namespace Labs.Testing;

/// <content>The plans in which the server that clients use is replaced again and again, in the middle of its work.</content>
internal sealed partial class DeclaredMoves
{
    private void Takeovers() => Times(_dice.Between(2, 5), TakeOver);

    // The busiest server is stuck in the middle of an operation while the others replace it. Clients ask it just when it goes on.
    private void TakeOver()
    {
        foreach (var client in _calls.Clients)
            _calls.Draw(client, within: Reaction);
        var server = Busiest();
        var clients = _dice.Shuffled(_calls.Clients);
        bool holdsReplies = _dice.Chance(75);
        HoldMessages(server, holdsReplies, () =>
        {
            // The replies to its heartbeats can be under way, too.
            if (holdsReplies && _dice.Chance(40))
                _search.Time.Wait(_system.Timeout / 4);
            _calls.Draw(clients[0], isWrite: !holdsReplies || _dice.Chance(50));
        });
        // This read must not see a change that can still be lost.
        if (!holdsReplies)
            _calls.Draw(clients[1], isWrite: false);
        if (Hits(50, Harm.Pause, clients[0].Node))
            _faults.Pause(clients[0].Node, SearchFaults.Forever);
        if (Hits(Can(Harm.Cut) ? 40 : 100, Harm.Pause, server))
        {
            _faults.Pause(server, SearchFaults.Forever);
            DeliverHeld(server, areReplies: true);
        }

        if (Can(Harm.Cut))
            _faults.Separate([server], [.. PeersOf(server), clients[2].Node], SearchFaults.Forever);
        _calls.Draw(clients[2], isWrite: holdsReplies, Reaction);
        _calls.Draw(clients[3], isWrite: false);
        DeliverHeld(server, areReplies: true);
        _faults.Recover(server);
        _calls.Draw(clients[1], isWrite: false);
        Recover();
        _search.Time.Wait(_dice.Between(_system.Timeout / 2, 2 * _system.Timeout));
    }

    // Each change reaches only some servers, and the server that has taken it goes away at once. So the copies differ in many ways.
    private void PartialWrites()
    {
        string? type = FindTypeOfChanges();
        int calm = _dice.OneOf(10, 30);
        int restarts = _dice.OneOf(0, 0, 30);
        Dictionary<(SimulatedNode, SimulatedNode), bool> blocked = [];
        int blockedPercent = 0;
        bool isLate = !_faults.Allowed.HasFlag(Harm.Lose) || _dice.Chance(50);
        _atMessage = (message, _) =>
        {
            var link = (message.From, message.To);
            blocked.TryAdd(link, _dice.Chance(blockedPercent));
            if (message.Type != type || !blocked[link])
                return;
            if (isLate)
                Delay(message);
            else if (_faults.Allows(Harm.Lose, message.Caller))
                _search.Messages.Lose();
        };
        SimulatedNode? away = null;
        Times(DeclaredOdds.PartialWrites, () =>
        {
            // A server that misses several changes may be left out of the group.
            if (blockedPercent == 0 || _dice.Chance(70))
                Block(_dice.OneOf(30, 30, 50, 100));
            var taker = _dice.Chance(calm) ? null : Offer(away);
            if (away is not null)
                _faults.Recover(away);
            away = taker;
            if (taker is null)
            {
                Block(0);
                Recover();
                _calls.Draw(_calls.AnyReady(), within: Reaction);
                _search.Time.Wait(_dice.Between(_system.Timeout / 2, 2 * _system.Timeout));
            }
            else if (Hits(restarts, Harm.Crash, taker))
            {
                _faults.Crash(taker, TimeSpan.Zero);
                away = null;
            }
            else
            {
                SendAway(taker, _dice.OneOf(SearchFaults.Forever, Outage()));
            }
        });

        void Block(int percent)
        {
            blocked.Clear();
            blockedPercent = percent;
        }
    }

    // Returns a type of message that a change causes, if possible one between servers.
    private string? FindTypeOfChanges()
    {
        List<SearchMessage> seen = [];
        _atMessage = (message, isNew) =>
        {
            if (isNew && _servers.Contains(message.To))
                seen.Add(message);
        };
        Write(Reaction);
        var inner = seen.FindAll(message => _servers.Contains(message.From));
        var messages = inner.Count > 0 ? inner : seen;
        return messages.Count > 0 ? _dice.OneOf(messages[^1], _dice.Pick(messages)).Type : null;
    }

    // Lets a client begin an operation. Returns the server that answers it or keeps it waiting; null if none does.
    private SimulatedNode? Offer(SimulatedNode? away)
    {
        if (_calls.AnyReady() is not { } client)
            return null;
        int before = _search.Messages.All.Count;
        _calls.Draw(client, isWrite: _dice.Chance(80), within: _dice.Chance(25) ? Reaction : TimeSpan.Zero);
        for (var waited = TimeSpan.Zero; _calls.IsWaiting(client) && LastRequest()?.IsAwaited != true; waited += _system.Timeout / 4)
        {
            if (waited >= Reaction)
                return null;
            _calls.Await(client, _system.Timeout / 4);
        }

        var taker = LastRequest()?.To;
        if (_dice.Chance(30))
            Work();
        if (_calls.IsWaiting(client) && Hits(60, Harm.Pause, client.Node))
            _faults.Pause(client.Node, _dice.Between(Reaction / 2, 2 * Reaction));
        return taker;

        SearchMessage? LastRequest() => _search.Messages.All.Skip(before)
            .LastOrDefault(message => message.From == client.Node && _servers.Contains(message.To) && message.To != away);
    }

    private List<SimulatedNode> PeersOf(SimulatedNode server) => [.. _search.World.Nodes.Where(node => node != server && !node.IsClient)];
}
