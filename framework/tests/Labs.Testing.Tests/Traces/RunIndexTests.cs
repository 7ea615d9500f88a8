using System.Text.Json.Nodes;
using Labs.Framework;
using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Traces;

/// <summary>Tests the index of a run in which a server asks another one for a number, and the scenario rejects the result.</summary>
public sealed class RunIndexTests
{
    [Test]
    public void A_call_has_its_events_and_a_node_its_conditions()
    {
        var index = RunIndex.Of(Run());

        using var scope = Assert.EnterMultipleScope();
        Assert.That(
            index.Calls[^1].Events.Select(one => one.Value),
            Is.EqualTo(["Ask { }", "Ask { }", "Told { Number = 7 }", "Told { Number = 7 }"]));
        Assert.That(
            index.ConditionsOf("n/1").Select(now => (now.IsDown, now.Start!.Variant, string.Join(' ', now.CutOffFrom))),
            Is.EqualTo(new[]
            {
                (false, EventVariant.None, ""), (true, EventVariant.None, ""), (false, EventVariant.WithSavedState, ""),
                (false, EventVariant.WithSavedState, "n/0"), (false, EventVariant.WithSavedState, ""),
            }));
    }

    [Test]
    public void Only_the_call_whose_result_is_wrong_becomes_an_operation()
    {
        var run = Run();
        var index = RunIndex.Of(run);
        var operation = index.Operations.Single();

        using var scope = Assert.EnterMultipleScope();
        Assert.That(
            (operation.Begin.Event, operation.End?.Event, operation.IsWrong), Is.EqualTo((EventKind.Called, EventKind.Returned, true)));
        Assert.That(index.CausesOf(run.Trace[^1]), Is.SupersetOf([operation.Begin, index.Calls[^1].ReplyArrival, operation.End]));
        Assert.That(run.TraceHash, Is.EqualTo(Run(keepTrace: false).TraceHash));
        Assert.That(RunIndex.Of(run), Is.SameAs(index));
    }

    [Test]
    public void The_picture_shows_a_request_that_left_before_the_call_whose_result_it_decided()
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true });
        Task<Told?>? shared = null;
        var nodes = world.AddGroup("n", 2, (node, _) =>
        {
            node.Handle((Ask _) => new Told(7));
            shared ??= node.Others[0].CallAsync(new Ask());
            return node;
        });
        var run = world.Run(async () =>
        {
            await world.Tester.Delay(TimeSpan.FromTicks(1));
            await nodes[0].InvokeAsync(async (INode _) => (await shared!)!.Number);
            throw new FailureException(FailureKind.Safety, "too old");
        });

        Assert.That(
            Facts(run)["accused"]![0]!["steps"]!.AsArray().Select(step => run.Trace[(int)step!].Kind),
            Is.EqualTo(["send", "called", "receive", "reply", "answer", "returned"]));
    }

    [TestCase(FailureKind.Safety, "accused")]
    [TestCase(FailureKind.Budget, "evidence")]
    public void No_panel_of_the_picture_changes_if_the_events_and_the_failure_are_reworded(FailureKind kind, string panel)
    {
        var run = Run(kind);
        var reworded = run with
        {
            Trace = [.. run.Trace.Select(happened => happened with { Text = "other words" })],
            Failure = run.Failure! with { Violation = run.Failure.Violation.WithTexts(_ => "other words") },
        };

        Assert.That(Facts(run)[panel]!.AsArray(), Is.Not.Empty);
        Assert.That(Facts(reworded).ToJsonString(), Is.EqualTo(Facts(run).ToJsonString()));
    }

    [TestCase(3, false)]
    [TestCase(100, true)]
    public void A_shortened_list_is_recognized_in_the_notation_of_messages(int count, bool isShortened)
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true });
        world.AddGroup("n", 1, (node, _) =>
        {
            node.Persister.Save(new Numbers(new int[count]));
            return node;
        });

        var saved = RunIndex.Of(world.Run(() => world.Tester.Delay(1.Seconds()))).Last(EventKind.Save)!;

        Assert.That((saved.Type, RecordText.IsShortened(saved.Value!)), Is.EqualTo((nameof(Numbers), isShortened)));
    }

    // Returns the data of the picture, with the words that its numbers stand for, but without the reworded texts.
    private static JsonObject Facts(RunResult run)
    {
        var data = CheckedPicture.DataIn(CheckedPicture.HtmlOf(new RunPage("Any", new TrialResult(1, Verdict.Failed, run))));
        foreach (string column in (string[])["node", "kind", "peer", "type", "fate", "nodes"])
            data[column] = string.Join(' ', data[column]!.AsArray().Select(number => (string?)data["texts"]![(int)number!]));
        foreach (var row in data["evidence"]!.AsArray())
            row!["node"] = (string?)data["texts"]![(int)row["node"]!];
        foreach (string words in (string[])["text", "texts", "reason", "state", "story"])
            data.Remove(words);
        return data;
    }

    private static RunResult Run(FailureKind kind = FailureKind.Safety, bool keepTrace = true)
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = keepTrace });
        var nodes = world.AddGroup("n", 2, (node, _) =>
        {
            node.Persister.Save(new Told(7));
            node.Handle((Ask _) => new Told(7));
            return node;
        });
        return world.Run(async () =>
        {
            await AskAsync();
            nodes[1].Crash();
            nodes[1].Start();
            world.Network.Isolate(nodes[1]);
            world.Network.Heal();
            await AskAsync();
            throw new FailureException(kind, new Violation("7 is wrong", "labs/toy/README.md#seven") { Topic = ViolationTopic.Bytes });
        });

        Task<int> AskAsync() => nodes[0].InvokeAsync(async (INode node) => (await node.Others[0].CallAsync(new Ask()))!.Number);
    }

    public sealed record Ask : IRequest<Told>;

    public sealed record Told(int Number);

    public sealed record Numbers(int[] All);
}
