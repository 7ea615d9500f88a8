namespace Labs.Testing;

/// <summary>Makes up one random test run for a distributed system whose author has only declared its operations and the faults that it must
/// survive (see <see cref="DeclaredSystem"/>).</summary>
/// <remarks>
/// <para>The run is a list of steps, called a <i>plan</i>. Each step is chosen at random, recorded and executed at once. A typical plan for
/// a replicated store has these phases:</para>
/// <list type="number">
/// <item>Warm-up: a client writes, and waits for the answer.</item>
/// <item>Main part: clients read and write while servers crash and messages get lost. An <see cref="IStrategy"/> chooses how.</item>
/// <item>End: all faults stop. The leader is taken away and all servers restart, to see whether the data survives.</item>
/// </list>
/// <para>This class only decides which phases and which strategy a trial gets. Its tools are inherited from <see cref="Moves"/>, and the
/// chances, all in percent, are in <see cref="GeneratorTuning"/>.</para>
/// <para>Users store seeds, and expect the same plan from them. Adding, removing or reordering a use of <c>Dice</c> breaks that, even if
/// you only reorder the operands of a condition. <c>RecordedTrialTests</c> can detect such a change. If it is intended, raise
/// <see cref="Release.SameDeclaredPlansSince"/>.</para>
/// </remarks>
internal sealed class PlanGenerator(MoveContext context) : Moves(context)
{
    /// <summary>Makes the steps of stress tests available, such as "repeat the last step 500 times", and decides whether this trial is a
    /// stress test (a <i>large</i> trial).</summary>
    /// <remarks>Call it once, after all nodes have been created, because these steps know only the nodes that exist by then.</remarks>
    public void AllowLargeSteps()
    {
        // The Pairs strategy also uses some of these steps, such as a very long wait, in ordinary trials. Scenarios without Pairs need none
        // of them.
        if (!Profile.HasPairs)
            return;
        var dimensions = Faults.Allowed.HasFlag(Harm.Lose) ? Dimensions.All : Dimensions.All & ~Dimensions.Losses;
        // Only the final search, which is the suite's last and hardest scenario, has stress tests.
        int largeTrialPercent = Profile.IsFinalSearch ? GeneratorTuning.LargeTrialPercent : 0;
        Scale.Allow(dimensions, largeTrialPercent);
    }

    /// <summary>Records which combinations of faults and workloads the trial has covered. Call it when the plan has ended.</summary>
    public void RecordPairCoverage() => new PairCoverageMeter(Context).RecordCoveredPairs();

    /// <summary>Generates and runs the whole plan.</summary>
    public void Draw()
    {
        WarmUp();
        DrawMainPart();
        EndAllFaults();
        DrawFailovers();
        DrawRestarts();
    }

    /// <summary>May inject faults in the middle of a step, for example just before a message arrives.</summary>
    public void DrawAt(SearchPoint point)
    {
        // The faults that the strategy has prepared for such a moment come first, and purely random faults second.
        Hooks.Run(point);
        RandomFaults.At(point);
        // Last, a client may lose a reply, or begin a call that races with the current work.
        ClientMoves.DrawAt(point);
    }

    private void WarmUp()
    {
        // Choose the mix of calls, such as the share of reads.
        Calls.DrawStyle();
        // Faults during startup find few bugs, so most trials first let the system answer once.
        if (Dice.Chance(percent: GeneratorTuning.WaitForFirstAnswer))
            WriteAndWait(Declared.ProgressLimit);
    }

    // The first three cases make a trial long. They leave no room for an aggressive strategy, which takes hundreds of steps. So they use
    // Rounds, the usual strategy, which mixes the clients' calls with a few rounds of faults.
    private void DrawMainPart()
    {
        bool isStressTest = Scale.Drawn != Dimensions.None;
        IStrategy strategy;
        if (ShouldKeepNodeWaiting())
        {
            KeepNodeWaiting();
            strategy = new Rounds(Context);
        }
        else if (ShouldBuildBacklog())
        {
            // A server misses many writes, and then suffers faults while it catches up on this backlog.
            new RoleMoves(Context).CatchUpOnMuch();
            strategy = new Rounds(Context);
        }
        else if (isStressTest)
        {
            strategy = new Rounds(Context);
        }
        else
        {
            strategy = ChooseStrategy();
        }

        strategy.Draw();
    }

    private bool ShouldKeepNodeWaiting()
    {
        // If the trial is going to have a very long wait or many repeated steps anyway, let a node miss them.
        if (Scale.Drawn is Dimensions.Durations or Dimensions.Repetitions)
            return true;
        // Otherwise, a "crowd" of other clients' calls is made up for the purpose.
        return Profile.IsFinalSearch && HasClients && Dice.Chance(GeneratorTuning.CrowdPercent);
    }

