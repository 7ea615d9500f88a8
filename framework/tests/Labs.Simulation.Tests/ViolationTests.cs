using System.Text.Json;

namespace Labs.Simulation.Tests;

/// <summary>Checks that a failure has its rule, its section of the handout, its cause and its place as members.</summary>
public sealed class ViolationTests
{
    private static readonly Violation Voted = new("server 1 voted twice", "labs/toy/README.md#votes", "one-vote");
    private static readonly Violation Leaders = new("term 3 has two leaders", "labs/toy/README.md#leaders", "one-leader");

    [Test]
    public void A_run_keeps_the_parts_of_its_failure_and_of_what_the_probe_showed()
    {
        var world = new World(new WorldOptions { Seed = 1, Explains = true });
        world.AddGroup("toy", 1, (_, _) => new object());
        world.AddExplanation(_ => throw new FailureException(FailureKind.Safety, Voted));

        var failure = world.Run(async () =>
        {
            await world.Tester.Delay(TimeSpan.FromSeconds(1));
            throw new FailureException(FailureKind.Safety, Leaders);
        }).Failure!;

        Assert.That((failure.Rule, failure.See, failure.Cause), Is.EqualTo((Leaders.Rule, Leaders.See, Voted)));
        Assert.That(failure.Reason, Is.EqualTo(
            "server 1 voted twice; see labs/toy/README.md#votes. After that: term 3 has two leaders; see labs/toy/README.md#leaders"));
    }

    [Test]
    public void A_sentence_of_an_earlier_release_is_read_into_the_same_parts()
    {
        var explained = Leaders with { Rule = null, Cause = Voted with { Rule = null } };

        Assert.That(Violation.Read(explained.ToString()), Is.EqualTo(explained));
    }

    [Test]
    public void A_link_in_the_message_of_a_students_exception_stays_text()
    {
        var world = new World(new WorldOptions { Seed = 1 });
        world.AddGroup("toy", 1, (_, _) => throw new InvalidOperationException($"odd. After that: {Voted}"));

        var failure = world.Run(() => world.Tester.Delay(TimeSpan.FromSeconds(1))).Failure!;

        Assert.That((failure.Kind, failure.See, failure.Cause), Is.EqualTo((FailureKind.Exception, (string?)null, (Violation?)null)));
    }

    [Test]
    public void A_failure_is_the_same_after_its_way_through_JSON()
    {
        var failure = Failure.Of(FailureKind.Safety, Leaders with { Cause = Voted, Topic = ViolationTopic.Order }, TimeSpan.FromSeconds(1));

        Assert.That(JsonSerializer.Deserialize<Failure>(JsonSerializer.Serialize(failure)), Is.EqualTo(failure));
    }

    [Test]
    public void The_place_is_the_innermost_line_of_the_submission()
    {
        const string Details = """
            System.InvalidOperationException: empty
               at System.Linq.Enumerable.First() in First.cs:line 3
               at Labs.Toy.Server.Vote(Int32 term) in toy/src/Server.cs:line 12
               at Labs.Toy.Server.Start() in toy/src/Server.cs:line 40
            """;

        var failure = new Failure(FailureKind.Exception, "toy/0 threw", TimeSpan.Zero, Details);

        Assert.That(failure.Place, Is.EqualTo(new CodePlace("toy/src/Server.cs", 12, "Server.Vote")));
    }
}
