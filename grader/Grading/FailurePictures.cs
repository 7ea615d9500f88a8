using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Runs some of a submission's failed trials again, and draws each as a web page.</summary>
internal static class FailurePictures
{
    private const int CountMax = 5;

    /// <summary>Returns the name of a picture's file.</summary>
    /// <param name="scenario">The scenario's index in the result.</param>
    public static string NameOf(int scenario) => $"picture-{scenario + 1}.html";

    /// <summary>Selects the first failure of each cause.</summary>
    /// <returns>The failures, by their scenario's index in the result.</returns>
    public static IReadOnlyDictionary<int, TrialFailure> Choose(LabResult result) => result.Tests.Index()
        .Select(test => (test.Index, Test: test.Item, Failure: test.Item.Failures.FirstOrDefault(IsDrawn)))
        .Where(found => found.Failure is not null)
        .OrderBy(found => found.Test.IsHidden)
        .DistinctBy(found => SubjectOf(found.Test, found.Failure!))
        .Take(CountMax)
        .ToDictionary(found => found.Index, found => found.Failure!);

    /// <summary>Finds the pictures of a result in a folder, by scenario.</summary>
    public static IReadOnlyDictionary<string, string> Find(LabResult result, string folder)
    {
        var files = Choose(result)
            .Select(chosen => (Subject: SubjectOf(result.Tests[chosen.Key], chosen.Value), File: Path.Combine(folder, NameOf(chosen.Key))))
            .Where(chosen => File.Exists(chosen.File))
            .ToDictionary(chosen => chosen.Subject, chosen => chosen.File);
        return result.Tests
            .SelectMany(test => test.Failures, (test, failure) => (test.Name, File: files.GetValueOrDefault(SubjectOf(test, failure))))
            .Where(found => found.File is not null)
            .DistinctBy(found => found.Name)
            .ToDictionary(found => found.Name, found => found.File!);
    }

    /// <summary>Draws the pictures.</summary>
    /// <param name="request">The options of the grading.</param>
    /// <param name="result">The result of the grading.</param>
    /// <param name="cancel">Cancels the work.</param>
    /// <returns>The pages, by file name.</returns>
    public static IReadOnlyDictionary<string, byte[]> Make(GradeRequest request, LabResult result, CancellationToken cancel)
    {
        var chosen = Choose(result).ToList();
        var pages = new Dictionary<string, byte[]>();
        if (chosen.Count == 0) return pages;
        var job = request.Submission.Job with { RequiredSandbox = request.RequiredSandbox };
        var queue = new TrialQueue(job, [.. chosen.Select(one => Order(result.Tests[one.Key], one.Value))], (_, _) => { });
        using (var pool = new WorkerPool(size: 1, request.Limits)) pool.Run(queue, cancel);

        foreach (var (i, (scenario, failure)) in chosen.Index())
        {
            if (queue.Results[i] is not { Verdict: Verdict.Failed, Run.Trace.Count: > 0 } traced) continue;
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

    private static bool IsDrawn(TrialFailure failure) =>
        !failure.IsUnwritten && failure.Kind != "inconclusive" && FailureReport.IsRepeatable(failure.Kind);

    private static TrialOrder Order(TestResult test, TrialFailure failure) =>
        new(test.Name, failure.Trial, failure.Seed, KeepTrace: true) { KeepFields = true, Schedule = Schedule.Everything };
}
