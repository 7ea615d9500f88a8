using Labs.Framework;
using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Reports;

/// <summary>Checks that no other event stands in for those that a failed check is about, if a long trace has dropped them.</summary>
public sealed class LostEventTests
{
    [Test]
    public void A_run_without_the_checked_event_has_no_timeline([Values("operation", "citation", "call", "state")] string subject)
    {
        Assert.That(Diagnosis.Of(Run(subject, traceLimit: 10_000))!.Scene.Loss, Is.EqualTo(EventLoss.None));

        var diagnosis = Diagnosis.Of(Run(subject, traceLimit: 100))!;

        Assert.That(diagnosis.Scene.Loss, Is.EqualTo(EventLoss.Subject));
        Assert.That(diagnosis.Scene.OffendingEvent, Is.Null);
        Assert.That(diagnosis.Evidence, Is.Empty);
    }

    [Test]
    public void A_run_that_lacks_only_an_earlier_operation_still_follows_the_later_one()
    {
        var scene = Diagnosis.Of(Run("both operations", traceLimit: 100))!.Scene;

        Assert.That((scene.Loss, scene.OffendingEvent?.Text), Is.EqualTo((EventLoss.Some, "is told late")));
    }

    // The check is about something at the start of the run, and fails directly after an unrelated operation at the end.
    private static RunResult Run(string subject, int traceLimit)
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true, Explains = true, TraceLimit = traceLimit });
        var server = world.AddGroup("server", 1, (node, _) => node)[0];
        if (subject == "state")
            world.AddExplanation(_ => Expect.Safety(false, "the state is wrong"));
        return world.Run(async () =>
        {
            var early = Operate("early");
            var call = server.InvokeAsync((INode node) => Log(node, 0));
            await call;
            for (int i = 1; i < 500; i++)
            {
                await world.Tester.Delay(1.Milliseconds());
                await server.InvokeAsync((INode node) => Log(node, i));
            }

            var late = Operate("late");
            if (subject is "operation" or "both operations")
                world.NoteOperation(server, "conflict", "is wrong", "key", early.Began, early.Ended);
            if (subject == "both operations")
                world.NoteOperation(server, "conflict", "is wrong", "key", late.Began, late.Ended);
            if (subject == "citation")
                server.Cite(early.Ended);
            if (subject == "call")
                server.NoteWrongResult(call);
            world.Fail(FailureKind.Safety, "something was wrong");
        });

        (int Began, int Ended) Operate(string when)
        {
            int began = world.NoteOperation(server, "invoke", $"asks {when}", "key");
            return (began, world.NoteOperation(server, "return", $"is told {when}", "key", began));
        }

        static int Log(INode node, int number)
        {
            node.Log($"{number}");
            return number;
        }
    }
}
