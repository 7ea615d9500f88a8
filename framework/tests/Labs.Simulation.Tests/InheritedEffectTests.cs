using Labs.Framework;

namespace Labs.Simulation.Tests;

/// <summary>Tests the effects of a contract that extends other interfaces.</summary>
public sealed class InheritedEffectTests
{
    internal interface IResettable : ICounter
    {
        void Reset();
    }

    internal interface IHost : IResettable;

    internal interface IComparingHost : IComparable<int>;

    [Test]
    public void An_inherited_method_reaches_the_object_of_the_suite()
    {
        var world = Worlds.Make();
        var host = new Host();
        world.AddGroup("n", 1, (_, self) =>
        {
            var effects = world.AsEffects<IHost>(self, host);
            effects.Reset();
            effects.Count(7);
            return effects;
        });

        Assert.That(world.RunFor(1.Seconds()).Failure, Is.Null);
        Assert.That(host.Calls, Is.EqualTo(["reset", "count 7"]));
    }

    [Test]
    public void An_inherited_method_that_returns_a_value_is_refused()
    {
        var world = Worlds.Make();
        world.AddGroup("n", 1, (_, self) => world.AsEffects<IComparingHost>(self, new Host()));

        var error = Assert.Throws<SetupException>(() => world.RunFor(1.Seconds()));

        Assert.That(error?.Message, Is.EqualTo("IComparingHost.CompareTo returns a value, but an effect must return void."));
    }

    private sealed class Host : IHost, IComparingHost
    {
        public List<string> Calls { get; } = [];

        public void Reset() => Calls.Add("reset");

        public void Count(int number) => Calls.Add($"count {number}");

        public int CompareTo(int other) => 0;
    }
}
