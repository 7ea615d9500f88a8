using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <content>The plans in which faults are the rule, for bugs that need three or more of them at the right moments.</content>
/// <remarks>Each trial draws its own rates, and leaves some faults out, because one kind of fault can hide what another shows.</remarks>
internal sealed partial class DeclaredMoves
{
    // Gets each message, and whether it is new: a heartbeat only repeats an earlier message.
    private Action<SearchMessage, bool>? _atMessage;

    private void DrawDense(Action style)
    {
        _calls.FollowsKey = true;
        style();
        _calls.FollowsKey = false;
        _atMessage = null;
    }

    // Returns null for a trial with the usual rounds.
    private Action? DrawDenseStyle()
    {
        // If no server makes calls, there is no leader that could change. Then the order of the clients' messages matters most.
        bool haveRoles = _search.Messages.All.Any(message => !message.Caller.IsClient);
        bool canFailOver = HasClients && _servers.Count > 1;
        (bool IsAllowed, Action Draw, int Weight)[] all =
        [
            ((_faults.Allowed & (Harm.Hold | Harm.Lose)) != Harm.None, Storm, haveRoles ? 2 : 7),
            (Can(DeclaredSystem.Absences), Churn, haveRoles ? 5 : 1),
            (canFailOver && Can(DeclaredSystem.Absences), PartialWrites, 2),
            (canFailOver && haveRoles && Can(Harm.Cut | Harm.Pause), Takeovers, 1),
        ];
        var styles = all.Where(style => style.IsAllowed).SelectMany(style => Enumerable.Repeat(style.Draw, style.Weight)).ToList();
        int percent = HasClients && _rung.Faults == _system.Faults ? DeclaredOdds.DenseWithAllFaults : DeclaredOdds.Dense;
        return styles.Count > 0 && _dice.Chance(percent) ? _dice.Pick(styles) : null;
    }

    // All clients keep working on one key. Many messages are late, and nodes restart at once.
    private void Storm()
    {
        int late = _dice.OneOf(30, 50, 80);
        int lost = _faults.Allowed.HasFlag(Harm.Hold) ? _dice.OneOf(0, 0, 10, 25) : 25;
        int copies = _dice.OneOf(0, 0, 20);
        int restarts = _dice.OneOf(0, 10, 30);
        int newClerks = _dice.OneOf(0, 0, 30, 100);
        int outages = _dice.OneOf(0, 0, 5, 15);
        var longest = _system.Timeout * _dice.OneOf(1, 4, 4, 16) / 8;
        var shortest = _dice.OneOf(1.Milliseconds(), longest / 8);
        int messagesLeft = DeclaredOdds.StormMessagesMax;
        _atMessage = (message, isNew) =>
        {
            if (!isNew || messagesLeft == 0)
                return;
            messagesLeft--;
            if (message.IsReply && Hits(restarts, Harm.Crash, message.From))
                _faults.Crash(message.From, TimeSpan.Zero);
            else if (Hits(lost, Harm.Lose, message.Caller))
                _search.Messages.Lose();
            else if (!message.IsReply && Hits(copies, Harm.Duplicate, message.Caller))
                _search.Messages.Duplicate(AnyTime(shortest, 4 * longest));
            else if (Hits(late, Harm.Hold, message.Caller))
                _search.Messages.Hold(AnyTime(shortest, longest));
        };
        for (int step = 0; step < DeclaredOdds.StormStepsMax && messagesLeft > 0 && _calls.Drawn < DeclaredOdds.DenseCallsMax; step++)
        {
            if (_dice.Chance(outages))
                CutAnyLink(_dice.Pick(_servers));
            if (_calls.AnyReady() is not { } client)
            {
                _calls.Await(_dice.Pick(_calls.Clients), _dice.Between(longest / 4, longest));
                continue;
            }

            if (HasClients && Hits(newClerks, Harm.Crash, client.Node))
                _faults.Crash(client.Node, TimeSpan.Zero);
            _calls.Draw(client);
            // A protocol's requests return at once, so time would hardly pass.
            if (!HasClients)
                _search.Time.Wait(AnyTime(shortest, longest));
        }
    }

