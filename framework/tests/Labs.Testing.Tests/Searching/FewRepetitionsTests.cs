using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Searching;

/// <summary>Checks that a search can lower its number of repetitions as far as it likes.</summary>
public sealed class FewRepetitionsTests
{
    [Test]
    public void A_step_is_repeated_as_often_as_a_low_limit_allows([Range(0, 6)] int limit)
    {
        var world = new World(new WorldOptions { Seed = 1 });
        Counting search = null!;

        var run = world.Run(() =>
        {
            search = new Counting(new Empty(new Trial(world, Subject.None, 1)), limit);
            return search.RunAsync();
        });

        Assert.That((run.Failure, search.Count), Is.EqualTo(((Failure?)null, 1 + limit)));
    }

    private sealed class Counting : PlanSearch
    {
        private readonly Action _count;

        public Counting(Cluster cluster, int limit)
            : base(cluster)
        {
            _count = Steps.Define("count", () => Count++);
            Scale.RepetitionsMax = limit;
            Scale.Allow(Dimensions.Repetitions, percent: 100);
        }

        public int Count { get; private set; }

        protected override void Draw() => _count();

        protected override Task FinishAsync() => Task.CompletedTask;
    }

    private sealed class Empty(Trial trial) : Cluster(trial);
}