    // Keeps one node waiting while many requests or a long time go by, to find state that is forgotten too early. That node is a client
    // that is about to retry. A protocol between servers, such as a broadcast, has no clients, so there it is a server.
    private void KeepNodeWaiting()
    {
        if (HasClients)
            new RetryMoves(Context).RetryMuchLater();
        else
            new PeerMoves(Context).MissLargeStep();
    }

    // A backlog needs writes. A protocol may declare no requests at all, and HasCalls is then false.
    private bool ShouldBuildBacklog() => Profile.IsFinalSearch && Calls.HasCalls && Dice.Chance(GeneratorTuning.BacklogPercent);

    private IStrategy ChooseStrategy()
    {
        if (ShouldUsePairs())
            return new Pairs(Context);

        var aggressiveStrategies = ListAggressiveStrategies();
        bool isServiceWithAllFaults = HasClients && Profile.Faults == Declared.Faults;
        int aggressivePercent = isServiceWithAllFaults ? GeneratorTuning.DenseWithAllFaults : GeneratorTuning.DensePercent;
        if (aggressiveStrategies.Count > 0 && Dice.Chance(aggressivePercent))
            return Dice.Pick(aggressiveStrategies).Invoke();

        return new Rounds(Context);
    }

    // Pairs lets two things go wrong together in an otherwise calm run, such as a crash during a long partition.
    private bool ShouldUsePairs()
    {
        // This choice has its own random sequence, so that changing its odds doesn't alter the plans of trials that use other strategies.
        var pairDice = new Dice(Context.Search.World.RandomFor("pairs"));
        int pairPercent = HasClients ? GeneratorTuning.ServicePairsPercent : GeneratorTuning.ProtocolPairsPercent;
        return Profile.HasPairs && pairDice.Chance(pairPercent);
    }

    // Lists the strategies that inject faults all the time, as far as this scenario allows their faults. GeneratorTuning calls them
    // "dense". Each is listed as many times as its weight. The list holds factories because a constructor may consume random numbers, so
    // only the chosen strategy may be created.
    private List<Func<IStrategy>> ListAggressiveStrategies()
    {
        // The weights are heuristics. If no server has made a call so far, assume that there are no roles, such as a leader, that could
        // change. The order of the clients' messages then matters more than outages do.
        bool hasRoles = Messages.All.Any(message => !message.Caller.IsClient);
        bool canFailOver = HasClients && Servers.Count > 1;
        bool mayDelayOrLose = (Faults.Allowed & (Harm.Hold | Harm.Lose)) != Harm.None;
        bool mayHaveOutages = ServersMaySuffer(DeclaredSystem.OutageFaults);

        List<Func<IStrategy>> strategies = [];
        // Storm delays, loses and duplicates many messages.
        if (mayDelayOrLose)
            Add(() => new Storm(Context), weight: hasRoles ? 2 : 7);
        // Churn causes outages (crashes, pauses and partitions) again and again.
        if (mayHaveOutages)
            Add(() => new Churn(Context), weight: hasRoles ? 5 : 1);
        // PartialWrites lets each write reach only some servers.
        if (canFailOver && mayHaveOutages)
            Add(() => new PartialWrites(Context), weight: 2);
        // Takeovers lets the others replace a stuck leader, and then sends clients to the old leader.
        if (canFailOver && hasRoles && ServersMaySuffer(Harm.Cut | Harm.Pause))
            Add(() => new Takeovers(Context), weight: 1);
        return strategies;

        void Add(Func<IStrategy> create, int weight) => strategies.AddRange(Enumerable.Repeat(create, weight));
    }

    // Tests that acknowledged writes survive on the other servers: takes the presumed leader away, and reads.
    private void DrawFailovers()
    {
        if (!ServersMaySuffer(DeclaredSystem.OutageFaults))
            return;
        // A failover is fair only if the system promises to answer while a server is unavailable.
        int unavailableServersMax = Declared.MayBeAway(Declared.Size);
        if (unavailableServersMax > 0)
            Repeat(Dice.Pick(GeneratorTuning.FailoverCounts), new RoleMoves(Context).FailOver);
    }

    // Tests that acknowledged writes survive on the disks. This needs servers that may crash and have disks.
    private void DrawRestarts()
    {
        if (!CanRestartAll)
            return;
        if (Dice.Chance(GeneratorTuning.RestartOftenPercent))
            Repeat(Dice.Between(2, GeneratorTuning.RestartsMax), RestartAndWrite);
        if (Dice.Chance(GeneratorTuning.RestartAtEndPercent))
            RestartAll();
    }

    private void RestartAndWrite()
    {
        RestartAll();
        // As in a failover, the servers may have to elect a leader before they can answer.
        WriteAndWait(within: FailoverTime);
    }
}
