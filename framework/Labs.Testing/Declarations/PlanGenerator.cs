namespace Labs.Testing;

/// <summary>Generates the random steps of one trial, its <i>plan</i>, for a lab whose scenarios come from a declaration of its service or
/// protocol (see <see cref="DeclaredSystem"/>).</summary>
/// <remarks>
/// <para>A plan has three phases: a start, a main part that one randomly chosen <see cref="IStrategy"/> generates, and an end that tests
/// whether the data survives failovers and restarts. A few trials are <i>large</i>: they repeat steps many times, let a long time pass,
/// lose many messages in a row, or use long texts (see <see cref="SearchScale"/>).</para>
/// <para><c>Profile</c> has the settings of the scenario; the last and hardest scenario is the <i>final search</i>. <c>Scale</c> makes
/// trials large, and has already chosen how this one grows (<c>Scale.Drawn</c>). <c>HasClients</c> is true for a service, and false for a
/// protocol, which has only servers.</para>
/// <para>To <i>draw</i> is to choose steps at random and run them at once. Adding, removing or reordering a use of <c>Dice</c> changes the
/// plan that a seed produces, and then <see cref="Release.SameDeclaredPlansSince"/> must be raised.</para>
/// </remarks>
internal sealed class PlanGenerator(MoveContext context) : Moves(context)
{
    /// <summary>Defines the steps that make a trial large, if the scenario needs them.</summary>
    /// <remarks>Call it once, at the end of the search's constructor. Every scenario with the <see cref="Pairs"/> strategy needs these
    /// steps, but only the final search picks trials to be large.</remarks>
    public void AllowLargeSteps()
    {
        if (!Profile.HasPairs)
            return;
        var dimensions = Faults.Allowed.HasFlag(Harm.Lose) ? Dimensions.All : Dimensions.All & ~Dimensions.Losses;
        Scale.Allow(dimensions, Profile.IsFinalSearch ? GeneratorTuning.LargeTrialPercent : 0);
    }

    /// <summary>Records which combinations of faults and loads the trial has covered. Call it when the plan has ended.</summary>
    public void RecordPairCoverage() => new PairCoverageMeter(Context).RecordCoveredPairs();

    public void Draw()
    {
        // Choose the mix of calls, such as the share of reads.
        Calls.DrawStyle();
        if (Dice.Chance(GeneratorTuning.WaitForFirstAnswer))
            WriteAndWait(Declared.ProgressLimit);

        // Some trials begin in one of two special ways. Either a node waits while many requests or a long time go by, or a server misses
        // many writes and then suffers faults while it catches up.
        bool hasLargeStep = Scale.Drawn is Dimensions.Durations or Dimensions.Repetitions;
        bool hasWaitingNode = hasLargeStep || (Profile.IsFinalSearch && HasClients && Dice.Chance(GeneratorTuning.CrowdPercent));
        bool hasCatchUp = !hasWaitingNode && Profile.IsFinalSearch && Calls.HasCalls && Dice.Chance(GeneratorTuning.BacklogPercent);
        if (hasWaitingNode)
            DrawWaitingNode();
        else if (hasCatchUp)
            new RoleMoves(Context).CatchUpOnMuch();

        // A large trial has no room for the hundreds of steps that a dense strategy draws (see ChooseStrategy).
        bool isLarge = hasWaitingNode || hasCatchUp || Scale.Drawn != Dimensions.None;
        var strategy = isLarge ? new Rounds(Context) : ChooseStrategy();
        strategy.Draw();
        EndAllFaults();
        DrawEnd();
    }

    /// <summary>Draws what happens at a moment in the middle of a step, such as just before a message arrives.</summary>
    /// <remarks>First come the faults that the current strategy has aimed (<c>Hooks</c>), then unaimed ones, and last the disturbances of
    /// clients, such as a lost reply or a racing call.</remarks>
    public void DrawAt(SearchPoint point)
    {
        Hooks.Run(point);
        RandomFaults.At(point);
        ClientMoves.DrawAt(point);
    }

    // Rounds is the usual strategy. Pairs combines two faults or loads at a time, and the "dense" strategies inject faults all the time.
    private IStrategy ChooseStrategy()
    {
        // This choice has its own random sequence, so that changing its odds doesn't alter the plans of trials that use other strategies.
        var pairDice = new Dice(Context.Search.World.RandomFor("pairs"));
        int pairPercent = HasClients ? GeneratorTuning.ServicePairsPercent : GeneratorTuning.ProtocolPairsPercent;
        if (Profile.HasPairs && pairDice.Chance(pairPercent))
            return new Pairs(Context);

        // If no server has made a call so far, assume that there are no roles, such as a leader, that could change. The order of the
        // clients' messages then matters most, which is what Storm varies.
        bool hasRoles = Messages.All.Any(message => !message.Caller.IsClient);
        bool canFailOver = HasClients && Servers.Count > 1;

        // The dense strategies, each listed as many times as its weight:
        // - Storm delays (Harm.Hold), loses and duplicates many messages.
        // - Churn makes links and servers fail again and again. OutageFaults are crashes, pauses and partitions.
        // - PartialWrites lets each write reach only some servers.
        // - Takeovers replaces a stuck leader, and then sends clients to it.
        // The list holds factories because a constructor may consume random numbers, so only the chosen strategy may be created.
        List<Func<IStrategy>> denseStrategies = [];
        if ((Faults.Allowed & (Harm.Hold | Harm.Lose)) != Harm.None)
            Add(() => new Storm(Context), weight: hasRoles ? 2 : 7);
        if (ServersMaySuffer(DeclaredSystem.OutageFaults))
            Add(() => new Churn(Context), weight: hasRoles ? 5 : 1);
        if (canFailOver && ServersMaySuffer(DeclaredSystem.OutageFaults))
            Add(() => new PartialWrites(Context), weight: 2);
        if (canFailOver && hasRoles && ServersMaySuffer(Harm.Cut | Harm.Pause))
            Add(() => new Takeovers(Context), weight: 1);

        // The higher chance is for a service, in the scenarios that allow all its declared faults.
        int densePercent = HasClients && Profile.Faults == Declared.Faults
            ? GeneratorTuning.DenseWithAllFaults
            : GeneratorTuning.DensePercent;
        if (denseStrategies.Count > 0 && Dice.Chance(densePercent))
            return Dice.Pick(denseStrategies).Invoke();
        return new Rounds(Context);

        void Add(Func<IStrategy> create, int weight) => denseStrategies.AddRange(Enumerable.Repeat(create, weight));
    }

    // Keeps one node waiting while many requests or a long time go by: a client that is about to retry or, in a protocol, a server.
    private void DrawWaitingNode()
    {
        if (HasClients)
            new RetryMoves(Context).RetryMuchLater();
        else
            new PeerMoves(Context).MissLargeStep();
    }

    // Whatever was acknowledged to the clients must survive on the other servers (tested by failovers) and on the disks (by restarts).
    private void DrawEnd()
    {
        // A failover makes sense only if the system promises to answer with at least one server unavailable.
        if (ServersMaySuffer(DeclaredSystem.OutageFaults) && Declared.MayBeAway(Declared.Size) > 0)
            Repeat(Dice.Pick(GeneratorTuning.FailoverCounts), new RoleMoves(Context).FailOver);
        // Stop if the servers may not crash, or have no disks.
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
        WriteAndWait(FailoverTime);
    }
}
