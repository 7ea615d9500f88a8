using Labs.Framework;
using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Searching;

/// <summary>Checks that a search which draws a size or a time without the steps for it is told so.</summary>
public sealed class ScaleMisuseTests
{
    [Test]
    public void A_size_or_a_time_needs_the_steps_of_large_trials()
    {
        Action<SearchScale>[] draws =
            [scale => scale.DrawRepetitions(100), scale => scale.DrawSleep([], 1.Seconds()), scale => scale.DrawRun([], 1.Seconds())];

        Assert.That(draws.Select(draw => ErrorOf(isAllowed: false, draw)), Is.All.Contain("must call Scale.Allow"));
    }

    [Test]
    public void Only_stopped_clocks_can_be_told_to_run() =>
        Assert.That(ErrorOf(isAllowed: true, scale => scale.DrawRun([], 1.Seconds())), Does.Contain("call StopClocks"));

    private static string ErrorOf(bool isAllowed, Action<SearchScale> draw)
    {
        var world = new World(new WorldOptions { Seed = 1 });
        var trial = new Trial(world, Submissions.Load(Submissions.Toy()), 1);
        return Assert.Throws<SuiteException>(() => world.Run(() => new Search(new Empty(trial), isAllowed, draw).RunAsync()))!
            .InnerException!.Message;
    }

    private sealed class Search : PlanSearch
    {
        private readonly Action<SearchScale> _draw;

        public Search(Cluster cluster, bool isAllowed, Action<SearchScale> draw)
            : base(cluster)
        {
            _draw = draw;
            if (isAllowed)
                Scale.Allow(Dimensions.All, percent: 0);
        }

        protected override void Draw() => _draw(Scale);

        protected override Task FinishAsync() => Task.CompletedTask;
    }

    private sealed class Empty(Trial trial) : Cluster(trial);
}
