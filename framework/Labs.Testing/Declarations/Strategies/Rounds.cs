using Labs.Framework;

namespace Labs.Testing;

/// <summary>The usual strategy: a few rounds, each with its own style and some of the moves.</summary>
/// <remarks>A move that is listed twice is twice as likely.</remarks>
internal sealed class Rounds(MoveContext context) : Moves(context), IStrategy
{
    private readonly RoleMoves _roles = new(context);
    private readonly RetryMoves _retries = new(context);
    private readonly PeerMoves _peers = new(context);

    private Action[] UsualWork => [Work, Work, Work, AwaitAnswer];

    private Action[] OtherWork => [ClientMoves.DrawWait, Work, .. Context.OwnMoves];

    public void Draw()
    {
        int rounds = Dice.Between(1, DeclaredOdds.RoundsMax);
        for (int round = 0; round < rounds; round++)
        {
            Calls.DrawStyle();
            if (Rung.Faults == Harm.None)
                DrawWithoutFaults();
            else
                DrawWithFaults();
        }
    }

    private void DrawWithoutFaults()
    {
        int racePercent = Rung.Clients > 1 ? Dice.Pick(DeclaredOdds.RaceWithoutFaults) : 0;
        using var races = Hooks.OnPoint(point =>
        {
            if (!point.IsIdle && Dice.Chance(racePercent))
                Work();
        });

        Action[] usual = [.. UsualWork, () => Write(Declared.ProgressLimit), () => Observe(Declared.ProgressLimit)];
        int count = Dice.Between(DeclaredOdds.MovesMax, 4 * DeclaredOdds.MovesMax);
        for (int i = 0; i < count; i++)
        {
            var moves = Dice.Chance(80) ? usual : OtherWork;
            Dice.Pick(moves).Invoke();
        }
    }

    private void DrawWithFaults()
    {
        ClientMoves.DrawFaultStyle();
        ClientMoves.DrawPointStyle();
        RandomFaults.Pivot = Target();
        if (Rung.Faults is Harm.Lose or Harm.Hold or Harm.Duplicate)
            RandomFaults.PerMille = Dice.Pick(DeclaredOdds.FaultsPerMilleOfOneKind);

        var moves = Dice.SomeOf([.. OtherWork, .. AllowedFaults()]);
        int count = Dice.Between(1, DeclaredOdds.MovesMax);
        for (int i = 0; i < count; i++)
        {
            Times(Dice.Between(0, 2), () => Dice.Pick(UsualWork).Invoke());
            Dice.Pick(moves).Invoke();
        }

        ClientMoves.DrawRecovery(DeclaredOdds.RecoveryAfterRound);
    }

    private IEnumerable<Action> AllowedFaults()
    {
        const Harm Absences = DeclaredSystem.Absences;
        var ofClients = (Declared.ClientFaults ?? Harm.None) & Rung.Faults;
        bool canGivenBeAway = Declared.Given.Any(given => (given.Faults & Rung.Faults & Absences) != Harm.None);
        bool canAllPause = Declared.Kinds.All(kind => kind.Faults.HasFlag(Harm.Pause));
        (bool IsAllowed, Action[] Moves)[] table =
        [
            (Can(Absences), [_roles.Depose, _roles.Depose, _roles.DeposeDuringWork, _roles.DeposeDuringWork]),
            (Can(Absences), [_roles.Shift, _roles.Shift, _roles.FailOver, HarmAny, RecoverAll]),
            (Can(Harm.Pause) && Servers.Count > 2, [_roles.Contest]),
            (Can(Harm.Cut), [_roles.Hinder, _roles.Hinder, _roles.WriteToSome]),
            (Can(Harm.Crash), [_roles.CrashDuringWork, _roles.CrashDuringWork]),
            (CanRestartAll, [RestartAll]),
            ((ofClients & (Harm.Lose | Harm.Cut)) != Harm.None, [_retries.Retry, _retries.Retry]),
            ((ofClients & Absences) != Harm.None, [ClientMoves.DrawClientFault]),
            (canGivenBeAway, [HarmAny]),
            (Faults.Allowed.HasFlag(Harm.Hold), [SlowLink]),
            (ofClients.HasFlag(Harm.Hold), [_retries.OvertakeRequest, _retries.OvertakeRequest]),
            (Faults.Allowed.HasFlag(Harm.Duplicate), [() => ClientMoves.DrawOldMessages(Target())]),
            ((Faults.Allowed & (Harm.Drift | Harm.Jump)) != Harm.None, [HarmClock]),
            (Rung.IsSearch && canAllPause, [Sleep]),
            (Can(Harm.Stop), [_peers.Stop, _peers.Stop]),
            (!HasClients && Can(Harm.Cut) && Servers.Count > 1, [_peers.Split, _peers.Split, _peers.Split]),
            (!HasClients && Can(Absences), [_peers.StayAway, _peers.StayAway]),
        ];
        return table.Where(row => row.IsAllowed).SelectMany(row => row.Moves);
    }

    private void SlowLink()
    {
        var server = Target();
        var other = Dice.Pick([.. Nodes.Where(node => !node.IsClient), Calls.Clients[0].Node]);
        var (from, to) = Dice.OneOf((server, other), (other, server));
        ClientMoves.DrawSlowLink(from, to);
        if (!other.IsClient && Dice.Chance(30))
            RandomFaults.Ambush(other, server);
        Times(Dice.Between(1, 3), Work);
        if (Dice.Chance(50))
            Replace(Dice.Pick(Servers));
    }

    private void HarmAny() => RandomFaults.HarmNode(Dice.Chance(50) ? Target() : null);

    private void HarmClock()
    {
        var node = Dice.Chance(50) ? Target() : Dice.Pick(Nodes);
        bool canDrift = Faults.Allows(Harm.Drift, node);
        if (Faults.Allows(Harm.Jump, node) && (!canDrift || Dice.Chance(50)))
            Faults.Jump(node, Dice.Pick(FaultOdds.JumpSeconds));
        else if (canDrift)
            Faults.Drift(node, Dice.OneOf(-1, 1) * FaultOdds.DriftPercentMax);
        ClientMoves.DrawWait();
        Work();
    }

    private void Sleep() => Scale.DrawSleep(Nodes, DeclaredOdds.SleepSecondsMax.Seconds());
}
