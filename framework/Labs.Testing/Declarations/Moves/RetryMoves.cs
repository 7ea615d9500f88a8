namespace Labs.Testing;

/// <summary>The moves in which a client's request arrives again, or late.</summary>
internal sealed class RetryMoves(MoveContext context) : Moves(context)
{
    /// <summary>An answer is lost, and the servers change before its client asks again.</summary>
    public void Retry() => ClientMoves.DrawRetry(meanwhile: ChangeServers);

    /// <summary>The answer to a write is lost. Its client repeats it only after a long time, or after many operations of others.</summary>
    public void RetryMuchLater()
    {
        if (Calls.AnyReady() is not { } client)
            return;
        ClientMoves.NextToBeCutOff = client;
        Calls.Draw(client, isWrite: true);
        Faults.Pause(client.Node, Forever);
        Observe(Reaction);
        Write(Reaction);

        // A write may need the read before it, so both are repeated.
        int before = Calls.Drawn;
        Write(TimeSpan.Zero);
        int steps = Calls.Drawn - before;
        if (Scale.Drawn is Dimensions.Durations or Dimensions.Repetitions)
            Scale.DrawNow();
        else if (steps is > 0 and <= 3)
            Scale.DrawCrowd(DeclaredOdds.CrowdMax, steps);
        ClientMoves.DrawEndOfRetry(client);
    }

    /// <summary>A client's first request arrives only after its retry, or its next operation, has had an effect of which the client knows
    /// nothing.</summary>
    public void OvertakeRequest()
    {
        if (Calls.AnyReady() is not { } client)
            return;
        Observe(client, Reaction);
        using (HoldMessages(client.Node, areReplies: false))
            Calls.Draw(client, isWrite: true);
        if (Dice.Chance(50))
        {
            Calls.Await(client, Reaction);
            Observe(client, Reaction);
        }

        using (HoldMessages(client.Node, areReplies: true))
        {
            Calls.Draw(client, isWrite: true);
            Calls.Await(client, Reaction);
        }

        DeliverHeld(client.Node, areReplies: false);
        Calls.Await(client, Reaction);
        Observe(Reaction);
    }

    private void ChangeServers()
    {
        List<Action> moves = [ClientMoves.DrawWait];
        if (Can(DeclaredSystem.Absences))
            moves.AddRange([() => Replace(Target()), new RoleMoves(Context).Shift]);
        if (CanRestartAll)
            moves.Add(RestartAll);
        Times(Dice.OneOf(1, 1, 2), () => Dice.Pick(moves).Invoke());
    }
}
