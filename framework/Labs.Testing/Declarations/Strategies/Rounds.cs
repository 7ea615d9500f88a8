using Labs.Framework;

namespace Labs.Testing;

/// <summary>The usual strategy for generating a trial's random steps: a few rounds, each of which mixes client calls with some
/// <i>moves</i>, which are patterns of steps such as deposing the leader or forcing a retry.</summary>
/// <remarks>Each round picks its own <i>style</i> (the mix of calls and the rates of random faults) and its own subset of the moves, so
/// that a few kinds of step interact often (swarm testing). A move that is listed twice is twice as likely. Adding or reordering moves
/// changes the steps that a seed produces; see <see cref="Release.SameDeclaredPlansSince"/>.</remarks>
internal sealed class Rounds(MoveContext context) : Moves(context), IStrategy
{
    private readonly RoleMoves _roles = new(context);
    private readonly RetryMoves _retries = new(context);
    private readonly PeerMoves _peers = new(context);

    private Action[] UsualWork => [BeginAnyCall, BeginAnyCall, BeginAnyCall, AwaitAnswer];

    // CustomMoves run the custom steps that the lab's author has defined.
    private Action[] OtherWork => [ClientMoves.DrawWait, BeginAnyCall, .. Context.CustomMoves];

    public void Draw()
    {
        int rounds = Dice.Between(1, GeneratorTuning.RoundsMax);
        for (int round = 0; round < rounds; round++)
        {
            Calls.DrawStyle();
            if (Profile.Faults == Harm.None)
                DrawWithoutFaults();
            else
                DrawWithFaults();
        }
    }

    private void DrawWithoutFaults()
    {
        // Provoke races by beginning further calls in the middle of a step, but not at heartbeats.
        int racePercent = Profile.Clients > 1 ? Dice.Pick(GeneratorTuning.RaceWithoutFaults) : 0;
        using var races = Hooks.OnPoint(point =>
        {
            if (!point.IsIdle && Dice.Chance(racePercent))
                BeginAnyCall();
        });

        Action[] usual = [.. UsualWork, () => WriteAndWait(Declared.ProgressLimit), () => ReadBack(Declared.ProgressLimit)];
        int count = Dice.Between(GeneratorTuning.MovesMax, 4 * GeneratorTuning.MovesMax);
        for (int i = 0; i < count; i++)
        {
            var moves = Dice.Chance(80) ? usual : OtherWork;
            Dice.Pick(moves).Invoke();
        }
    }

    private void DrawWithFaults()
    {
        // Set the rates of the faults that happen in the middle of steps, in addition to the moves. They favour the Pivot node.
        ClientMoves.DrawFaultStyle();
        ClientMoves.DrawPointStyle();
        RandomFaults.Pivot = PickTarget();
        // The style may have few faults or none, but a scenario that tests a single kind of message fault needs some.
        if (Profile.Faults is Harm.Lose or Harm.Hold or Harm.Duplicate)
            RandomFaults.PerMille = Dice.Pick(GeneratorTuning.FaultsPerMilleOfOneKind);

        var moves = Dice.SomeOf([.. OtherWork, .. AllowedFaults()]);
        int count = Dice.Between(1, GeneratorTuning.MovesMax);
        for (int i = 0; i < count; i++)
        {
            Repeat(Dice.Between(0, 2), () => Dice.Pick(UsualWork).Invoke());
            Dice.Pick(moves).Invoke();
        }

        ClientMoves.DrawRecovery(GeneratorTuning.RecoveryAfterRound);
    }

