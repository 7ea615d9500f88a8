namespace Labs.Testing;

/// <summary>Generates random situations in which a client's request arrives twice or late, to test that a service executes each operation
/// only once.</summary>
/// <remarks>The test can't make a client retry. It loses or holds messages, and the submission's own client code then retries.</remarks>
internal sealed class RetryMoves(MoveContext context) : Moves(context)
{
    /// <summary>Loses a reply, and lets the servers fail over or restart before the client can retry.</summary>
    public void Retry() => ClientMoves.DrawRetry(meanwhile: ChangeServers);

    /// <summary>Loses the reply to a write, and delays the client's retry for a long time, or until others have done many
    /// operations.</summary>
    /// <remarks>This finds servers that forget too early which requests they have executed.</remarks>
    public void RetryMuchLater()
    {
        if (Calls.PickReadyClient() is not { } client)
            return;
        // The client loses its next reply and is cut off. It stays cut off and paused until DrawEndOfRetry.
        ClientMoves.NextToBeCutOff = client;
        Calls.DrawCall(client, isWrite: true);
        Faults.Pause(client.Node, Forever);
        ReadBack(FailoverTime);
        WriteAndWait(FailoverTime);

        // Draw one more write, for Scale to repeat many times. The write may take several steps, such as a read that fetches a version
        // first, and all of them must be repeated. Scale can repeat at most the last three steps.
        int drawnBefore = Calls.DrawnCount;
        WriteAndWait(TimeSpan.Zero);
        int stepsOfWrite = Calls.DrawnCount - drawnBefore;
        if (Scale.Drawn is Dimensions.Durations or Dimensions.Repetitions)
            Scale.DrawNow();
        else if (stepsOfWrite is > 0 and <= 3)
            Scale.DrawCrowd(GeneratorTuning.CrowdMax, stepsOfWrite);
        ClientMoves.DrawEndOfRetry(client);
    }

    /// <summary>Delays a client's request until its retry, or its next operation, has taken effect without the client knowing it.</summary>
    public void OvertakeRequest()
    {
        if (Calls.PickReadyClient() is not { } client)
            return;
        ReadBack(client, FailoverTime);
        // Hold back the first request of a write. Half of the time, give a retry the time to complete that write.
        using (HoldMessages(client.Node, areReplies: false))
            Calls.DrawCall(client, isWrite: true);
        if (Dice.Chance(50))
        {
            Calls.Await(client, FailoverTime);
            ReadBack(client, FailoverTime);
        }

        // Let the retry or, if the client is free again, a new write reach the servers, but hold back the replies.
        using (HoldMessages(client.Node, areReplies: true))
        {
            Calls.DrawCall(client, isWrite: true);
            Calls.Await(client, FailoverTime);
        }

        // Only now does the first request arrive.
        DeliverHeld(client.Node, areReplies: false);
        Calls.Await(client, FailoverTime);
        ReadBack(FailoverTime);
    }

    private void ChangeServers()
    {
        List<Action> moves = [ClientMoves.DrawWait];
        if (ServersMaySuffer(DeclaredSystem.OutageFaults))
            moves.AddRange([() => ForceTakeover(PickTarget()), new RoleMoves(Context).RotateOutages]);
        if (CanRestartAll)
            moves.Add(RestartAll);
        Repeat(Dice.OneOf(1, 1, 2), () => Dice.Pick(moves).Invoke());
    }
}
