using Labs.Grader.Grading;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>The page with one student's failures for the instructor, including all seeds and replay commands.</summary>
internal static class FailuresPage
{
    /// <summary>The file's name in the student's folder.</summary>
    public const string Name = "failures.html";

    /// <summary>Writes the page.</summary>
    /// <param name="report">The student's report, whose points the page repeats.</param>
    /// <param name="pictures">The pictures of failed runs, as file names by scenario.</param>
    /// <param name="replay">The writer of the replay commands; null if the sources are gone.</param>
    public static string Write(StudentReport report, IReadOnlyDictionary<string, string> pictures, SuggestedCommands? replay)
    {
        var result = report.Result;
        var first = result.Tests.Index().SelectMany(test => test.Item.Failures, (test, failure) => (test.Index, failure.Reason))
            .DistinctBy(one => one.Reason).ToDictionary(one => one.Reason, one => one.Index);
        return HtmlPage.Write($"{result.Submission}: {report.FinalPoints}", "failures", new
        {
            Release = result.Framework,
            IsOfOtherRelease = result.Framework != Release.Current,
            HasSameTrials = Release.HasSameTrials(result.Framework),
            Refusal = result.Refusal ?? "",
            Scenarios = result.Tests.Index().Where(test => test.Item.Failures.Count > 0).Select(test => new
            {
                Anchor = Anchor(test.Index),
                Title = ScenarioColumn.TitleOf(test.Item.Name, [result]),
                Test = test.Item,
                Picture = Path.GetFileName(pictures.GetValueOrDefault(test.Item.Name, "")),
                Failures = test.Item.Failures.DistinctBy(failure => failure.Kind).Select(failure => new
                {
                    failure.Kind,
                    failure.Reason,
                    Replay = replay?.For(test.Item.Name, failure.Seed)
                        ?? $"The seed was {Hex.Format(failure.Seed)}, but the results folder lacks the sources of this attempt.",
                    Earlier = first[failure.Reason] == test.Index ? "" : Anchor(first[failure.Reason]),
                }),
            }),
        });
    }

    /// <summary>Returns the URL of a failed scenario, from the page of the class.</summary>
    /// <param name="student">The submission's name.</param>
    /// <param name="index">The scenario's index in the result.</param>
    public static string Link(string student, int index) => $"{HtmlPage.Link(student, Name)}#{Anchor(index)}";

    private static string Anchor(int index) => $"s{index + 1}";
}