    // Lists the moves that the scenario's faults make possible. Can asks about the servers' faults, and Faults.Allowed covers all nodes.
    // Absences are crashes, pauses and partitions. "Given" nodes are those that are neither servers nor clients, such as a master.
    private IEnumerable<Action> AllowedFaults()
    {
        const Harm Absences = DeclaredSystem.OutageFaults;
        var clientFaults = (Declared.ClientFaults ?? Harm.None) & Profile.Faults;
        bool canGivenBeAway = Declared.ExtraNodes.Any(given => (given.Faults & Profile.Faults & Absences) != Harm.None);
        bool canAllPause = Declared.NodeKinds.All(kind => kind.Faults.HasFlag(Harm.Pause));
        (bool IsAllowed, Action[] Moves)[] table =
        [
            (ServersMaySuffer(Absences), [_roles.Depose, _roles.Depose, _roles.DeposeDuringWork, _roles.DeposeDuringWork]),
            (ServersMaySuffer(Absences), [_roles.RotateOutages, _roles.RotateOutages, _roles.FailOver, HarmAnyNode, RecoverAll]),
            (ServersMaySuffer(Harm.Pause) && Servers.Count > 2, [_roles.RaceForTakeover]),
            (ServersMaySuffer(Harm.Cut), [_roles.CutServerLinks, _roles.CutServerLinks, _roles.WriteToSome]),
            (ServersMaySuffer(Harm.Crash), [_roles.CrashDuringWork, _roles.CrashDuringWork]),
            (CanRestartAll, [RestartAll]),
            ((clientFaults & (Harm.Lose | Harm.Cut)) != Harm.None, [_retries.Retry, _retries.Retry]),
            ((clientFaults & Absences) != Harm.None, [ClientMoves.DrawClientFault]),
            (canGivenBeAway, [HarmAnyNode]),
            (Faults.Allowed.HasFlag(Harm.Hold), [SlowLink]),
            (clientFaults.HasFlag(Harm.Hold), [_retries.OvertakeRequest, _retries.OvertakeRequest]),
            (Faults.Allowed.HasFlag(Harm.Duplicate), [() => ClientMoves.DrawOldMessages(PickTarget())]),
            ((Faults.Allowed & (Harm.Drift | Harm.Jump)) != Harm.None, [HarmClock]),
            (Profile.IsFinalSearch && canAllPause, [PauseAllNodes]),
            (ServersMaySuffer(Harm.Stop), [_peers.StopServer, _peers.StopServer]),
            (!HasClients && ServersMaySuffer(Harm.Cut) && Servers.Count > 1,
                [_peers.PartitionServers, _peers.PartitionServers, _peers.PartitionServers]),
            (!HasClients && ServersMaySuffer(Absences), [_peers.LongOutage, _peers.LongOutage]),
        ];
        return table.Where(row => row.IsAllowed).SelectMany(row => row.Moves);
    }

    // Delays some messages on one link of a server, so that they are reordered, and sometimes forces a failover meanwhile.
    private void SlowLink()
    {
        var server = PickTarget();
        var other = Dice.Pick([.. Nodes.Where(node => !node.IsClient), Calls.Clients[0].Node]);
        var (from, to) = Dice.OneOf((server, other), (other, server));
        ClientMoves.DrawSlowLink(from, to);
        // An ambush holds the peer's messages, and delivers them just when the server is handling a request from a third node.
        if (!other.IsClient && Dice.Chance(30))
            RandomFaults.Ambush(other, server);
        Repeat(Dice.Between(1, 3), BeginAnyCall);
        if (Dice.Chance(50))
            ForceTakeover(Dice.Pick(Servers));
    }

    // Null lets HarmNode choose among all nodes.
    private void HarmAnyNode() => RandomFaults.HarmNode(Dice.Chance(50) ? PickTarget() : null);

    private void HarmClock()
    {
        var node = Dice.Chance(50) ? PickTarget() : Dice.Pick(Nodes);
        bool canDrift = Faults.Allows(Harm.Drift, node);
        if (Faults.Allows(Harm.Jump, node) && (!canDrift || Dice.Chance(50)))
            Faults.Jump(node, Dice.Pick(FaultTuning.JumpSeconds));
        else if (canDrift)
            Faults.Drift(node, Dice.OneOf(-1, 1) * FaultTuning.DriftPercentMax);
        ClientMoves.DrawWait();
        BeginAnyCall();
    }

    // A long pause of all nodes finds state that expires.
    private void PauseAllNodes() => Scale.DrawSleep(Nodes, GeneratorTuning.SleepSecondsMax.Seconds());
}
