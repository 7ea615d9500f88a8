using Labs.Framework;
using Labs.Simulation;
using Labs.Toy;
using Microsoft.CodeAnalysis;
using NUnit.Framework;

namespace Labs.Testing.Tests.Stalls;

/// <summary>Tests the clues of runs in which server 0 should bring two others up to its number, but has a bug.</summary>
public sealed class StallTests
{
    private const string Source = """
        using System;
        using System.Collections.Generic;
        using System.Threading.Tasks;
        using Labs.Framework;

        namespace Labs.Toy;

        public sealed record Push(int Number, int Round) : IRequest<Pushed>;
        public sealed record Pushed(bool Success);

        public sealed class Toy : IToy, IProgress<int>
        {
            private readonly INode _node;
            private readonly string _bug;
            private int _number;

            public Toy(INode node, string bug)
            {
                (_node, _bug) = (node, bug);
                node.Handle((Push push) => OnPushAsync(push));
                foreach (var peer in node.Id == 0 ? node.Others : [])
                    _ = PushAsync(peer);
            }

            public string Ask(string question) => $"{_number}";

            public void Report(int number) => _number = number;

            public Task WorkAsync() => _bug == "drops" ? new TaskCompletionSource().Task : WaitAsync();

            private async Task WaitAsync()
            {
                if (_bug == "sleeps")
                    await _node.Delay(1000.Seconds()); // sleeps
                while (_bug == "polls")
                    await _node.Delay(10.Milliseconds()); // polls
            }

            private async Task PushAsync(IPeer peer)
            {
                for (int round = 0; _bug != "forgets" || peer.Id == 1 || round < 2; round++)
                {
                    await _node.Delay(50.Milliseconds());
                    var push = new Push(_number, _bug == "refuses" ? round : 0);
                    await peer.CallAsync(push, _bug == "hurries" ? 1.Milliseconds() : 100.Milliseconds()); // push
                    if (_bug == "throws" && peer.Id == 2)
                        _ = new Dictionary<int, int>()[round]; // throws
                }
            }

            private async Task<Pushed> OnPushAsync(Push push)
            {
                if (_node.Id == 2 && _bug == "refuses" && push.Number > 0)
                    return new Pushed(false); // refuses
                if (_node.Id == 2 && _bug == "blocks")
                    await new TaskCompletionSource().Task; // blocks
                if (_node.Id == 2 && _bug == "doubles")
                    _number = 2 * push.Number;
                else if (_node.Id != 2 || _bug != "ignores")
                    _number = push.Number;
                return new Pushed(true); // accepts
            }
        }
        """;

    private readonly Subject _toy = Submissions.Load(Submissions.Compile("Labs.Toy", OptimizationLevel.Release, [Source]));

    [TestCase("refuses", "refuses", "from 0.570 s on, toy/0 sends Push 38 times to toy/2, and always gets Pushed(Success=false)")]
    [TestCase("doubles", "accepts", "since 0.571 s, the number of toy/2 has been 14, but most servers have 7")]
    [TestCase("ignores", "accepts", "at 0.571 s, toy/2 hears from toy/0, whose number is 7, but its own stays 0")]
    [TestCase("blocks", "blocks", "toy/2 never replies to the Push that it got from toy/0 at 0.051 s: its handler waits for a task")]
    [TestCase("forgets", "push", "after its Push at 0.102 s, toy/0 sends nothing more to toy/2, although it keeps calling toy/1")]
    [TestCase("hurries", "push", "toy/0 gives up its Push to toy/1 after 1 ms, but the reply arrives after 2 ms; 78 of its 78 replies come too late")]
    [TestCase("throws", "throws", "toy/0 threw KeyNotFoundException at 0.052 s, which was caught or never awaited")]
    [TestCase("sleeps", "sleeps", "the scenario's call of toy/0 at 0.520 s never returns: it waits for a delay of 1000 s")]
    [TestCase("polls", "polls", "the scenario's call of toy/0 at 0.520 s never returns: it sends nothing, and keeps waiting for a delay of 0.01 s")]
    public void The_strongest_clue_names_the_step_and_the_line(string bug, string line, string text)
    {
        var clue = Stall.In(Run(bug))!.Clues[0];

        Assert.That((clue.Text, clue.Source), Is.EqualTo((text, LineOf(line))));
    }

    [Test]
    public void No_clue_changes_if_the_events_are_reworded(
        [Values("refuses", "doubles", "ignores", "blocks", "forgets", "hurries", "throws", "sleeps", "polls", "drops")] string bug)
    {
        var run = Run(bug);
        var reworded = run with { Trace = [.. run.Trace.Select(happened => happened with { Text = "other words" })] };

        Assert.That(Clues(reworded), Is.EqualTo(Clues(run)));

        // A clue quotes the text of a wait, but doesn't depend on it.
        static IEnumerable<(string, int, SourceLine?)> Clues(RunResult run) => Stall.In(run)!.Clues.Select(clue => (
            run.Trace.Where(wait => wait.Event == EventKind.Waits).OrderByDescending(wait => wait.Text.Length)
                .Aggregate(clue.Text, (text, wait) => text.Replace(wait.Text, "WAIT", StringComparison.Ordinal)),
            clue.Event.Id,
            clue.Source));
    }

