using Labs.Grader.Classes;
using Labs.Reporting;

namespace Labs.Grader.Tests;

/// <summary>Tests the page on which the instructor sees a submission's failures.</summary>
public sealed class FailuresPageTests
{
    [Test]
    public void A_reason_is_replaced_by_a_link_only_if_the_page_shows_it_above()
    {
        string page = PageWith(["the first reason", "the second reason"], ["the second reason"], ["the first reason"]);

        Assert.That(page, Does.Contain("the second reason"));
        Assert.That(page.Split("the same as above"), Has.Length.EqualTo(2));
    }

    private static string PageWith(params string[][] reasonsOfScenarios)
    {
        var result = SampleResult.Of(passed: "");
        var tests = result.Tests.Zip(reasonsOfScenarios, (test, reasons) => test with { Failures = [.. reasons.Select(FailureWith)] });
        return FailuresPage.Render(new StudentReport(result with { Tests = [.. tests] }), new Dictionary<string, string>(), replay: null);
    }

    private static TrialFailure FailureWith(string reason) => new() { Trial = 0, Seed = 1, Kind = "safety", Reason = reason, Replay = "" };
}
