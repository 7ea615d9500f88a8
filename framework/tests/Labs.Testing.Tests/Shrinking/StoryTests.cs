using Labs.Framework;
using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Shrinking;

/// <summary>Tests how a shrunk run of a real world is described.</summary>
public sealed class StoryTests
{
    [Test]
    public void A_failing_run_is_shrunk_and_described_in_sentences()
    {
        var shrinker = new Shrinker(attempts => attempts.Select(attempt => Play(attempt, keepTrace: false)));
        shrinker.Run(FailingSeed(), 3);
        var replayed = Play(shrinker.Best.Attempt, keepTrace: true);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(replayed.Run.TraceHash, Is.EqualTo(shrinker.Best.Result.Run.TraceHash));
            Assert.That(shrinker.Original!.DeviationCount, Is.GreaterThan(100));
            // Three unanswered requests need at most three losses or cuts, and sometimes the order in which they arrive.
            Assert.That(shrinker.Best.Keys.Count, Is.InRange(1, 5));
            Assert.That(Story.Of(replayed.Run), Has.Count.GreaterThan(1));
            Assert.That(Story.Of(replayed.Run)[^1], Does.Match(@"^ +\d+\. \d\.\d{6} s  server \d gave up$"));
        }
    }

    [Test]
    public void A_story_lists_the_start_and_end_of_faults_in_order_and_then_the_failure()
    {
        var run = Run(
            [
                Deviates("order n/0", "what is ready in n/0 runs in an unusual order", 0),
                Event("world", "heal", "every link", 1),
                Event("tester", "story", "server 0 leads", 2),
                Event("n/1", "start", "", 2),
                Deviates("isolate n/1 #1", "n/1 is cut off from all others", 3),
                Deviates("crash-at n/2 #1", "n/2 will crash before its 1st save, counted from now", 3),
                Event("n/0", "send", "Hello to n/1", 3),
                Event("n/2", "crash", "before a save", 4, EventVariant.InTurn),
                Event("world", "heal", "every link", 5),
                Event("n/1", "join", "from and to all others", 5),
                Event("n/2", "start", "incarnation 2, with its saved state", 6, EventVariant.WithSavedState),
            ],
            "two leaders");
        using (Assert.EnterMultipleScope())
        {
            Assert.That(Story.DescribeLastingDeviations(run), Is.EqualTo(new[] { "what is ready in server 0 runs in an unusual order" }));
            Assert.That(Story.Of(run), Is.EqualTo(new[]
            {
                "  1. 2.000000 s  server 0 leads",
                "  2. 3.000000 s  server 1 is cut off from all others",
                "  3. 3.000000 s  server 2 will crash before its 1st save, counted from now",
                "  4. 4.000000 s  server 2 crashes before a save",
                "  5. 5.000000 s  all connections are restored",
                "  6. 6.000000 s  server 2 restarts with its saved state",
                "  7. 9.000000 s  two leaders",
            }));
        }
    }

    [Test]
    public void A_story_mentions_each_server_that_resumes()
    {
        var run = Run(
            [
                Deviates("pause n/0 #1", "n/0 stops", 1),
                Deviates("pause n/1 #1", "n/1 stops", 1),
                Event("n/0", "resume", "", 2),
                Event("n/1", "resume", "", 3),
            ],
            "the end");

        Assert.That(Story.Of(run), Has.Some.EndsWith("server 0 resumes").And.Some.EndsWith("server 1 resumes"));
    }

    [Test]
    public void A_story_mentions_each_server_that_is_really_reconnected()
    {
        StateValue[] connected = [new("cut off from", "", StateRole.Cut)];
        var run = Run(
            [
                Deviates("isolate n/0 #1", "n/0 is cut off from all others", 1),
                Deviates("isolate n/1 #1", "n/1 is cut off from all others", 1),
                (new TraceEvent(2.Seconds(), "n/2", "join", "from and to all others") { Id = 3 }, null),
                (new TraceEvent(2.Seconds(), "n/0", "join", "from and to all others") { Id = 4 }, null),
                (new TraceEvent(2.Seconds(), "n/0", "state", "") { Id = 5, Cause = 4, State = connected, CutOff = [] }, null),
                Event("world", "heal", "every link", 3),
            ],
            "the end");

        Assert.That(Story.Sentences(run).Skip(2).Select(sentence => sentence.Text), Is.EqualTo(new[]
        {
            "server 0 is reconnected: from and to all others", "all connections are restored", "the end",
        }));
    }

    [Test]
    public void Servers_keep_their_addresses_in_a_story_with_several_groups()
    {
        var run = Run(
            [
                Event("a/0", "crash", "before a save", 1, EventVariant.InTurn),
                Event("b/0", "crash", "before a save", 2, EventVariant.InTurn),
                Event("client/1", "crash", "before a save", 3, EventVariant.InTurn),
            ],
            "server b/0 forgot");

        Assert.That(Story.Sentences(run).Select(sentence => sentence.Text), Is.EqualTo(new[]
        {
            "a/0 crashes before a save", "b/0 crashes before a save", "client 1 crashes before a save", "server b/0 forgot",
        }));
    }

    [Test]
    public void A_long_story_omits_its_middle_but_keeps_its_numbers()
    {
        var story = Story.Of(Run([.. Enumerable.Range(1, 99).Select(i => Event("tester", "story", $"event {i}", i % 9))], "the end"));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(story, Has.Count.EqualTo(41));
            Assert.That(story[9], Does.StartWith(" 10. ").And.EndsWith("event 10"));
            Assert.That(story[10], Is.EqualTo("     ... 60 more"));
            Assert.That(story[11], Does.StartWith(" 71. ").And.EndsWith("event 71"));
            Assert.That(story[^1], Does.StartWith("100. ").And.EndsWith("the end"));
        }
    }

    [Test]
    public void A_story_only_counts_what_happens_between_a_wrong_answer_and_the_check()
    {
        (string Node, string Kind, string Text)[] events =
        [
            ("tester", "story", "before"), ("client/0", "invoke", ""), ("client/0", "return", ""), ("tester", "story", "after"),
            ("tester", "story", "much later"), ("client/0", "conflict", ""),
        ];
        var failure = new Failure(FailureKind.Safety, "", 9.Seconds()) { Violation = new("no order") { Topic = ViolationTopic.Order } };
        var trace = events.Select((one, i) => new TraceEvent(i.Seconds(), one.Node, one.Kind, one.Text) { Id = i + 1, Cause = 3 });

        Assert.That(Story.Of(new RunResult(failure, null, default, 0, 0, 0, 0, [], [.. trace])), Is.EqualTo(new[]
        {
            "  1. 0.000000 s  before",
            "     ... 2 more after the wrong answer; the scenario checks the answers only at its end",
            "  4. 9.000000 s  no order",
        }));
    }

    [Test]
    public void Deviations_whose_events_were_dropped_come_first()
    {
        var run = Run([Event("tester", "story", "late", 5)], "end") with { Deviations = [new("pause n/0 #1", "n/0 stops", 1.Seconds())] };
        Assert.That(Story.Of(run)[0], Is.EqualTo("  1. 1.000000 s  n/0 stops"));
    }

    private static (TraceEvent Event, Deviation? Deviation) Event(
        string node, string kind, string text, int at, EventVariant variant = default) =>
        (new TraceEvent(TimeSpan.FromSeconds(at), node, kind, text) { Variant = variant }, null);

    private static (TraceEvent Event, Deviation? Deviation) Deviates(string key, string text, int at) =>
        (new TraceEvent(TimeSpan.FromSeconds(at), "world", "deviates", text), new Deviation(key, text, TimeSpan.FromSeconds(at)));

    private static RunResult Run(IReadOnlyList<(TraceEvent Event, Deviation? Deviation)> happened, string reason) =>
        new(new Failure(FailureKind.Safety, reason, 9.Seconds()), null, 9.Seconds(), 0, 0, 0, 0, [], [.. happened.Select(h => h.Event)])
        {
            Deviations = [.. happened.Select(h => h.Deviation).OfType<Deviation>()],
        };

    // Returns a seed that fails late.
    private static ulong FailingSeed() => Enumerable.Range(1, 1000).Select(seed => (ulong)seed).First(seed =>
        Play(new Attempt(seed, 3, Schedule.Everything), keepTrace: false).Run is { Failure: not null, Deviations.Count: > 100 });

    // Servers ask each other every 20 ms on a bad network, and give up after three unanswered requests in a row.
    private static TrialResult Play(Attempt attempt, bool keepTrace)
    {
        var world = new World(new WorldOptions { Seed = attempt.Seed, Schedule = attempt.Schedule, KeepTrace = keepTrace });
        world.Network.Profile = NetworkProfile.LabrpcUnreliable;
        var nodes = world.AddGroup("n", attempt.Servers, (node, _) => new Asker(node));
        world.AddInvariant(_ =>
        {
            foreach (var node in nodes.Where(node => node.Inspect<Asker, bool>(asker => asker.HasGivenUp)))
                throw new FailureException(FailureKind.Safety, $"server {node.Id} gave up");
        });
        var run = world.Run(async () =>
        {
            for (int round = 0; round < 20; round++)
            {
                var random = world.RandomFor("nemesis", round);
                await world.Tester.Delay(random.Between(10.Milliseconds(), 50.Milliseconds()));
                world.Network.Isolate(nodes[random.Next(3)]);
                await world.Tester.Delay(random.Between(10.Milliseconds(), 45.Milliseconds()));
                world.Network.Heal();
            }
        });
        return new TrialResult(attempt.Seed, run.Failure is null ? Verdict.Passed : Verdict.Failed, run);
    }

    private sealed record Question(int Number) : IRequest<Answer>;

    private sealed record Answer(int Number);

    private sealed class Asker
    {
        private readonly INode _node;
        private int _unanswered;

        public Asker(INode node)
        {
            _node = node;
            node.Handle((Question question) => new Answer(question.Number));
            node.Start(AskAsync);
        }

        public bool HasGivenUp => _unanswered >= 3;

        private async Task AskAsync()
        {
            for (int number = 0; ; number++)
            {
                await _node.Delay(20.Milliseconds());
                _unanswered = await _node.Others[0].CallAsync(new Question(number), 30.Milliseconds()) is null ? _unanswered + 1 : 0;
            }
        }
    }
}
