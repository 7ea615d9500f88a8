using Labs.Grader.Classes;
using Labs.Grader.Grading;
using Labs.Reporting;

namespace Labs.Grader.Tests;

/// <summary>Tests the page on which the instructor sees a submission's failures.</summary>
public sealed class FailuresPageTests
{
    [Test]
    public void A_reason_is_replaced_by_a_link_only_if_the_page_shows_it_above()
    {
        var (first, second) = (Failure("index 1 differs"), Failure("index 2 differs"));

        string page = PageWith([first, second], [second], [first]);

        Assert.That(page, Does.Contain("index 2 differs"));
        Assert.That(page.Split("the same as above"), Has.Length.EqualTo(2));
    }

    [Test]
    public void A_scenario_shows_each_failure_to_which_the_similar_failures_may_link() => Assert.That(
        PageWith([Failure("two servers lead"), Failure("a write is lost")]),
        Does.Contain("two servers lead").And.Contain("a write is lost"));

    [TestCase(true, new[] { 0 })]
    [TestCase(false, new int[0])]
    public void A_picture_belongs_only_to_the_scenario_that_it_is_known_to_show(bool isOfThisRelease, int[] drawn)
    {
        using var folder = new ScratchFolder();
        folder.Write(FailurePictures.NameOf(0), "");
        var result = ResultWith([Failure("a write is lost")], [Failure("a write is lost")]);

        var pictures = FailurePictures.Find(result with { Framework = isOfThisRelease ? Testing.Release.Current : "1.2.0" }, folder.Path);

        Assert.That(pictures.Keys, Is.EqualTo(drawn.Select(index => result.Tests[index].Name)));
    }

    private static string PageWith(params TrialFailure[][] ofScenarios) =>
        FailuresPage.Render(ResultWith(ofScenarios), new Dictionary<string, string>(), replay: null);

    private static LabResult ResultWith(params TrialFailure[][] ofScenarios)
    {
        var result = SampleResult.Of(passed: "");
        return result with { Tests = [.. result.Tests.Zip(ofScenarios, (test, failures) => test with { Failures = failures })] };
    }

    private static TrialFailure Failure(string reason) => new() { Trial = 0, Seed = 1, Kind = "safety", Reason = reason, Replay = "" };
}
