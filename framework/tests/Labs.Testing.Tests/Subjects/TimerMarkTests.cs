using Labs.Framework;
using Labs.Simulation;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests.Subjects;

/// <summary>Checks that a trace shows a student's timers like delays.</summary>
public sealed class TimerMarkTests
{
    private const string Source = """
        using System.Threading;
        using Labs.Framework;
        public sealed record Beat : IRequest<Beat>;
        public sealed class Toy : Labs.Toy.IToy
        {
            public Toy(INode node)
            {
                var timer = node.Clock.CreateTimer(_ => node.Log("silence"), null, 9.Seconds(), Timeout.InfiniteTimeSpan);
                node.Handle((Beat beat) => { timer.Change(1.Seconds(), Timeout.InfiniteTimeSpan); return beat; });
                if (node.Id == 1) return;
                node.Start(() => node.Others[0].CallAsync(new Beat()));
                node.Start(async () => await new PeriodicTimer(9.Seconds(), node.Clock).WaitForNextTickAsync());
                node.Start(async () => await System.Threading.Tasks.Task.Delay(9.Seconds(), node.Clock));
            }
            public string Ask(string question) => question;
        }
        """;

    private readonly IReadOnlyList<TraceEvent> _trace = Run();

    [Test]
    public void The_cause_of_a_callback_is_the_message_that_has_last_set_its_timer()
    {
        var logged = _trace.Single(happened => happened.Event == EventKind.Log);

        Assert.That(logged.Cause, Is.EqualTo(_trace.Single(happened => happened.Event == EventKind.Receive).Id));
    }

    [Test]
    public void A_stall_has_the_lines_of_the_timers_that_are_set_or_have_fired()
    {
        string[] expected =
        [
            "n/0, line 8: for a timer of 9 s",
            "n/1, line 9: 1 s for a timer of 1 s",
            "n/0, line 12: for the next tick of a timer",
            "n/0, line 13: for a delay",
        ];

        var waits = _trace.Where(happened => happened.Variant == EventVariant.ForDelay);

        Assert.That(waits.Select(wait => $"{wait.Node}, line {wait.Source?.Line}: {wait.Text}"), Is.EquivalentTo(expected));
    }

    private static IReadOnlyList<TraceEvent> Run()
    {
        var toy = Submissions.Load(Submissions.Compile(Source));
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true, TimeLimit = 2.Seconds() });
        world.AddGroup("n", 2, (node, _) => toy.Create<IToy>(node));
        return world.Run(() => world.Tester.Delay(3.Seconds())).Trace;
    }
}