    // Links and servers fail for a timeout or more, again and again, often just when they have news. So roles change many times.
    private void Churn()
    {
        int atUsual = _dice.OneOf(2, 5, 15, 30);
        int atRare = _dice.OneOf(atUsual, 50, 50);
        int restarts = _dice.OneOf(0, 10, 30);
        int cuts = _dice.OneOf(10, 25);
        int absences = _dice.OneOf(0, 10, 25);
        int jitter = _dice.OneOf(0, 0, 10, 25);
        var faults = _dice.SomeOf<Action<SearchMessage>>(CutWayBack, CutWayBack, Delay, Delay, Strand, RemoveEnd, RestartSender);
        Dictionary<string, int> counts = [];
        int faultsLeft = DeclaredOdds.ChurnFaultsMax;
        int lateLeft = DeclaredOdds.StormMessagesMax;
        _atMessage = (message, isNew) =>
        {
            if (lateLeft > 0 && Hits(jitter, Harm.Hold, message.Caller))
            {
                lateLeft--;
                _search.Messages.Hold(AnyTime(_system.Timeout / 8, _system.Timeout));
            }

            if (!isNew || faultsLeft == 0)
                return;
            // Elections, transfers and changes of the group have the rare types of message.
            counts[message.Type] = counts.GetValueOrDefault(message.Type) + 1;
            bool isRare = !message.Caller.IsClient && 4 * counts[message.Type] < counts.Values.Max();
            if (!_dice.Chance(isRare ? atRare : atUsual))
                return;
            faultsLeft--;
            _dice.Pick(faults)(message);
            if (_dice.Chance(40))
                CutAnyLink(ServerOf(message));
            if (isRare && _dice.Chance(30))
                Work();
        };
        Times(DeclaredOdds.ChurnSteps, () =>
        {
            var server = _dice.Pick(_servers);
            if (Hits(restarts, Harm.Crash, server))
                _faults.Crash(server, TimeSpan.Zero);
            if (_dice.Chance(cuts))
                CutAnyLink(Target());
            if (_dice.Chance(absences))
                SendAway(Target(), Outage());
            if (OwnMoves.Count > 0 && _dice.Chance(10))
                _dice.Pick(OwnMoves)();
            Work();
            _search.Time.Wait(_dice.Between(1.Milliseconds(), _system.Timeout));
        });
    }

    private void CutWayBack(SearchMessage message) => CutLink(message.To, message.From);

    private void RemoveEnd(SearchMessage message) => SendAway(ServerOf(message), Outage());

    private void RestartSender(SearchMessage message)
    {
        if (_faults.Allows(Harm.Crash, message.From))
            _faults.Crash(message.From, TimeSpan.Zero);
    }

    // A server loses its peers before they get its news, but keeps its clients.
    private void Strand(SearchMessage message)
    {
        if (message.From.IsClient || message.To.IsClient || !_faults.Allows(Harm.Cut, message.From))
            return;
        Delay(message);
        _faults.Separate([message.From], PeersOf(message.From), Outage());
    }

    private void Delay(SearchMessage message)
    {
        if (!message.IsTaken && _faults.Allows(Harm.Hold, message.Caller))
            _search.Messages.Hold(AnyTime(_system.Timeout / 4, 8 * _system.Timeout));
    }

    private void CutAnyLink(SimulatedNode server)
    {
        var other = _dice.Pick([server, .. PeersOf(server)]);
        if (_dice.Chance(70))
            CutLink(server, other);
        else
            CutLink(other, server);
    }

    private void CutLink(SimulatedNode from, SimulatedNode to)
    {
        // A client that stays away for longer repeats its request after several changes of roles.
        int factor = from.IsClient || to.IsClient ? _dice.OneOf(1, 4) : 1;
        if (from != to && (_faults.Allows(Harm.Cut, from) || _faults.Allows(Harm.Cut, to)))
            _faults.CutLink(from, to, factor * Outage());
    }

    private SimulatedNode ServerOf(SearchMessage message) =>
        _dice.Shuffled([message.From, message.To]).FirstOrDefault(_servers.Contains) ?? Target();

    private bool Hits(int percent, Harm harm, SimulatedNode node) => _faults.Allows(harm, node) && _dice.Chance(percent);

    private TimeSpan Outage() => _dice.Between(_system.Timeout, 3 * _system.Timeout);

    private TimeSpan AnyTime(TimeSpan min, TimeSpan max) =>
        _dice.Magnitude(Math.Max(1, (int)min.TotalMilliseconds), (int)max.TotalMilliseconds).Milliseconds();
}
