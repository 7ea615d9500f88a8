using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Drops a random percentage of the messages from and to one node, so that the last phase of a search
/// (<see cref="SearchEndings"/>) can demand progress over links that stay lossy.</summary>
internal sealed class LossyLinks(World world, SimulatedNode node, int percent) : IInterceptor
{
    private readonly Dice _dice = new(world.RandomFor("lossy links"));

    /// <summary>Called when a message is due. After false, the network does nothing more, so it must be told of the loss.</summary>
    public bool Admits(InFlightMessage message)
    {
        if ((message.From != node && message.To != node) || !_dice.Chance(percent))
            return true;
        world.Network.Lose(message);
        return false;
    }

    public void Sent(InFlightMessage message)
    {
    }

    void IInterceptor.AfterEffect(SimulatedNode actor, EffectKind? effect)
    {
    }
}
