using Labs.Framework;
using Labs.Simulation;
using Labs.Testing.Tests.States;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests.Reports;

/// <summary>Checks the rows about a server whose handlers only put messages into a queue.</summary>
public sealed class QueuedMessageTests
{
    private const string Source = """
        public sealed record Vote(int Term) : IRequest<Noted>;
        public sealed record Noted(int Term);
        public sealed class Toy : IToy
        {
            private readonly Channel<Vote> _inbox = Channel.CreateUnbounded<Vote>();
            private int _votes;
            public Toy(INode node)
            {
                node.Handle((Vote vote) => { _inbox.Writer.TryWrite(vote); return new Noted(1); });
                node.Start(() => CountAsync(node));
                for (int copy = 0; copy < 2 * node.Id; copy++)
                    node.Start(() => node.Others[0].CallAsync(new Vote(1)));
            }
            public string Ask(string question) => "";
            private async Task CountAsync(INode node)
            {
                while (true)
                {
                    await _inbox.Reader.ReadAsync();
                    if (++_votes == 2)
                        node.Log("wins");
                }
            }
        }
        """;

    private static readonly Subject Toy = Subject.Load([FieldLab.Compile(Source)]);

    // The seed decides whether the loop runs between the two arrivals.
    [Test]
    public void Two_equal_messages_at_one_instant_show_as_a_duplicate_with_its_change([Range(1, 8)] int seed)
    {
        var scene = new FailureScene(FieldLab.Run(Toy, RunAsync, (ulong)seed).Run, chain: null);

        var row = new TurnRows(scene).RowOf(scene.Turns.OfEvent(scene.Index.Last(EventKind.Log)!));

        using var scope = Assert.EnterMultipleScope();
        Assert.That(row.Text, Does.StartWith("gets Vote(Term=1) from server 1 again"));
        Assert.That(row.DetailLines, Has.Some.Match(@"_votes: \d -> 2"));
    }

    private static Task RunAsync(Trial trial)
    {
        var delay = new NetworkProfile.Range(1.Milliseconds(), 1.Milliseconds());
        trial.World.Network.Profile = new NetworkProfile { RequestDelay = delay, ReplyDelay = delay };
        trial.World.AddGroup("toy", 2, (node, _) => trial.Subject.Create<IToy>(node));
        return trial.World.Tester.Delay(1.Seconds());
    }
}
