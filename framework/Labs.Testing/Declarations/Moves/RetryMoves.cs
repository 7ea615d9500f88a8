namespace Labs.Testing;

/// <summary>Makes a client's request arrive twice or late, to test that a service executes each operation only once.</summary>
/// <remarks>
/// <para>The test can't order a client to retry. It loses or delays messages, and the student's client code then retries. For
/// example:</para>
/// <code>
/// 1. A client sends append("x"), and the leader executes it.
/// 2. The reply is lost, and the client is cut off, so that no retry gets through yet.
/// 3. Another server takes over.
/// 4. The client is reconnected, retries, and reads. If it sees "xx", the trial's check of the history fails.
/// </code>
/// <para>Each public method is a <i>move</i>: one such recipe, which <see cref="Rounds"/> or <see cref="PlanGenerator"/> picks at random.
/// To <i>draw</i> a step is to choose it at random, run it at once, and record it for replay. Moves check nothing themselves. If a wait
/// runs out, or a client is still busy, or a fault is forbidden, the move simply goes on.</para>
/// <para>Adding, removing or reordering a step or a use of <c>Dice</c> changes the trials of stored seeds. Then raise
/// <see cref="Release.SameDeclaredPlansSince"/>, and run <c>.ci/long --only declared</c> to check that known bugs are still found.</para>
/// </remarks>
internal sealed class RetryMoves(MoveContext context) : Moves(context)
{
    /// <summary>Loses a reply, and lets the servers fail over or restart before the client can retry.</summary>
    public void Retry() => ClientMoves.DrawRetry(meanwhile: DisturbServers);

    /// <summary>Loses the reply to a write, and delays the client's retry for a long time, or until others have done many
    /// operations.</summary>
    /// <remarks>This finds servers that forget too early which requests they have executed.</remarks>
    public void RetryMuchLater()
    {
        if (Calls.PickReadyClient() is not { } client)
            return;
        // Set a trap: when the next reply to this client is about to arrive, ClientMoves.DrawAt loses it and cuts the client off. If that
        // reply is slow, the trap stays set until DrawEndOfRetry. The cut only blocks messages; the pause also stops the retry loop.
        ClientMoves.NextToBeCutOff = client;
        Calls.DrawCall(client, isWrite: true);
        Faults.Pause(client.Node, Forever);

        // The other clients move on: one reads the key that was just written, and one writes.
        ReadBack(FailoverTime);
        WriteAndWait(FailoverTime);

        // Draw one more write, to be repeated many times. It may take several steps, as when a read must fetch a version first.
        int drawnBefore = Calls.DrawnCount;
        WriteAndWait(TimeSpan.Zero);
        int stepsOfWrite = Calls.DrawnCount - drawnBefore;
        // Scale turns some trials into stress tests. If it has planned a very long wait or many repetitions for this trial, insert them
        // here. Otherwise repeat the write, either with new keys or from restarted clients, which may overflow a table of past requests.
        // DrawCrowd can repeat only the last one to three steps, so a longer write is not repeated.
        if (Scale.Drawn is Dimensions.Durations or Dimensions.Repetitions)
            Scale.DrawNow();
        else if (stepsOfWrite is > 0 and <= 3)
            Scale.DrawCrowd(GeneratorTuning.CrowdMax, stepsOfWrite);
        // This ends the cut and the pause, so that the retry finally gets through.
        ClientMoves.DrawEndOfRetry(client);
    }

    /// <summary>Delays a client's request, so that its own retry or next write reaches the servers first.</summary>
    /// <remarks>This finds servers that take the late request for a new one. The reads put the key's value before, between and after the
    /// writes into the history, where a second execution then shows.</remarks>
    public void OvertakeRequest()
    {
        if (Calls.PickReadyClient() is not { } client)
            return;
        ReadBack(client, FailoverTime);
        // 1. Hold back the first request of a write. The end of a using block only stops the holding of further messages: those already
        //    held stay held. So a retry can get through now. Half of the time, wait for it to complete the write.
        using (HoldMessages(client.Node, areReplies: false))
            Calls.DrawCall(client, isWrite: true);
        if (Dice.Chance(50))
        {
            Calls.Await(client, FailoverTime);
            ReadBack(client, FailoverTime);
        }

        // 2. Let the retry or, if the client is free again, a new write reach the servers. Hold back the replies, so that the client is
        //    still waiting in step 3.
        using (HoldMessages(client.Node, areReplies: true))
        {
            Calls.DrawCall(client, isWrite: true);
            Calls.Await(client, FailoverTime);
        }

        // 3. Deliver the first request. The replies stay held until a later step recovers the client, so it has to retry once more.
        DeliverHeld(client.Node, areReplies: false);
        Calls.Await(client, FailoverTime);
        ReadBack(FailoverTime);
    }

    // Does one or two of these, as far as the scenario allows: just wait; force a failover; run a few operations, each with a different set
    // of servers unavailable; or restart all servers.
    private void DisturbServers()
    {
        List<Action> moves = [ClientMoves.DrawWait];
        if (ServersMaySuffer(DeclaredSystem.OutageFaults))
            moves.AddRange([() => ForceTakeover(PickTarget()), new RoleMoves(Context).RotateOutages]);
        if (CanRestartAll)
            moves.Add(RestartAll);
        Repeat(Dice.OneOf(1, 1, 2), () => Dice.Pick(moves).Invoke());
    }
}
