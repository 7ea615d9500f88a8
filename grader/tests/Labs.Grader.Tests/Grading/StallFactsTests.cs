using System.Text.Json;
using Labs.Framework;
using Labs.Grader.Grading;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

public sealed class StallFactsTests
{
    [Test]
    public void The_waits_of_a_stalled_run_arrive_from_a_worker()
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true });
        world.AddGroup("sleeper", 1, (node, _) =>
        {
            SourceMarks.Awaits(node.Delay(9.Seconds()), "Sleeper.cs", 3);
            return node;
        });
        var run = world.Run(async () =>
        {
            await world.Tester.Delay(1.Seconds());
            throw new FailureException(FailureKind.Liveness, "late");
        });
        var sent = new TrialReport(new TrialResult(1, Verdict.Failed, run)) { Stall = StallFacts.Of(run) };

        string json = JsonSerializer.Serialize(sent, WorkerJson.Default.TrialReport);
        var got = JsonSerializer.Deserialize(json, WorkerJson.Default.TrialReport)!;

        Assert.That(got.Result!.Run.Trace, Is.Not.EqualTo(run.Trace));
        Assert.That(got.Stall!.AddTo(got.Result.Run).Trace, Is.EqualTo(run.Trace));
    }
}
