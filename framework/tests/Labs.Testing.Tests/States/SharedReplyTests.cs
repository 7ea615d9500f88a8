using Labs.Framework;
using Labs.Simulation;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests.States;

/// <summary>Checks the lines of one reply object that a server sends for a request and for its duplicate at the same instant.</summary>
public sealed class SharedReplyTests
{
    private const string Source = """
        public sealed record Put : IRequest<Done>;
        public sealed record Done(int Count);

        public sealed class Toy : IToy
        {
            private readonly INode _node;
            private readonly AsyncLock _lock = new();
            private readonly TaskCompletionSource<Done> _done = new();
            private Done? _last;

            public Toy(INode node)
            {
                _node = node;
                node.Handle((Put put) => HANDLER());
                node.Start(async () =>
                {
                    await node.Delay(1.Seconds());
                    _done.SetResult(Execute());
                });
            }

            public string Ask(string question) => $"{_node.Others[0].CallAsync(new Put()).IsCompleted}";

            private Done Execute() => new(1); // executes

            private async Task<Done> WithTask()
            {
                return await _done.Task; // WithTask
            }

            private async Task<Done> WithLock()
            {
                using var held = await _lock.EnterAsync();
                if (_last is not null)
                    return _last; // WithLock
                await _node.Delay(100.Milliseconds());
                return _last = Execute();
            }
        }
        """;

    [Test]
    public void Only_the_first_reply_names_the_line_that_executed([Values("WithLock", "WithTask")] string handler)
    {
        var subject = Subject.Load([FieldLab.Compile(Source.Replace("HANDLER", handler, StringComparison.Ordinal))]);

        // The seed decides which of the two handlers sends first.
        for (ulong seed = 1; seed <= 4; seed++)
        {
            var replies = FieldLab.Run(subject, AskTwiceAsync, seed).Run.Trace.Where(happened => happened.Event == EventKind.Reply);

            Assert.That(replies.OrderBy(reply => reply.Activity).Select(reply => reply.Source?.Line),
                Is.EqualTo([LineOf("executes"), LineOf(handler)]));
        }
    }

    private static async Task AskTwiceAsync(Trial trial)
    {
        var client = trial.World.AddGroup("toy", 2, (node, _) => trial.Subject.Create<IToy>(node))[0];
        await client.InvokeAsync((IToy toy) => toy.Ask("") + toy.Ask(""));
        await trial.World.Tester.Delay(2.Seconds());
    }

    private static int LineOf(string comment) =>
        FieldLab.FirstLine + Array.FindIndex(Source.Split('\n'), line => line.Contains($"// {comment}", StringComparison.Ordinal));
}
