using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <content>The moves with faults.</content>
internal sealed partial class DeclaredMoves
{
    // A server loses its peers, but keeps its clients. The others go on, and then those clients ask it.
    private void Depose()
    {
        var sleepers = Acquaint();
        var server = Target();
        Separate(server);
        if (_dice.Chance(50))
            Work();
        GoOnWithout(server, sleepers);
    }

    // The same happens in the middle of an operation.
    private void DeposeDuringWork()
    {
        var sleepers = Acquaint();
        var server = Target();
        // A server that waits for its peers' replies is about to decide something.
        if (_dice.Chance(50))
            Strike(1, point => point.Message is { IsReply: true } reply && reply.To == server, _ => Separate(_deposed = server));
        else
            StrikeDuringWork(_ => Separate(_deposed = server));
        _deposed = null;
        GoOnWithout(server, sleepers);
    }

    // Some clients learn which server answers now, and then sleep through what follows.
    private List<NodeHandle> Acquaint()
    {
        List<NodeHandle> sleepers = [];
        for (int left = _dice.Between(1, 2); left > 0 && _calls.AnyReady() is { } client; left--)
        {
            _calls.Draw(client, within: _system.Timeout);
            sleepers.Add(client);
            _calls.Reserved.Add(client);
        }

        return sleepers;
    }

    private void Separate(SimulatedNode server)
    {
        var peers = PeersOf(server);
        if (peers.Count == 0 || !_faults.Allows(Harm.Cut, server) || _dice.Chance(20))
            SendAway(server, SearchFaults.Forever);
        else if (_system.Given.Any() && _dice.Chance(DeclaredOdds.LosesOnlyGiven))
            _faults.Separate([server], [.. peers.Except(_servers)], SearchFaults.Forever);
        else
            _faults.Separate([server], _dice.Chance(DeclaredOdds.KeepsSomePeers) ? _dice.SomeOf(peers) : peers, SearchFaults.Forever);
    }

    private void GoOnWithout(SimulatedNode server, List<NodeHandle> sleepers)
    {
        if (_dice.Chance(50))
            _search.Time.Wait(_dice.Between(_system.Timeout, Reaction));
        if (_calls.AnyReady() is { } writer)
        {
            if (_faults.Allows(Harm.Cut, server) && _dice.Chance(DeclaredOdds.WriterLeaves))
                _faults.Separate([server], [writer.Node], SearchFaults.Forever);
            Times(_dice.OneOf(1, 1, 2, 3), () => _calls.Draw(writer, isWrite: true, Reaction));
        }

        // The next change of roles may give the old server its role back, or leave it two steps behind.
        if (_dice.Chance(25))
            Replace(_dice.Pick(_servers));
        _calls.Reserved.Clear();
        if (sleepers is [var first, ..])
            Ask(first);
        DeliverHeld(server, areReplies: true);
        if (sleepers is [_, var second] && _dice.Chance(50))
            Ask(second);
        if (_dice.Chance(80))
            _faults.Recover(server);
        sleepers.ForEach(Ask);
        if (_dice.Chance(50))
            AwaitAll();
        Observe(_system.Timeout);

        void Ask(NodeHandle client)
        {
            if (_dice.Chance(65))
                Observe(client, TimeSpan.Zero);
            else
                _calls.Draw(client, isWrite: true);
        }
    }

    // Other servers are away for each operation, so that roles move, state is transferred, and quorums overlap in one server.
    private void Shift() => Times(_dice.Between(2, 4), () =>
    {
        var away = _dice.Shuffled(_servers)[..Math.Max(1, _system.MayBeAway(_system.Size))];
        Array.ForEach(away, server => SendAway(server, SearchFaults.Forever));
        if (_dice.Chance(50))
            Observe(Reaction);
        else
            Write(Reaction);
        Array.ForEach(away, _faults.Recover);
    });

