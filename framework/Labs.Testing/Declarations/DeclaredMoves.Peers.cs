using Labs.Simulation;

namespace Labs.Testing;

/// <content>The moves for servers without clients, and for servers that stop for good.</content>
internal sealed partial class DeclaredMoves
{
    private const int AbsenceTimeoutsMax = 40;

    private bool HasClients => _system.ClientFaults is not null;

    /// <summary>Draws the stop of a server, between two requests or in the middle of its work.</summary>
    public void DrawStop()
    {
        int stopped = _servers.Count(server => server.HasStopped);
        if (stopped >= _faults.StopsMax)
            return;
        for (int left = _dice.OneOf(0, 4, 4, 4); left > 0 && !HasStruck(); left--)
        {
            AimStop();
            Work();
            _strike = default;
        }

        if (!HasStruck())
            _search.RandomFaults.Stop(Target());

        bool HasStruck() => _servers.Count(server => server.HasStopped) > stopped;
    }

    // A server stops after an upcall, when only some of its requests have arrived, or anywhere. The next one often stops while it reacts.
    private void AimStop()
    {
        if (_dice.Chance(30))
            _strike = (1, point => point.What == SearchGate.Effects[(int)EffectKind.Callback], Stop);
        else if (_dice.Chance(50))
            _strike = (_dice.Between(1, _servers.Count), point => point.Message is { IsReply: false }, Stop);
        else
            _strike = (_dice.Between(1, _dice.Pick(DeclaredOdds.StrikePointsMax)), _ => true, Stop);

        void Stop(SearchPoint point)
        {
            _search.RandomFaults.Stop(point.Message?.From ?? point.Node);
            if (_dice.Chance(70))
                AimStop();
        }
    }

    private List<Action> PeerMoves()
    {
        List<Action> moves = [];
        if (Can(Harm.Stop))
            moves.AddRange([DrawStop, DrawStop]);
        if (!HasClients && Can(Harm.Cut) && _servers.Count > 1)
            moves.AddRange([Split, Split, Split]);
        if (!HasClients && Can(DeclaredSystem.Absences))
            moves.AddRange([StayAway, StayAway]);
        return moves;
    }

    // A few servers work on their own. Then they come back, or stop with what only they know.
    private void Split()
    {
        var few = _dice.Shuffled(_calls.Clients)[.._dice.OneOf(1, _servers.Count / 2, _servers.Count / 2)];
        SimulatedNode[] nodes = [.. few.Select(server => server.Node)];
        _faults.Separate(nodes, [.. _servers.Except(nodes)], SearchFaults.Forever);
        _calls.Draw(_dice.Pick(few));
        Times(_dice.Between(0, 3), Work);
        WaitLong();
        if (Can(Harm.Stop) && _dice.Chance(50))
            Array.ForEach(nodes, _search.RandomFaults.Stop);
        _faults.Recover(nodes[0]);
    }

    // The others may give up on a server, or forget what it has missed.
    private void StayAway()
    {
        var server = Target();
        SendAway(server, SearchFaults.Forever);
        Times(_dice.Between(1, 4), Work);
        WaitLong();
        _faults.Recover(server);
    }

    // Much happens while one node waits.
    private void DrawBacklog()
    {
        if (HasClients)
        {
            RetryMuchLater();
            return;
        }

        var server = Target();
        SendAway(server, SearchFaults.Forever);
        Work();
        _scale.DrawNow();
        _faults.Recover(server);
    }

    private void WaitLong() => _search.Time.Wait(_dice.Magnitude(1, AbsenceTimeoutsMax) * _system.Timeout);
}
