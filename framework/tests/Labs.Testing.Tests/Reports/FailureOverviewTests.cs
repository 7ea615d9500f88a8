using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Reports;

/// <summary>Tests which of many failures is shown first.</summary>
public sealed class FailureOverviewTests
{
    private static readonly FailureReport Slow = Failure("A", "Slow", "#no-leader", seconds: 9);
    private static readonly FailureReport Quick = Failure("A", "Quick", "#no-leader", seconds: 2);
    private static readonly FailureReport Other = Failure("A", "Other", "#votes", seconds: 1);
    private static readonly FailureReport Later = Failure("B", "Later", "#no-leader", seconds: 1);
    private static readonly FailureReport Hole = Unwritten("A", "Hole");

    [Test]
    public void The_shortest_run_of_the_earliest_parts_most_common_failure_comes_first()
    {
        Assert.That(new FailureOverview([Later, Hole, Slow, Other, Quick]).First, Is.SameAs(Quick));
        Assert.That(new FailureOverview([Later, Other]).First, Is.SameAs(Other), "the earliest part comes before everything else");
        Assert.That(new FailureOverview([Later, Hole]).First, Is.SameAs(Hole));
    }

    [Test]
    public void An_exception_with_a_line_comes_before_timeouts_of_its_part()
    {
        var thrown = new FailureReport("A", "Thrown", "exception", "toy/0 threw NullReferenceException")
        {
            Details = "System.NullReferenceException\n   at Labs.Toy.Toy.Greet() in toy/src/Toy.cs:line 7",
            At = TimeSpan.FromSeconds(30),
        };

        Assert.That(new FailureOverview([Slow, Quick, thrown]).First, Is.SameAs(thrown));
        Assert.That(new FailureOverview([Slow, Quick, thrown with { Part = "B" }]).First, Is.SameAs(Quick));
        Assert.That(new FailureOverview([Slow, Quick, thrown with { Details = "" }]).First, Is.SameAs(Quick));
    }

    [Test]
    public void A_failure_of_most_trials_comes_before_a_rare_one_with_a_shorter_run() =>
        Assert.That(new FailureOverview([Quick with { Share = 0.3 }, Slow with { Share = 0.9 }]).First.Scenario, Is.EqualTo("Slow"));

    [Test]
    public void A_staged_scenario_comes_before_a_search_even_if_more_searches_break_another_rule()
    {
        FailureReport[] searches = [.. "12".Select(name => Failure("A", $"Search_{name}", "#votes", seconds: 1) with { Share = 0.15 })];
        FailureReport[] frequent = [.. searches.Select(search => search with { Share = 1 })];

        Assert.That(new FailureOverview([.. searches, Slow with { Share = 1 }]).First.Scenario, Is.EqualTo("Slow"));
        Assert.That(new FailureOverview([.. frequent, Slow with { Share = 1 }]).First.Scenario, Is.EqualTo("Slow"));
        Assert.That(new FailureOverview([.. frequent, Slow with { Share = 0.1 }]).First.Scenario, Is.EqualTo("Search_1"));
    }

    [TestCase("#no-leader", "Later")]
    [TestCase("#votes", "Search_1")]
    public void A_staged_scenario_of_a_later_part_replaces_a_search_only_if_it_breaks_the_same_rule(string rule, string first)
    {
        var search = Failure("A", "Search_1", rule, seconds: 1) with { Share = 0.15 };

        Assert.That(new FailureOverview([search, Later with { Share = 1 }]).First.Scenario, Is.EqualTo(first));
    }