    // A change reaches only some servers, and others must decide whether it has happened.
    private void WriteToSome()
    {
        if (_calls.AnyReady() is not { } client)
            return;
        if (_faults.Allows(Harm.Cut, client.Node) && _servers.Count > 1)
            _faults.Separate([client.Node], _dice.Shuffled(_servers)[_dice.Between(1, _servers.Count / 2)..], SearchFaults.Forever);
        _calls.Draw(client, isWrite: true);
        foreach (var server in _dice.Shuffled(_servers))
        {
            SendAway(server, SearchFaults.Forever);
            Observe(Reaction);
            _faults.Recover(server);
        }

        _faults.Recover(client.Node);
    }

    // Messages between two servers are lost, in one direction or both, while the other nodes notice nothing.
    private void Hinder()
    {
        var server = Target();
        if (_servers.Where(other => other != server).ToList() is not [_, ..] others)
            return;
        var time = _dice.OneOf(_system.Timeout / 4, _system.Timeout, Reaction, SearchFaults.Forever);
        _dice.OneOf(
            () => _faults.Separate([server], others, time),
            () => others.ForEach(other => _faults.CutLink(server, other, time)),
            () => others.ForEach(other => _faults.CutLink(other, server, time)),
            () => _faults.Separate([server], [_dice.Pick(others)], time))();
        Times(_dice.Between(1, 3), Work);
        Times(_dice.Between(1, 3), () =>
        {
            _dice.OneOf(
                _clients.DrawWait, () => Replace(server), () => Replace(_dice.Pick(_servers)), () => Separate(_dice.Pick(_servers)))();
            Observe(_system.Timeout);
        });
    }

    // The busiest server goes away while all is well, and the others must have all data.
    private void FailOver()
    {
        AwaitRest();
        var server = Busiest();
        SendAway(server, SearchFaults.Forever);
        Observe(Reaction);
        if (_dice.Chance(50))
            _calls.Draw(_calls.AnyReady(), within: Reaction);
        _faults.Recover(server);
    }

    private void Replace(SimulatedNode server)
    {
        SendAway(server, _dice.Between(_system.Timeout, Reaction));
        _search.Time.Wait(Reaction);
    }

    private void CrashDuringWork()
    {
        AwaitRest();
        StrikeDuringWork(point =>
            _faults.Crash(_servers.Contains(point.Node) ? point.Node : Target(), _dice.OneOf(TimeSpan.Zero, _system.Timeout, Reaction)));
        AwaitAll();
        Observe(Reaction);
    }

    private void StrikeDuringWork(Action<SearchPoint> fault) =>
        Strike(_dice.Between(1, _dice.Pick(DeclaredOdds.StrikePointsMax)), _ => true, fault);

    private void Strike(int points, Func<SearchPoint, bool> counts, Action<SearchPoint> fault)
    {
        _strike = (points, counts, fault);
        _calls.Draw(_calls.AnyReady(), isWrite: _dice.Chance(75));
        _strike = default;
    }

    private void Retry() => _clients.DrawRetry(() =>
    {
        List<Action> moves =
            [_clients.DrawWait, .. Can(DeclaredSystem.Absences) ? [() => Replace(Target()), Shift] : Array.Empty<Action>()];
        if (Can(Harm.Crash) && _system.Recovery is null)
            moves.Add(RestartAll);
        Times(_dice.OneOf(1, 1, 2), () => _dice.Pick(moves)());
    });

    // The answer to a write is lost, and its client repeats it only after a long time, or after many operations of others.
    private void RetryMuchLater()
    {
        if (_calls.AnyReady() is not { } client)
            return;
        _calls.Draw(_clients.Unanswered = client, isWrite: true);
        _faults.Pause(client.Node, SearchFaults.Forever);
        Observe(Reaction);
        Write(Reaction);
        // A write may need the read before it, so both are repeated.
        int before = _calls.Drawn;
        Write(TimeSpan.Zero);
        if (_scale.Drawn is Dimensions.Durations or Dimensions.Repetitions)
            _scale.DrawNow();
        else if (_calls.Drawn - before is > 0 and <= 3 and var steps)
            _scale.DrawCrowd(DeclaredOdds.CrowdMax, steps);
        _clients.DrawEndOfRetry(client);
    }

