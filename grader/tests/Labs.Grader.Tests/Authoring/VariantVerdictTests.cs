using Labs.Grader.Authoring;
using Labs.Reporting;

namespace Labs.Grader.Tests;

/// <summary>Checks which trials that did not pass count against a variant, which is another correct design.</summary>
public sealed class VariantVerdictTests
{
    [TestCase(700, 0, 0, true, true)]
    [TestCase(700, 0, 1, true, true)]
    [TestCase(700, 0, 7, true, true)]
    [TestCase(700, 0, 8, true, false)]
    [TestCase(50, 0, 1, true, true)]
    [TestCase(50, 0, 2, true, false)]
    [TestCase(700, 0, 1, false, false)]
    [TestCase(700, 1, 0, true, false)]
    [TestCase(700, 1, 1, true, false)]
    public void A_variant_may_have_one_unchecked_trial_in_a_hundred_if_it_keeps_its_points_but_no_failure(
        int trials, int failed, int notChecked, bool getsPoints, bool isAccepted)
    {
        var search = new TestResult
        {
            Name = "Search",
            Part = "A",
            Points = 1,
            Score = getsPoints ? 1 : 0,
            Verdict = getsPoints ? TestVerdict.Passed : TestVerdict.Inconclusive,
            Passed = trials - failed - notChecked,
            Failed = failed,
            Inconclusive = notChecked,
            Failures = [],
            VirtualTime = TimeSpan.Zero,
            Rpcs = 0,
            Events = 0,
        };

        var verdict = VariantVerdict.Of(new MutantResult(new Mutant("design", "", "", [], []), [search], [TimeSpan.Zero]));

        Assert.That(verdict.IsRight, Is.EqualTo(isAccepted));
        Assert.That(verdict.PartlyChecked, Has.Count.EqualTo(isAccepted && notChecked > 0 ? 1 : 0));
    }
}
