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
    public void The_first_scenario_of_the_earliest_part_comes_first()
    {
        Assert.That(new FailureOverview([Later, Hole, Slow with { Share = 0.1 }, Other, Quick]).First.Scenario, Is.EqualTo("Slow"));
        Assert.That(new FailureOverview([Later, Other]).First, Is.SameAs(Other), "the earliest part comes before everything else");
        Assert.That(new FailureOverview([Later, Hole]).First, Is.SameAs(Hole));
    }

    [Test]
    public void A_staged_scenario_comes_before_a_search() =>
        Assert.That(new FailureOverview([Failure("A", "Search_1", "#votes", seconds: 1), Slow]).First, Is.SameAs(Slow));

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
        static FailureReport Budget(string name, string what) => new("A", name, "budget", new(what, "labs/toy/README.md#budget"));
        static FailureReport Thrown(string name, int line) => new("A", name, "exception", new("toy/0 threw"))
        {
            Details = $"System.NullReferenceException\n   at Labs.Toy.Toy.Greet() in toy/src/Toy.cs:line {line}",
        };

        Assert.That(
            new FailureOverview([Budget("One", "90 requests"), Budget("Two", "70 requests"), Budget("Three", "90 bytes")]).DescribeOthers(),
            Is.EqualTo(["  A  Three", "     budget: 90 bytes", "  1 more scenario fails like the first"]));
        Assert.That(
            new FailureOverview([Thrown("One", 7), Thrown("Two", 7), Thrown("Three", 9)]).DescribeOthers(),
            Is.EqualTo(["  A  Three", "     exception at toy/src/Toy.cs:9 in Toy.Greet: toy/0 threw", "  1 more scenario fails like the first"]));
    }

    [Test]
    public void A_line_that_throws_is_one_bug_whoever_has_called_it()
    {
        static FailureReport Thrown(string caller, int line) => new("A", caller, "exception", new($"toy/0 threw from {caller}"))
        {
            Details = "System.NullReferenceException\n   at Labs.Toy.Toy.Last() in toy/src/Toy.cs:line 7\n"
                + $"   at Labs.Toy.Toy.{caller}() in toy/src/Toy.cs:line {line}",
        };

        var overview = new FailureOverview([Thrown("Greet", 20), Thrown("Ask", 30)]);

        Assert.That(overview.DescribeOthers(), Is.EqualTo(["  1 more scenario fails like the first"]));
    }

    [Test]
    public void A_failure_with_a_hint_comes_before_a_bare_hang_but_unwritten_code_does_not()
    {
        var hang = new FailureReport("A", "One", "hang", new("the trial did not end")) { Share = 1 };
        var budget = new FailureReport("B", "Two", "budget", new("46 calls, but only 45 are allowed")) { Share = 0.1, At = TimeSpan.Zero };

        Assert.That(new FailureOverview([hang, budget]).First, Is.SameAs(budget));
        Assert.That(new FailureOverview([hang, Hole with { Part = "B" }]).First, Is.SameAs(hang));
    }

    [Test]
    public void The_overview_of_an_unwritten_lab_starts_with_the_first_scenario()
    {
        var first = Hole with { Violation = Hole.Violation with { Text = "Toy.Wave: part A is not written yet" } };

        Assert.That(new FailureOverview([first, Hole, Unwritten("A", "Next")]).First, Is.SameAs(first));
    }

    [Test]
    public void Other_failures_are_grouped_by_their_message_and_only_a_few_are_shown()
    {
        var many = "abcde".Select(name => Failure("B", $"Rule_{name}", $"#{name}", seconds: 1));
        FailureReport[] failures = [Slow, Other, Quick, Other with { Scenario = "Again" }, Later, .. many, Unwritten("C", "One")];

        Approved.Check(string.Join('\n', new FailureOverview(failures).DescribeOthers().Append("")), "Overview");
    }

    private static FailureReport Failure(string part, string name, string place, int seconds) =>
        new(part, name, "liveness", new("timed out", $"labs/toy/README.md{place}")) { At = TimeSpan.FromSeconds(seconds) };

    private static FailureReport Unwritten(string part, string name)
    {
        string reason = $"Toy.Greet: part {part} is not written yet";
        string details = $"toy/1: System.NotImplementedException: {reason}";
        return new(part, name, "exception", Violation.Read(reason, details)) { Details = details, At = TimeSpan.Zero };
    }
}
