using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Loses a share of the messages from and to one node.</summary>
internal sealed class LossyLinks(World world, SimulatedNode node, int percent) : IInterceptor
{
    private readonly Dice _dice = new(world.RandomFor("lossy links"));

    public bool Admits(Transit message)
    {
        if ((message.From != node && message.To != node) || !_dice.Chance(percent))
            return true;
        world.Network.Lose(message);
        return false;
    }

    public void Sent(Transit message)
    {
    }

    void IInterceptor.AfterEffect(SimulatedNode actor, EffectKind? effect)
    {
    }
}
