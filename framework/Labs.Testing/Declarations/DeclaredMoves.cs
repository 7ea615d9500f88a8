namespace Labs.Testing;

/// <summary>Draws the plan of a declared service or protocol: its start, one strategy, and its end.</summary>
internal sealed class DeclaredMoves(MoveContext context) : Moves(context)
{
    /// <summary>Defines the large steps, if the scenario has any. Call it at the end of the search's constructor.</summary>
    public void AllowLargeSteps()
    {
        if (!Rung.HasPairs)
            return;
        var dimensions = Faults.Allowed.HasFlag(Harm.Lose) ? Dimensions.All : Dimensions.All & ~Dimensions.Losses;
        Scale.Allow(dimensions, Rung.IsSearch ? DeclaredOdds.Large : 0);
    }

    /// <summary>Notes the pairs of stresses that have met, for a soak. Call it when the plan has ended.</summary>
    public void NotePairs() => new PairLog(Context).Note();

    public void Draw()
    {
        Calls.DrawStyle();
        if (Dice.Chance(DeclaredOdds.WaitForFirstAnswer))
            Write(Declared.ProgressLimit);

        bool isLong = Scale.Drawn is Dimensions.Durations or Dimensions.Repetitions;
        bool hasBacklog = isLong || (Rung.IsSearch && HasClients && Dice.Chance(DeclaredOdds.Crowd));
        bool isFilled = !hasBacklog && Rung.IsSearch && Calls.HasCalls && Dice.Chance(DeclaredOdds.Filled);
        if (hasBacklog)
            DrawBacklog();
        else if (isFilled)
            new RoleMoves(Context).CatchUpOnMuch();

        // A large trial has no room for the hundreds of steps of a dense strategy.
        bool isLarge = hasBacklog || isFilled || Scale.Drawn != Dimensions.None;
        var strategy = isLarge ? new Rounds(Context) : ChooseStrategy();
        strategy.Draw();
        Calm();
        DrawEnd();
    }

    public void DrawAt(SearchPoint point)
    {
        Hooks.Run(point);
        RandomFaults.At(point);
        ClientMoves.DrawAt(point);
    }

    private IStrategy ChooseStrategy()
    {
        // This choice has its own dice, so that its odds don't change the plans of the other trials.
        var pairDice = new Dice(Context.Search.World.RandomFor("pairs"));
        int pairPercent = HasClients ? DeclaredOdds.PairsOfService : DeclaredOdds.PairsOfProtocol;
        if (Rung.HasPairs && pairDice.Chance(pairPercent))
            return new Pairs(Context);

        // If no server makes calls, there is no leader that could change. Then the order of the clients' messages matters most.
        bool haveRoles = Messages.All.Any(message => !message.Caller.IsClient);
        bool canFailOver = HasClients && Servers.Count > 1;

        // A strategy draws its rates when it is created, so only the chosen one is.
        List<Func<IStrategy>> dense = [];
        if ((Faults.Allowed & (Harm.Hold | Harm.Lose)) != Harm.None)
            Add(() => new Storm(Context), weight: haveRoles ? 2 : 7);
        if (Can(DeclaredSystem.Absences))
            Add(() => new Churn(Context), weight: haveRoles ? 5 : 1);
        if (canFailOver && Can(DeclaredSystem.Absences))
            Add(() => new PartialWrites(Context), weight: 2);
        if (canFailOver && haveRoles && Can(Harm.Cut | Harm.Pause))
            Add(() => new Takeovers(Context), weight: 1);

        int densePercent = HasClients && Rung.Faults == Declared.Faults ? DeclaredOdds.DenseWithAllFaults : DeclaredOdds.Dense;
        if (dense.Count > 0 && Dice.Chance(densePercent))
            return Dice.Pick(dense).Invoke();
        return new Rounds(Context);

        void Add(Func<IStrategy> create, int weight) => dense.AddRange(Enumerable.Repeat(create, weight));
    }

    // Much happens while one node waits.
    private void DrawBacklog()
    {
        if (HasClients)
            new RetryMoves(Context).RetryMuchLater();
        else
            new PeerMoves(Context).MissMuch();
    }

    // What the clients were told must survive on the other servers, and on the disks.
    private void DrawEnd()
    {
        if (Can(DeclaredSystem.Absences) && Declared.MayBeAway(Declared.Size) > 0)
            Times(Dice.Pick(DeclaredOdds.Failovers), new RoleMoves(Context).FailOver);
        if (!CanRestartAll)
            return;
        if (Dice.Chance(DeclaredOdds.RestartOften))
            Times(Dice.Between(2, DeclaredOdds.RestartsMax), RestartAndWrite);
        if (Dice.Chance(DeclaredOdds.RestartAtEnd))
            RestartAll();
    }

    private void RestartAndWrite()
    {
        RestartAll();
        Write(Reaction);
    }
}