    [Test]
    public void Failures_with_other_words_or_another_line_are_not_called_the_same()
    {
        static FailureReport Budget(string name, string what) => new("A", name, "budget", $"{what}; see labs/toy/README.md#budget");
        static FailureReport Thrown(string name, int line) => new("A", name, "exception", "toy/0 threw")
        {
            Details = $"System.NullReferenceException\n   at Labs.Toy.Toy.Greet() in toy/src/Toy.cs:line {line}",
        };

        Assert.That(
            new FailureOverview([Budget("One", "90 requests"), Budget("Two", "70 requests"), Budget("Three", "90 bytes")]).Others(),
            Is.EqualTo(new[] { "  A  Two: the same message as the first", "  A  Three: budget: 90 bytes" }));
        Assert.That(
            new FailureOverview([Thrown("One", 7), Thrown("Two", 7), Thrown("Three", 9)]).Others(),
            Is.EqualTo(new[] { "  A  Two: the same message as the first", "  A  Three: exception at toy/src/Toy.cs:9 in Toy.Greet: toy/0 threw" }));
    }

    [Test]
    public void A_specific_wrong_result_comes_before_a_history_that_no_order_explains()
    {
        var noOrder = new Violation("client 0 got \"a\"", "labs/toy/README.md#order") { Topic = ViolationTopic.Order };
        FailureReport[] unordered =
            [new("A", "One", "safety", "") { Violation = noOrder }, new("A", "Two", "safety", "") { Violation = noOrder }];
        var specific = new FailureReport("A", "Three", "safety", "a get returned without a majority; see labs/toy/README.md#majority");

        Assert.That(new FailureOverview([.. unordered, Other, specific]).First, Is.SameAs(specific));
        Assert.That(new FailureOverview([.. unordered, Other]).First, Is.SameAs(unordered[0]));
    }

    [Test]
    public void A_failure_with_a_hint_comes_before_a_bare_hang_but_unwritten_code_does_not()
    {
        var hang = new FailureReport("A", "One", "hang", "the trial did not end") { Share = 1 };
        var budget = new FailureReport("B", "Two", "budget", "46 calls, but at most 45 are allowed") { Share = 0.1, At = TimeSpan.Zero };

        Assert.That(new FailureOverview([hang, budget]).First, Is.SameAs(budget));
        Assert.That(new FailureOverview([hang, Hole with { Part = "B" }]).First, Is.SameAs(hang));
    }

    [Test]
    public void The_overview_of_an_unwritten_lab_starts_with_the_first_scenario()
    {
        var first = Hole with { Reason = "Toy.Wave: part A is not written yet" };

        Assert.That(new FailureOverview([first, Hole, Unwritten("A", "Next")]).First, Is.SameAs(first));
    }

    [Test]
    public void Each_other_failure_takes_one_line_and_so_does_an_unwritten_part()
    {
        FailureReport[] failures = [Slow, Other, Quick, Later, Unwritten("C", "One"), Unwritten("C", "Two"), Unwritten("D", "Three")];

        string text = string.Join('\n', new FailureOverview(failures).Lines());

        Assert.That(text, Is.EqualTo("""
            Start here: Quick (part A)
              liveness: timed out
              at 2.000 000 s of virtual time
              read     labs/toy/README.md#no-leader

            Then:
              A  Slow: the same message as the first
              A  Other: liveness: timed out
              B  Later: the same message as the first
              C  not written yet: 2 scenarios
              D  not written yet: 1 scenario
            """));
    }

    [Test]
    public void At_most_ten_other_failures_are_listed()
    {
        var failures = Enumerable.Range(0, 60).Select(number => Failure("A", $"Scenario_{number}", "#votes", number)).ToList();

        var others = new FailureOverview(failures).Others();

        Assert.That(others, Has.Count.EqualTo(11));
        Assert.That(others[^1], Is.EqualTo("  and 49 more, after these"));
    }

    private static FailureReport Failure(string part, string name, string place, int seconds) =>
        new(part, name, "liveness", $"timed out; see labs/toy/README.md{place}") { At = TimeSpan.FromSeconds(seconds) };

    private static FailureReport Unwritten(string part, string name) =>
        new(part, name, "exception", $"Toy.Greet: part {part} is not written yet")
        {
            Details = $"toy/1: System.NotImplementedException: Toy.Greet: part {part} is not written yet",
            At = TimeSpan.Zero,
        };
}
