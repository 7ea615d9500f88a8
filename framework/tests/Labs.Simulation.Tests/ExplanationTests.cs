using Labs.Framework;

namespace Labs.Simulation.Tests;

/// <summary>Checks that the state of a probe explains a failure, and can't cause one.</summary>
public sealed class ExplanationTests
{
    private interface IProbe
    {
        int Level { get; }
    }

    [Test]
    public void A_failures_reason_begins_with_its_explanation()
    {
        var run = Run(new Probe(() => 3), fails: true);
        Assert.That(run.Failure!.Reason, Is.EqualTo("n/0 is at level 3. After that: the lake is dry"));
        Assert.That(run.Failure.Kind, Is.EqualTo(FailureKind.Safety));
    }

    [Test]
    public void An_explanation_does_not_fail_a_run()
    {
        var run = Run(new Probe(() => 3), fails: false);
        Assert.That(run.Failure, Is.Null);
        Assert.That(run.Inconclusive, Is.Null);
        Assert.That(run.Explanation, Is.EqualTo(new Explanation("n/0 is at level 3", TimeSpan.Zero)));
    }

    [Test]
    public void An_explanation_whose_probe_throws_does_not_fail_the_run()
    {
        var run = Run(new Probe(() => throw new FormatException("oops")), fails: false);
        Assert.That(run.Failure, Is.Null);
        Assert.That(run.Explanation!.Reason, Does.Contain("n/0").And.Contain("oops"));
    }

    [Test]
    public void An_unimplemented_probe_explains_nothing()
    {
        var run = Run(new Probe(() => throw new NotImplementedException()), fails: true);
        Assert.That(run.Failure!.Reason, Is.EqualTo("the lake is dry"));
        Assert.That(run.Explanation, Is.Null);
    }

    [Test]
    public void A_save_in_an_explanations_probe_is_refused_without_failing_the_run()
    {
        INode? owner = null;
        var probe = new Probe(() =>
        {
            owner!.Persister.Save(new Changed(1));
            return 0;
        });
        var run = Run(probe, fails: false, node => owner = node);
        Assert.That(run.Failure, Is.Null);
        Assert.That(run.Explanation!.Reason, Does.Contain("a read-only property or method had a side effect (Save)"));
        Assert.That(owner!.Persister.Size, Is.Zero);
    }

    [TestCase(FailureKind.Liveness, true)]
    [TestCase(FailureKind.BusyLoop, false)]
    public void Only_some_kinds_of_failures_are_worth_another_run_with_the_probe(FailureKind kind, bool expected)
    {
        var world = new World(new WorldOptions { Seed = 1 });
        world.AddExplanation(_ => { });

        var run = world.Run(() =>
        {
            world.Fail(kind, "the lake is dry");
            return Task.CompletedTask;
        });

        Assert.That(run.CanBeExplained, Is.EqualTo(expected));
    }

    [Test]
    public void Explanations_do_not_change_a_runs_trace()
    {
        var (with, without) = (Run(new Probe(() => 3), fails: true), Run(new Probe(() => 3), fails: true, explains: false));
        Assert.That(without.TraceHash, Is.EqualTo(with.TraceHash));
        Assert.That(without.Failure!.Reason, Is.EqualTo("the lake is dry"));
    }

    private static RunResult Run(Probe probe, bool fails, Action<INode>? start = null, bool explains = true)
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true, Explains = explains });
        world.AddExplanation(node =>
        {
            int level = node.Inspect<IProbe, int>(static shown => shown.Level);
            if (level > 0)
                throw new FailureException(FailureKind.Safety, $"{node.Address} is at level {level}");
        });
        world.AddGroup("n", 1, (node, _) =>
        {
            start?.Invoke(node);
            return probe;
        });
        return world.Run(async () =>
        {
            await world.Tester.Delay(1.Seconds());
            if (fails)
                throw new FailureException(FailureKind.Safety, "the lake is dry");
        });
    }

    private sealed record Changed(int Level);

    private sealed class Probe(Func<int> level) : IProbe
    {
        public int Level => level();
    }
}
