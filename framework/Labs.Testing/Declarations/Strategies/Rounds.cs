using Labs.Framework;

namespace Labs.Testing;

/// <summary>The usual way to make up a random test: it mixes client calls with patterns of faults, such as isolating a leader.</summary>
/// <remarks>
/// <para>Such a pattern is called a <i>move</i>. A trial has one to three rounds, and a round with faults goes like this:</para>
/// <list type="number">
/// <item>Choose the mix of calls, and the rates of background faults, which strike at random in the middle of other steps.</item>
/// <item>List the moves that the scenario allows, and keep a random subset, say "isolate the leader" and "force a retry". The fewer kinds
/// of move a round has, the more often they interact (swarm testing).</item>
/// <item>A few times, run up to two client actions and then one move from the subset.</item>
/// <item>End most of the faults. The rest carry over into the next round.</item>
/// </list>
/// <para>A method named <c>Draw...</c> chooses at random, and any step that it chooses runs at once. To add a move, add a row to the table
/// in <see cref="AllowedFaultMoves"/>.</para>
/// <para>All chances are heuristics. Users store seeds, and expect the same steps from them. So if you change a number, or add, remove or
/// reorder a use of <c>Dice</c>, raise <see cref="Release.SameDeclaredPlansSince"/>. The same goes for any change to the table, even to its
/// order. <c>.ci/long --only declared</c> checks that the tests still find known bugs.</para>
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
        // Provoke races: begin further calls just as a message arrives, or as a node sends or saves. Skip repeats, like heartbeats.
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
            var moves = Dice.Chance(percent: 80) ? usual : OtherWork;
            Dice.Pick(moves).Invoke();
        }
    }

    private void DrawWithFaults()
    {
        // Set the rates of the background faults: first the general ones, such as crashes, and then those aimed at calls, such as a lost
        // answer. General faults are three times as likely at the Pivot, which is usually the presumed leader.
        ClientMoves.DrawFaultStyle();
        ClientMoves.DrawPointStyle();
        RandomFaults.Pivot = PickTarget();
        // The chosen rate may be low or 0, but a scenario that tests a single kind of message fault needs some.
        if (Profile.Faults is Harm.Lose or Harm.Hold or Harm.Duplicate)
            RandomFaults.PerMille = Dice.Pick(GeneratorTuning.FaultsPerMilleOfOneKind);

        var moves = Dice.SomeOf([.. OtherWork, .. AllowedFaultMoves()]);
        int count = Dice.Between(1, GeneratorTuning.MovesMax);
        for (int i = 0; i < count; i++)
        {
            Repeat(Dice.Between(0, 2), () => Dice.Pick(UsualWork).Invoke());
            Dice.Pick(moves).Invoke();
        }

        ClientMoves.DrawRecovery(percent: GeneratorTuning.RecoveryAfterRound);
    }

    // Lists the moves that are possible in this scenario. A move that is listed twice is twice as likely.
    // A node can suffer a fault only if the lab allows it for that node (Declared) and this scenario tests it (Profile.Faults).
    // ServersMaySuffer and Faults.Allowed combine the two: the first for the servers, and the second for all nodes together.
    private IEnumerable<Action> AllowedFaultMoves()
    {
        // Crashes, pauses and partitions.
        const Harm Outages = DeclaredSystem.OutageFaults;
        var clientFaults = (Declared.ClientFaults ?? Harm.None) & Profile.Faults;
        // An extra node is neither a server nor a client. An example is a master.
        bool canExtraNodeFail = Declared.ExtraNodes.Any(extra => (extra.Faults & Profile.Faults & Outages) != Harm.None);
        bool canAllPause = Declared.NodeKinds.All(kind => kind.Faults.HasFlag(Harm.Pause));
        (bool IsAllowed, Action[] Moves)[] table =
        [
            // Depose cuts a server off from its peers, but not from its clients.
            (ServersMaySuffer(Outages), [_roles.Depose, _roles.Depose, _roles.DeposeDuringWork, _roles.DeposeDuringWork]),
            (ServersMaySuffer(Outages), [_roles.RotateOutages, _roles.RotateOutages, _roles.FailOver, HarmAnyNode, RecoverAll]),
            // The leader fails, and all others try to take over at the same instant.
            (ServersMaySuffer(Harm.Pause) && Servers.Count > 2, [_roles.RaceForTakeover]),
            // WriteToSome lets a write reach only some servers, and then reads from different quorums.
            (ServersMaySuffer(Harm.Cut), [_roles.CutServerLinks, _roles.CutServerLinks, _roles.WriteToSome]),
            (ServersMaySuffer(Harm.Crash), [_roles.CrashDuringWork, _roles.CrashDuringWork]),
            (CanRestartAll, [RestartAll]),
            ((clientFaults & (Harm.Lose | Harm.Cut)) != Harm.None, [_retries.Retry, _retries.Retry]),
            ((clientFaults & Outages) != Harm.None, [ClientMoves.DrawClientFault]),
            (canExtraNodeFail, [HarmAnyNode]),
            (Faults.Allowed.HasFlag(Harm.Hold), [SlowLink]),
            // A request is delayed until the same client's retry or next write has arrived.
            (clientFaults.HasFlag(Harm.Hold), [_retries.OvertakeRequest, _retries.OvertakeRequest]),
            (Faults.Allowed.HasFlag(Harm.Duplicate), [() => ClientMoves.DrawOldMessages(PickTarget())]),
            ((Faults.Allowed & (Harm.Drift | Harm.Jump)) != Harm.None, [HarmClock]),
            // Only the lab's last and hardest scenario has this move.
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
        if (!other.IsClient && Dice.Chance(percent: 30))
            RandomFaults.Ambush(other, server);
        Repeat(Dice.Between(1, 3), BeginAnyCall);
        if (Dice.Chance(percent: 50))
            ForceTakeover(Dice.Pick(Servers));
    }

    // HarmNode injects a random fault into a node, its links or its clock. Null lets it choose among all nodes.
    private void HarmAnyNode() => RandomFaults.HarmNode(Dice.Chance(percent: 50) ? PickTarget() : null);

    private void HarmClock()
    {
        var node = Dice.Chance(percent: 50) ? PickTarget() : Dice.Pick(Nodes);
        bool canDrift = Faults.Allows(Harm.Drift, node);
        if (Faults.Allows(Harm.Jump, node) && (!canDrift || Dice.Chance(percent: 50)))
            Faults.Jump(node, Dice.Pick(FaultTuning.JumpSeconds));
        else if (canDrift)
            Faults.Drift(node, Dice.OneOf(-1, 1) * FaultTuning.DriftPercentMax);
        ClientMoves.DrawWait();
        BeginAnyCall();
    }

    // A long pause of all nodes finds state that expires.
    private void PauseAllNodes() => Scale.DrawSleep(Nodes, GeneratorTuning.SleepSecondsMax.Seconds());
}
