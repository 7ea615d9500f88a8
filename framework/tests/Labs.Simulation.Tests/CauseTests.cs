using Labs.Framework;

namespace Labs.Simulation.Tests;

/// <summary>Checks which event a trace names as the cause of another one.</summary>
public sealed class CauseTests
{
    [Test]
    public void Operations_that_begin_at_once_have_separate_effects()
    {
        var world = Worlds.Make();
        var nodes = world.AddGroup("n", 2, (node, _) => new Servant(node));
        var run = world.Run(async () =>
        {
            await world.Tester.Delay(1.Milliseconds());
            await Task.WhenAll(nodes.Select(node =>
            {
                world.NoteOperation(node, "invoke", "asks", "key");
                return node.InvokeAsync((Servant s) => s.Node.Log("heard"));
            }));
        });

        var heard = run.Trace.Where(happened => happened.Kind == "log");
        Assert.That(
            heard.Select(happened => $"{run.Trace[happened.Cause - 1].Node} > {happened.Node}"),
            Is.EquivalentTo(new[] { "n/0 > n/0", "n/1 > n/1" }));
    }

    [TestCase(1000, 0, "send > lost > timeout > log")]
    [TestCase(0, 1000, "send > receive > reply > lost > timeout > log")]
    public void A_loss_is_the_cause_of_what_its_caller_does_next(int requestLossPerMille, int replyLossPerMille, string expected)
    {
        var world = Worlds.Make();
        world.Network.Profile = Worlds.Steady with { RequestLossPerMille = requestLossPerMille, ReplyLossPerMille = replyLossPerMille };
        world.Add(1, node =>
        {
            node.Handle((Echo echo) => new Echoed(echo.Number));
            node.Start(async () =>
            {
                await node.Connect("n/0").CallAsync(new Echo(1));
                node.Log("the call has ended");
            });
        });
        var trace = world.RunFor(1.Seconds()).Trace;

        List<TraceEvent> chain = [trace.Single(happened => happened.Event == EventKind.Log)];
        while (chain[0].Event != EventKind.Send)
            chain.Insert(0, trace[chain[0].Cause - 1]);
        Assert.That(string.Join(" > ", chain.Select(happened => happened.Kind)), Is.EqualTo(expected));
    }
}
