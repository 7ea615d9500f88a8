using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Draws the first failure of each bug as a web page.</summary>
internal static class FailurePictures
{
    /// <summary>Returns the name of a picture's file.</summary>
    /// <param name="scenario">The scenario's index in the result.</param>
    public static string NameOf(int scenario) => $"picture-{scenario + 1}.html";

    /// <summary>Finds the pictures of a result in a folder, by scenario.</summary>
    public static IReadOnlyDictionary<string, string> Find(LabResult result, string folder)
    {
        Dictionary<(bool IsHidden, object Cause), string> files = [];
        foreach (var (index, drawn) in result.Tests.Index())
        {
            string file = Path.Combine(folder, NameOf(index));
            if (FailureCause.ToReplay(drawn) is { } first && File.Exists(file)) files.TryAdd(SubjectOf(drawn, first), file);
        }

        return result.Tests
            .SelectMany(test => test.Failures, (test, failure) => (test.Name, File: files.GetValueOrDefault(SubjectOf(test, failure))))
            .Where(found => found.File is not null)
            .DistinctBy(found => found.Name)
            .ToDictionary(found => found.Name, found => found.File!);
    }

    /// <summary>Draws the pictures.</summary>
    /// <param name="request">The options of the grading.</param>
    /// <param name="result">The result of the grading.</param>
    /// <param name="replay">Runs a trial again with its events.</param>
    /// <returns>The pages, by file name.</returns>
    public static IReadOnlyDictionary<string, byte[]> Make(GradeRequest request, LabResult result, Func<TrialOrder, TrialResult> replay)
    {
        var pages = new Dictionary<string, byte[]>();
        foreach (var (scenario, failure) in FailureCause.FirstOfEachBug(result))
        {
            var traced = replay(FailureCause.OrderOf(result.Tests[scenario], failure));
            if (traced is not { Verdict: Verdict.Failed, Run.Trace.Count: > 0 }) continue;
            using var page = new MemoryStream();
            string title = result.Tests[scenario].Name.Replace('_', ' ');
            string[] replays = request.Secret is null ? [failure.Replay] : [];
            new RunPage(title, traced) { Replays = replays, PathFor = SourcePaths.InRepository }.Write(page);
            pages[NameOf(scenario)] = page.ToArray();
        }

        return pages;
    }

    // Failures with the same cause share a picture, but a hidden scenario shares none with the others.
    private static (bool IsHidden, object Cause) SubjectOf(TestResult test, TrialFailure failure) =>
        (test.IsHidden, FailureCause.Of(failure));
}