    // A client's first request arrives only after its retry, or its next operation, has had an effect of which the client knows nothing.
    private void OvertakeRequest()
    {
        if (_calls.AnyReady() is not { } client)
            return;
        Observe(client, Reaction);
        HoldMessages(client.Node, areReplies: false, () => _calls.Draw(client, isWrite: true));
        if (_dice.Chance(50))
        {
            _calls.Await(client, Reaction);
            Observe(client, Reaction);
        }

        HoldMessages(client.Node, areReplies: true, () =>
        {
            _calls.Draw(client, isWrite: true);
            _calls.Await(client, Reaction);
        });
        DeliverHeld(client.Node, areReplies: false);
        _calls.Await(client, Reaction);
        Observe(Reaction);
    }

    private void HoldMessages(SimulatedNode caller, bool areReplies, Action during)
    {
        _atMessage = (message, _) =>
        {
            if (message.Caller == caller && message.IsReply == areReplies && _faults.Allows(Harm.Hold, caller))
                _search.Messages.Hold(SearchFaults.Forever);
        };
        during();
        _atMessage = null;
    }

    private void DeliverHeld(SimulatedNode caller, bool areReplies) =>
        _search.Messages.Held.Where(held => held.Caller == caller && held.IsReply == areReplies).ToList().ForEach(_search.Messages.Deliver);

    private void RestartAll()
    {
        foreach (var server in _servers)
            _faults.Crash(server, TimeSpan.Zero);
    }

    private void RestartAndWrite()
    {
        RestartAll();
        Write(Reaction);
    }

    private void SlowLink()
    {
        var (server, other) = (Target(), _dice.Pick([.. _search.World.Nodes.Where(node => !node.IsClient), _calls.Clients[0].Node]));
        _dice.OneOf(() => _clients.DrawSlowLink(server, other), () => _clients.DrawSlowLink(other, server))();
        if (!other.IsClient && _dice.Chance(30))
            _search.RandomFaults.Ambush(other, server);
        Times(_dice.Between(1, 3), Work);
        if (_dice.Chance(50))
            Replace(_dice.Pick(_servers));
    }

    private void HarmAny() => _search.RandomFaults.HarmNode(_dice.Chance(50) ? Target() : null);

    private void HarmClock()
    {
        var node = _dice.Chance(50) ? Target() : _dice.Pick(_search.World.Nodes);
        if (_faults.Allows(Harm.Jump, node) && (!_faults.Allows(Harm.Drift, node) || _dice.Chance(50)))
            _faults.Jump(node, _dice.Pick(FaultOdds.JumpSeconds));
        else if (_faults.Allows(Harm.Drift, node))
            _faults.Drift(node, _dice.OneOf(-1, 1) * FaultOdds.DriftPercentMax);
        _clients.DrawWait();
        Work();
    }

    private void Sleep() => _scale.DrawSleep(_search.World.Nodes, DeclaredOdds.SleepSecondsMax.Seconds());

    private void Recover() => _clients.DrawRecovery(100);

    private void AwaitRest()
    {
        if (_system.Recovery is null || !Can(Harm.Crash))
            return;
        Calm();
        _search.Time.Wait(Rest() + 1.Milliseconds());
    }

    private void SendAway(SimulatedNode server, TimeSpan time)
    {
        (Harm Harm, Action<SimulatedNode, TimeSpan> Step)[] ways =
            [(Harm.Cut, _faults.CutOff), (Harm.Cut, _faults.CutOff), (Harm.Crash, _faults.Crash), (Harm.Crash, _faults.Crash),
                (Harm.Pause, _faults.Pause)];
        if (Array.FindAll(ways, way => _faults.Allows(way.Harm, server, time)) is [_, ..] allowed)
            _dice.Pick(allowed).Step(server, time);
    }
}
