using System.Globalization;
using System.Text;
using Labs.Grader.Classes;
using Labs.Grader.Grading;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Tests.Terms;

/// <summary>Reads a result from the sources, and runs no trial.</summary>
/// <param name="request">The batch.</param>
/// <param name="graded">Gets the submission's name and the source for each version that is graded.</param>
internal sealed class MadeUpGrader(BatchRequest request, List<(string Name, string Source)> graded) : IVersionGrader
{
    public const string SourcePath = $"labs/{Term.Lab}/src/KeyValueServer.cs";

    private static readonly string Skeleton = File.ReadAllText(Path.Combine(Releases.Root, SourcePath));

    /// <summary>Whether the suite has a fault, so that some sources pass fewer scenarios than they should, and others more.</summary>
    public bool IsFaulty { get; init; }

    public static IEnumerable<Scenario> ScenariosOf(Week week) =>
        BuiltLab.All.Single(lab => lab.Name == Term.Lab).Suite.Scenarios.Where(scenario => scenario.Part == week.Part);

    public static string SourceOf(Work work) => work == Work.Skeleton ? Skeleton : $"// passes {work.Passes ?? -1} {work.Id}";

    public GradingOutcome Grade(ClassSubmission submission, SubmittedVersion version, int? previewTrials, CancellationToken cancel)
    {
        string source = version.Files is [var file, ..] ? Encoding.UTF8.GetString(file.Content) : "";
        graded.Add((submission.Name, source));
        string[] words = source.Split(' ');
        int passes = words is ["//", "passes", var count, _] ? int.Parse(count, CultureInfo.InvariantCulture) : 0;
        var result = Refusal.Result(request.Suite, request.Scenarios, submission.Name, request.BaseSeed, "it doesn't compile") with
        {
            SubmissionHash = version.Hash,
        };
        if (passes < 0) return new GradingOutcome(result);

        if (IsFaulty) passes = source[^1] % 3 * 4;
        var tests = result.Tests.Select((test, index) => index < passes
            ? test with { Verdict = TestVerdict.Passed, Score = test.Points, Passed = 1 }
            : test with { Failed = 1 });
        return new GradingOutcome(result with { Refusal = null, Tests = [.. tests] });
    }

    public GradingOutcome Explain(ClassSubmission submission, SubmittedVersion version, GradingOutcome graded, CancellationToken cancel) =>
        graded;
}
