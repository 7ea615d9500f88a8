using Labs.Grader.Grading;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Renders the page on which the instructor sees one submission's failures, with the commands that replay them.</summary>
/// <remarks>The page reveals the seeds and the hidden scenarios, so it is not for students. The layout is in <c>failures.liquid</c>, which
/// reads the properties of the anonymous objects below by name.</remarks>
internal static class FailuresPage
{
    /// <summary>The page's file name in the submission's folder.</summary>
    public const string Name = "failures.html";

    /// <summary>Returns the page's HTML, which shows one failure of each scenario for each rule that it found broken.</summary>
    /// <param name="pictures">The paths of the pictures of failed trials, by scenario name.</param>
    /// <param name="replay">Builds the replay commands; null if the results folder no longer has the submission's sources.</param>
    public static string Render(LabResult result, IReadOnlyDictionary<string, string> pictures, SuggestedCommands? replay)
    {
        // Maps a failure's text (its Reason) to the index of the first scenario that shows it. Tests has one entry for each scenario.
        var firstScenarioByReason = result.Tests.Index()
            .SelectMany(test => ShownFailures(test.Item), (test, failure) => (test.Index, failure.Reason))
            .DistinctBy(failure => failure.Reason).ToDictionary(failure => failure.Reason, failure => failure.Index);
        return HtmlPage.RenderPage(title: $"{result.Submission}: failures, for instructors only", template: "failures", new
        {
            // The release of Labs that graded the submission.
            Release = result.Framework,
            IsOfOtherRelease = result.Framework != Release.Current,
            // Whether this release would run the same trials from the same seeds as the release that graded the submission.
            HasSameTrials = Release.HasSameTrials(result.Framework),
            // Why the submission was not run, such as a compiler error.
            Refusal = result.Refusal ?? "",
            Scenarios = result.Tests.Index().Where(test => test.Item.Failures.Count > 0).Select(test => new
            {
                Anchor = Anchor(test.Index),
                Title = ScenarioColumn.TitleOf(test.Item.Name, [result]),
                Test = test.Item,
                Failures = ShownFailures(test.Item).Select((failure, i) => new
                {
                    Picture = i == 0 ? Path.GetFileName(pictures.GetValueOrDefault(test.Item.Name, "")) : "",
                    failure.Kind,
                    failure.Reason,
                    Replay = replay?.ReplayTrial(test.Item.Name, failure.Seed)
                        ?? $"The seed was {Hex.Format(failure.Seed)}, but the results folder lacks the sources of this attempt.",
                    // If an earlier scenario failed with the same text, the page links there instead of repeating the text.
                    Earlier = firstScenarioByReason[failure.Reason] is var first && first < test.Index ? Anchor(first) : "",
                }),
            }),
        });
    }

    /// <summary>Returns the URL of a scenario's section on a submission's page, relative to the results folder.</summary>
    /// <param name="student">The submission's name.</param>
    /// <param name="index">The scenario's index in the result.</param>
    public static string Link(string student, int index) => $"{HtmlPage.Link(student, Name)}#{Anchor(index)}";

    // The first is the failure that a picture shows. The overview's similar failures link here, and are grouped by the same mark.
    private static IEnumerable<TrialFailure> ShownFailures(TestResult test) =>
        test.Failures.Count == 0 ? [] : test.Failures.Prepend(BugOrder.FailureOf(test)).DistinctBy(FailureCause.MarkOf);

    private static string Anchor(int index) => $"s{index + 1}";
}
