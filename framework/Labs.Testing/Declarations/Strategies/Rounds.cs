using Labs.Framework;

namespace Labs.Testing;

/// <summary>The usual strategy for generating a trial's random steps: a few rounds, each of which mixes client calls with some
/// <i>moves</i>, which are patterns of steps such as deposing the leader or forcing a retry.</summary>
/// <remarks>
/// <para>Each round picks its own <i>style</i> (the mix of calls and the rates of random faults) and its own subset of the moves, so that a
/// few kinds of step interact often (swarm testing). A move that is listed twice is twice as likely. Adding or reordering moves, or uses of
/// <c>Dice</c>, changes the steps that a seed produces, and then <see cref="Release.SameDeclaredPlansSince"/> must be raised.</para>
/// <para>To <i>draw</i> is to choose a replayable step at random and run it at once. A step can be interrupted at <i>points</i>: just
/// before a message arrives, or just after a node sends or saves. <c>RandomFaults</c> and <c>ClientMoves</c> inject faults there.</para>
/// <para><c>Declared</c> says which faults the lab allows for each kind of node, and <c>Profile</c> which faults this scenario tests. A
/// fault needs both. <c>PickTarget</c> picks a server, usually the presumed leader.</para>
/// </remarks>
internal sealed class Rounds(MoveContext context) : Moves(context), IStrategy
{
    // Libraries of moves: those that make servers take over each other's roles, those that make a client's request arrive twice or late,
    // and those for labs without clients or with servers that stop for good.
    private readonly RoleMoves _roles = new(context);
    private readonly RetryMoves _retries = new(context);
    private readonly PeerMoves _peers = new(context);

    // BeginAnyCall starts a call in the background, and AwaitAnswer waits a limited time for one such call.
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
        // Provoke races by beginning further calls in the middle of a step. A point is idle if its message is a repeat, like a heartbeat.
        int racePercent = Profile.Clients > 1 ? Dice.Pick(GeneratorTuning.RaceWithoutFaults) : 0;
        using var races = Hooks.OnPoint(point =>
        {
            if (!point.IsIdle && Dice.Chance(racePercent))
                BeginAnyCall();
        });

        // ProgressLimit is the time within which a call must return if there are no faults.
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
        // Besides the moves, faults happen at points. DrawFaultStyle sets the kinds and rate of the general faults, which favour the Pivot
        // node. DrawPointStyle sets the rates of those aimed at calls, such as a lost answer or a racing call.
        ClientMoves.DrawFaultStyle();
        ClientMoves.DrawPointStyle();
        RandomFaults.Pivot = PickTarget();
        // The style may have few faults or none, but a scenario that tests a single kind of message fault needs some.
        if (Profile.Faults is Harm.Lose or Harm.Hold or Harm.Duplicate)
            RandomFaults.PerMille = Dice.Pick(GeneratorTuning.FaultsPerMilleOfOneKind);

        var moves = Dice.SomeOf([.. OtherWork, .. AllowedFaultMoves()]);
        int count = Dice.Between(1, GeneratorTuning.MovesMax);
        for (int i = 0; i < count; i++)
        {
            Repeat(Dice.Between(0, 2), () => Dice.Pick(UsualWork).Invoke());
            Dice.Pick(moves).Invoke();
        }

        // With this chance, end each node's faults. The remaining faults carry over into the next round.
        ClientMoves.DrawRecovery(GeneratorTuning.RecoveryAfterRound);
    }

    // Lists the moves that the scenario's faults make possible. Faults.Allowed is the union of the faults that any node may suffer. Outages
    // are crashes, pauses and partitions (Cut). Hold delays a message, and Stop is a crash without a restart. Extra nodes are neither
    // servers nor clients, such as a master.
    private IEnumerable<Action> AllowedFaultMoves()
    {
        const Harm Outages = DeclaredSystem.OutageFaults;
        var clientFaults = (Declared.ClientFaults ?? Harm.None) & Profile.Faults;
        bool canExtraNodeFail = Declared.ExtraNodes.Any(extra => (extra.Faults & Profile.Faults & Outages) != Harm.None);
        bool canAllPause = Declared.NodeKinds.All(kind => kind.Faults.HasFlag(Harm.Pause));
        (bool IsAllowed, Action[] Moves)[] table =
        [
            (ServersMaySuffer(Outages), [_roles.Depose, _roles.Depose, _roles.DeposeDuringWork, _roles.DeposeDuringWork]),
            (ServersMaySuffer(Outages), [_roles.RotateOutages, _roles.RotateOutages, _roles.FailOver, HarmAnyNode, RecoverAll]),
            (ServersMaySuffer(Harm.Pause) && Servers.Count > 2, [_roles.RaceForTakeover]),
            (ServersMaySuffer(Harm.Cut), [_roles.CutServerLinks, _roles.CutServerLinks, _roles.WriteToSome]),
            (ServersMaySuffer(Harm.Crash), [_roles.CrashDuringWork, _roles.CrashDuringWork]),
            (CanRestartAll, [RestartAll]),
            ((clientFaults & (Harm.Lose | Harm.Cut)) != Harm.None, [_retries.Retry, _retries.Retry]),
            ((clientFaults & Outages) != Harm.None, [ClientMoves.DrawClientFault]),
            (canExtraNodeFail, [HarmAnyNode]),
            (Faults.Allowed.HasFlag(Harm.Hold), [SlowLink]),
            (clientFaults.HasFlag(Harm.Hold), [_retries.OvertakeRequest, _retries.OvertakeRequest]),
            (Faults.Allowed.HasFlag(Harm.Duplicate), [() => ClientMoves.DrawOldMessages(PickTarget())]),
            ((Faults.Allowed & (Harm.Drift | Harm.Jump)) != Harm.None, [HarmClock]),
            (Profile.IsFinalSearch && canAllPause, [PauseAllNodes]),
            (ServersMaySuffer(Harm.Stop), [_peers.StopServer, _peers.StopServer]),
            (!HasClients && ServersMaySuffer(Harm.Cut) && Servers.Count > 1,
                [_peers.PartitionServers, _peers.PartitionServers, _peers.PartitionServers]),
            (!HasClients && ServersMaySuffer(Outages), [_peers.LongOutage, _peers.LongOutage]),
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
        // Ambush holds the messages from "other", and delivers them just when the server is handling a request from a third node.
        if (!other.IsClient && Dice.Chance(30))
            RandomFaults.Ambush(other, server);
        Repeat(Dice.Between(1, 3), BeginAnyCall);
        if (Dice.Chance(50))
            ForceTakeover(Dice.Pick(Servers));
    }

    // HarmNode injects a random fault into a node, its links or its clock. Null lets it choose among all nodes.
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
