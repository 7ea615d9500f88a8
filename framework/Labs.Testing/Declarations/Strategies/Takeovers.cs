using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The dense strategy in which the busiest server is stuck in the middle of an operation while the others replace it. Clients ask
/// it just when it goes on.</summary>
internal sealed class Takeovers(MoveContext context) : Moves(context), IStrategy
{
    public void Draw()
    {
        using var sameKey = Calls.FollowKey();
        Times(Dice.Between(2, 5), TakeOver);
    }

    private void TakeOver()
    {
        // All clients learn which server answers now.
        foreach (var client in Calls.Clients)
            Calls.Draw(client, within: Reaction);
        var server = Busiest();
        var clients = Dice.Shuffled(Calls.Clients);
        var stuck = clients[0];
        var reader = clients[1];
        var leaver = clients[2];
        var stayer = clients[3];

        bool holdsReplies = Dice.Chance(75);
        using (HoldMessages(server, holdsReplies))
        {
            // The replies to its heartbeats can be under way, too.
            if (holdsReplies && Dice.Chance(40))
                Time.Wait(Timeout / 4);
            Calls.Draw(stuck, isWrite: !holdsReplies || Dice.Chance(50));
        }

        // This read must not see a change that can still be lost.
        if (!holdsReplies)
            Calls.Draw(reader, isWrite: false);
        if (Hits(50, Harm.Pause, stuck.Node))
            Faults.Pause(stuck.Node, Forever);

        // One client finds the new server, and another still asks the old one.
        Remove(server, leaver);
        Calls.Draw(leaver, isWrite: holdsReplies, Reaction);
        Calls.Draw(stayer, isWrite: false);

        DeliverHeld(server, areReplies: true);
        Faults.Recover(server);
        Calls.Draw(reader, isWrite: false);
        RecoverAll();
        Time.Wait(Dice.Between(Timeout / 2, 2 * Timeout));
    }

    private void Remove(SimulatedNode server, NodeHandle leaver)
    {
        int pausePercent = Can(Harm.Cut) ? 40 : 100;
        if (Hits(pausePercent, Harm.Pause, server))
        {
            Faults.Pause(server, Forever);
            DeliverHeld(server, areReplies: true);
        }

        if (Can(Harm.Cut))
            Faults.Separate([server], [.. PeersOf(server), leaver.Node], Forever);
    }
}
