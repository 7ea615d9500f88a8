namespace Labs.Testing;

/// <summary>Generates random situations in which a client's request arrives twice or late, to test that a service executes each operation
/// only once.</summary>
/// <remarks>
/// <para>The test can't make a client retry. It loses or holds messages, and the submission's own client code then retries.</para>
/// <para>To <i>draw</i> is to choose a step at random and run it at once. <c>Calls.DrawCall</c> begins a random call and usually lets
/// its first messages arrive, but does nothing if the client is still busy. <c>ReadBack</c> reads a key of the latest write. Each wait for
/// an answer lasts at most the given time. <c>FailoverTime</c> is the time that a typical solution needs to work around a fault.</para>
/// <para>Any change in the random choices changes the steps of a seed; see <see cref="Release.SameDeclaredPlansSince"/>.</para>
/// </remarks>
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
        // Setting NextToBeCutOff makes the client lose its next reply, and cuts it off at that moment. The client stays cut off and paused
        // until DrawEndOfRetry, which also awaits its retry.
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
        // If this trial was chosen to grow by a long time or by repetitions, let that happen now. Otherwise, repeat the write up to
        // CrowdMax times, with new keys or by restarted clients.
        if (Scale.Drawn is Dimensions.Durations or Dimensions.Repetitions)
            Scale.DrawNow();
        else if (stepsOfWrite is > 0 and <= 3)
            Scale.DrawCrowd(GeneratorTuning.CrowdMax, stepsOfWrite);
        ClientMoves.DrawEndOfRetry(client);
    }

    /// <summary>Delays a client's request until its retry or next write has reached the servers, but has no reply yet.</summary>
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

    // Does one or two of these, as far as the scenario allows: wait, make one server unavailable until the others take over, run operations
    // with changing servers unavailable, or restart all servers.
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