    [Test]
    public void A_task_that_nothing_completes_is_a_clue_although_no_line_waits() => Assert.That(
        Stall.In(Run("drops"))!.Clues[0].Text,
        Is.EqualTo("the scenario's call of toy/0 at 0.520 s never returns: no code completes the task that it has returned"));

    [Test]
    public void A_refusal_is_found_without_any_shown_state() => Assert.That(
        Stall.In(Run("refuses", showsState: false))!.Clues.Select(clue => clue.Source), Is.EqualTo(new[] { LineOf("refuses") }));

    [Test]
    public void A_failure_that_follows_no_wait_and_has_no_strong_clue_is_not_explained_as_a_stall()
    {
        var run = Run("nothing");
        var events = run.Trace.Select(happened => happened.Kind == "expects" ? happened with { Kind = "note" } : happened);

        Assert.That(
            Stall.In(run)!.Clues.Single().Text,
            Is.EqualTo("the number of all servers stays 7, which toy/0 reached first, at 0.520 s"));
        Assert.That(Stall.In(run with { Trace = [.. events] }), Is.Null);
    }

    [Test]
    public void A_stall_says_what_was_expected_and_since_when() => Assert.That(
        Stall.In(Run("ignores"))!.Expected,
        Has.Property("Text").EqualTo("the right numbers").And.Property("At").EqualTo(520.Milliseconds()));

    [Test]
    public void The_events_for_open_waits_keep_the_trace_in_order_and_its_hash()
    {
        var run = Run("polls");

        using var scope = Assert.EnterMultipleScope();
        Assert.That(run.Trace.Select(happened => happened.At), Is.Ordered);
        Assert.That(run.Trace.Where(happened => happened.Cause >= happened.Id), Is.Empty);
        Assert.That(run.Trace.Count(happened => happened.Kind == "pending"), Is.EqualTo(1), "the other calls have returned");
        Assert.That(run.TraceHash, Is.EqualTo(Run("polls", traceLimit: 0).TraceHash));
    }

    [Test]
    public void A_full_trace_keeps_the_beginning_of_a_long_stall()
    {
        var run = Run("doubles", traceLimit: 4000, seconds: 60);

        Assert.That(run.Trace, Has.Count.LessThan(4010).And.Some.Property("Text").Contains("events were dropped here"));
        Assert.That(Stall.In(run)!.Clues[0].Text, Is.EqualTo(Stall.In(Run("doubles"))!.Clues[0].Text));
    }

    [Test]
    public void The_report_says_why_and_where()
    {
        var traced = new TrialResult(1, Verdict.Failed, Run("refuses"));
        var report = new FailureReport("A", "Numbers", "liveness", "timed out") { PathFor = path => $"labs/{path}" };

        Assert.That(report.WithEventsOf(traced).Lines().Skip(2), Is.EqualTo(new[]
        {
            $"  why      {Stall.In(traced.Run)!.Clues[0].Text}",
            $"  seen at  labs/{LineOf("refuses")} (the bug may be elsewhere)",
        }));
        Assert.That(report.WithEventsOf(traced.WithoutCode()).ToString(), Does.Contain("why").And.Not.Contain(".cs"));
    }

    private RunResult Run(string bug, bool showsState = true, int traceLimit = 200_000, int seconds = 2)
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = traceLimit > 0, TraceLimit = traceLimit });
        var delay = new NetworkProfile.Range(1.Milliseconds(), 1.Milliseconds());
        world.Network.Profile = new NetworkProfile { RequestDelay = delay, ReplyDelay = delay };
        var servers = world.AddGroup("toy", 3, (node, _) => _toy.Create<IToy>(node, bug));
        if (showsState)
            world.ShowState(node => [new("number", node.Inspect((IToy toy) => toy.Ask("")) ?? "")]);
        var run = world.Run(async () =>
        {
            await world.Tester.Delay(520.Milliseconds());
            await servers[0].InvokeAsync<IProgress<int>>(toy => toy.Report(7));
            _ = servers[0].InvokeAsync((IToy toy) => (Task)toy.GetType().GetMethod("WorkAsync")!.Invoke(toy, null)!);
            await Expect.Within(world, seconds.Seconds(), "the right numbers", () => Task.FromResult<object?>(null));
        });
        Assert.That(run.Failure?.Reason, Does.StartWith("timed out"));
        return run;
    }

    private static SourceLine LineOf(string comment) => SourceLines.Of(Source, comment);
}
