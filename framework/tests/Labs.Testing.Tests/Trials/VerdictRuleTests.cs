using System.Globalization;
using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Trials;

/// <summary>Checks how trials become the verdict of a scenario. A trial is written as its outcome, and then its dimensions.</summary>
public sealed class VerdictRuleTests
{
    private static readonly VerdictRule Search = new(Tolerance.Default, ToleratesUnchecked: true);

    [TestCase("0 Passed", Verdict.Inconclusive)]
    [TestCase("1 Passed", Verdict.Passed)]
    [TestCase("99 Passed, 1 Liveness", Verdict.Passed)]
    [TestCase("99 Passed, 1 Budget", Verdict.Passed)]
    [TestCase("98 Passed, 1 Liveness", Verdict.Failed)]
    [TestCase("197 Passed, 1 Liveness, 1 Budget", Verdict.Failed)]
    [TestCase("999 Passed, 1 Safety", Verdict.Failed)]
    [TestCase("999 Passed, 1 Hang, 1 Liveness", Verdict.Failed)]
    [TestCase("1 Safety, 9 Limit", Verdict.Failed)]
    [TestCase("1 Limit", Verdict.Inconclusive)]
    [TestCase("1 Passed, 1 Limit", Verdict.Passed)]
    [TestCase("18 Passed, 2 Limit", Verdict.Inconclusive)]
    [TestCase("19 Passed, 2 Limit", Verdict.Passed)]
    [TestCase("999 Passed, 1 SuiteException", Verdict.Inconclusive)]
    [TestCase("999 Passed, 1 Limit, 1 Scenario", Verdict.Inconclusive)]
    [TestCase("99 Passed, 2 Passed Lengths, 1 Limit Lengths", Verdict.Passed)]
    [TestCase("99 Passed, 2 Passed Lengths, 2 Limit Lengths", Verdict.Inconclusive)]
    [TestCase("99 Passed Losses, 1 Limit Lengths", Verdict.Inconclusive)]
    [TestCase("99 Passed Losses, 1 Limit Losses Lengths", Verdict.Inconclusive)]
    [TestCase("99 Passed Losses, 1 Limit large", Verdict.Inconclusive)]
    [TestCase("99 Passed, 1 Liveness Lengths", Verdict.Passed)]
    [TestCase("99 Passed, 2 Passed Lengths, 1 Liveness Lengths, 1 Limit Lengths", Verdict.Inconclusive)]
    public void A_search_tolerates_only_bad_luck_and_a_few_trials_at_a_limit(string trials, Verdict expected) =>
        Assert.That(Search.Judge(Tally(trials)), Is.EqualTo(expected));

    [TestCase("1 Liveness", 99, Verdict.Passed)]
    [TestCase("1 Liveness", 98, Verdict.Failed)]
    [TestCase("1 Safety", 999, Verdict.Failed)]
    [TestCase("1 SuiteException", 999, Verdict.Inconclusive)]
    [TestCase("99 Passed, 1 Limit Lengths", 2, Verdict.Passed)]
    [TestCase("99 Passed, 1 Limit Lengths", 1, Verdict.Inconclusive)]
    public void Before_the_last_trial_the_verdict_is_the_best_possible_one(string trials, int left, Verdict expected) =>
        Assert.That(Search.Judge(Tally(trials), left), Is.EqualTo(expected));

    [TestCase("999 Passed", Verdict.Passed)]
    [TestCase("999 Passed, 1 Liveness", Verdict.Failed)]
    [TestCase("999 Passed, 1 Limit", Verdict.Inconclusive)]
    public void A_soak_tolerates_nothing(string trials, Verdict expected) =>
        Assert.That(VerdictRule.AllMustPass.Judge(Tally(trials)), Is.EqualTo(expected));

    // With less time or memory, any large trial may stop at the host's limit, instead of passing or failing.
    [Test]
    public void Fewer_resources_never_give_points_for_a_bug_that_half_of_the_large_trials_show()
    {
        var random = new Random(80);
        var usual = Tally("300 Passed, 20 Passed Losses");
        int lost = 0;
        for (int round = 0; round < 1000; round++)
        {
            int failing = random.Next(1, 8);
            string bug = random.Next(2) == 0 ? "Safety" : "Liveness";
            var large = Trials($"{failing} {bug} Lengths, {random.Next(failing + 1)} Passed Lengths").ToList();
            if (VerdictWith(large) == Verdict.Passed)
                continue;
            lost++;

            var starved = large.Select(trial => random.Next(2) == 0 ? trial : Trial("Limit", ["Lengths"]));

            Assert.That(VerdictWith(starved), Is.Not.EqualTo(Verdict.Passed), $"round {round}");
        }

        Assert.That(lost, Is.GreaterThan(500));

        Verdict VerdictWith(IEnumerable<TrialResult> large) => Search.Judge(large.Aggregate(usual, (tally, trial) => tally.Add(trial)));
    }

    private static TrialTally Tally(string trials) => TrialTally.Of(Trials(trials));

    private static IEnumerable<TrialResult> Trials(string groups) => groups.Split(", ")
        .Select(group => group.Split(' '))
        .SelectMany(words => Enumerable.Repeat(Trial(words[1], words[2..]), int.Parse(words[0], CultureInfo.InvariantCulture)));

    private static TrialResult Trial(string outcome, string[] dimensions)
    {
        var notes = new SearchNotes { IsLarge = dimensions.Length > 0, Dimensions = [.. dimensions.Where(word => word != "large")] };
        var run = new RunResult(null, null, TimeSpan.Zero, 0, 0, 0, 0, [], []) { Search = notes };
        if (outcome == "Passed")
            return new TrialResult(1, Verdict.Passed, run);
        return Enum.TryParse(outcome, out FailureKind kind)
            ? new TrialResult(1, Verdict.Failed, run with { Failure = new Failure(kind, "", TimeSpan.Zero) })
            : new TrialResult(1, Verdict.Inconclusive, run) { UncheckedCause = Enum.Parse<UncheckedCause>(outcome) };
    }
}
