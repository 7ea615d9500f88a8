using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A strategy for random tests that finds old leaders which answer from stale state: the presumed leader gets stuck in the middle
/// of an operation, the others replace it, and clients call it just as it resumes.</summary>
/// <remarks>
/// <para>To get the leader stuck, the test holds back one of two kinds of message. If it holds the leader's requests, a write is not
/// replicated. If it holds the peers' replies, the leader later gets confirmations that are out of date.</para>
/// <para><c>Calls.DrawCall</c> begins a random call, unless the client is still busy. It waits for the answer only if it is given a time
/// limit. <c>Timeout</c> is the time after which a typical solution gives up on another node, and <c>FailoverTime</c> the longer time that
/// it needs to replace a leader. This class only provokes stale answers; the trial's history is checked elsewhere.</para>
/// <para>The strategy needs the four clients that every declared service has. Adding or reordering a random choice changes the steps that a
/// seed produces.</para>
/// </remarks>
internal sealed class Takeovers(MoveContext context) : Moves(context), IStrategy
{
    public void Draw()
    {
        // Keep the calls on one key, so that reads reveal stale state.
        using var sameKey = Calls.UseLastWrittenKey();
        Repeat(Dice.Between(2, 5), TakeOver);
    }

    private void TakeOver()
    {
        // Let every client learn which server is the leader now.
        foreach (var client in Calls.Clients)
            Calls.DrawCall(client, within: FailoverTime);
        var server = PresumedLeader();
        var clients = Dice.Shuffled(Calls.Clients);
        var stuckClient = clients[0];
        var reader = clients[1];
        var clientOfNewLeader = clients[2];
        var clientOfOldLeader = clients[3];

        // Get the leader stuck. If holdsReplies is false, its requests are held instead. The messages stay held after the using block.
        bool holdsReplies = Dice.Chance(75);
        using (HoldMessages(server, holdsReplies))
        {
            // Sometimes wait, so that replies to its heartbeats are held too.
            if (holdsReplies && Dice.Chance(40))
                Time.Wait(Timeout / 4);
            Calls.DrawCall(stuckClient, isWrite: !holdsReplies || Dice.Chance(50));
        }

        // The write is not replicated and can still be lost, so this read must not see it.
        if (!holdsReplies)
            Calls.DrawCall(reader, isWrite: false);
        // Half the time, if the scenario allows it, pause the client so that it does not retry. Forever means until RecoverAll below.
        if (ShouldInject(50, Harm.Pause, stuckClient.Node))
            Faults.Pause(stuckClient.Node, Forever);

        // Let the others take over. One client must find the new leader, while another still calls the old one.
        Remove(server, clientOfNewLeader);
        Calls.DrawCall(clientOfNewLeader, isWrite: holdsReplies, FailoverTime);
        Calls.DrawCall(clientOfOldLeader, isWrite: false);

        // Give the old leader its outdated replies, bring it back, and read at once. Recover also releases its held requests.
        DeliverHeld(server, areReplies: true);
        Faults.Recover(server);
        Calls.DrawCall(reader, isWrite: false);
        RecoverAll();
        Time.Wait(Dice.Between(Timeout / 2, 2 * Timeout));
    }

    // Cuts the server off from its peers and from one client, if the scenario allows partitions. Pauses the server sometimes, or always if
    // it can't be cut off. A paused server gets its held replies right away, so that they are waiting for it when it resumes.
    private void Remove(SimulatedNode server, NodeHandle clientOfNewLeader)
    {
        int pausePercent = ServersMaySuffer(Harm.Cut) ? 40 : 100;
        if (ShouldInject(pausePercent, Harm.Pause, server))
        {
            Faults.Pause(server, Forever);
            DeliverHeld(server, areReplies: true);
        }

        if (ServersMaySuffer(Harm.Cut))
            Faults.Separate([server], [.. PeersOf(server), clientOfNewLeader.Node], Forever);
    }
}
