using System.Text.RegularExpressions;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Testing;
using Labs.Toy;
using Labs.Toy.Tests;

namespace Labs.Grader.Tests;

/// <summary>Checks that each faulty submission has the same result in the grader as in <c>dotnet test</c>: it is refused, or fails in a
/// worker with the same kind and message. The first lines of each file state the expected result.</summary>
[Category("Thorough")]
[Parallelizable(ParallelScope.Children)]
public sealed partial class BadSubjectTests
{
    private static readonly string Folder =
        Path.Combine(Repository.RootAbove(AppContext.BaseDirectory)!, "framework", "tests", "Labs.BadSubjects");

    private static readonly string Contract = typeof(IToy).Assembly.Location;

    private static readonly SuiteFiles Suite =
        new(Path.Combine(Folder, "toy", Lab.FileName), typeof(ToyCluster).Assembly.Location, [Contract]);

    // All tests share a worker, because starting one takes longer than most of them.
    private readonly WorkerPool _worker = new(size: 1, WorkerLimits.Default);

    private static IEnumerable<TestCaseData> Files => Directory.EnumerateFiles(Path.Combine(Folder, "bad"), "*.cs")
        .Order(StringComparer.Ordinal)
        .Select(file => new TestCaseData(file).SetArgDisplayNames(Path.GetFileNameWithoutExtension(file)));

    [OneTimeTearDown]
    public void EndWorker() => _worker.Dispose();

    [TestCaseSource(nameof(Files))]
    public void A_faulty_submission_is_refused_or_fails_with_the_expected_kind(string file)
    {
        string[] head = [.. File.ReadLines(file).Take(2)];
        var compiled = Checked.Compile(
            [("Toy.cs", File.ReadAllText(file)), ("ToyServer.cs", File.ReadAllText(Path.Combine(Folder, "toy", "src", "ToyServer.cs")))],
            Contract);
        string refusal = string.Join(", ", Verifier.AllViolations(compiled, CancellationToken.None).Select(Name).Distinct());

        Assert.That(refusal, Is.EqualTo(Refusal().Match(head[1]) is { Success: true } match ? match.Groups["names"].Value : ""));
        if (refusal.Length == 0) CheckFailure(compiled, Expectation().Match(head[0]).Groups);
    }

    private void CheckFailure(CompiledSubmission compiled, GroupCollection expected)
    {
        TrialResult result;
        lock (_worker)
        {
            result = _worker.RunWithRetry(
                workerIndex: 0,
                new WorkerJob(Suite, [new SubmissionAssembly(compiled.Assembly, compiled.Symbols)]),
                new TrialRequest(expected["scenario"].Value, 0, Seed: 0x1234),
                CancellationToken.None);
        }

        Assert.That(result.Verdict, Is.EqualTo(Verdict.Failed));
        Assert.That(FailureReport.KindName(result.Run.Failure!.Kind), Is.EqualTo(expected["kind"].Value));
        Assert.That(result.Run.Failure.Reason, Does.Contain(expected["words"].Value));
    }

    private static string Name(SourceProblem violation) =>
        violation.Rule is BanList.Rule or "LABS002" ? $"{violation.Rule} {violation.Message.Split('\'')[1]}" : violation.Rule;

    [GeneratedRegex(@"^// (?<scenario>\w+) fails \((?<kind>[a-z-]+)\): (?<words>.+)$", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Expectation();

    [GeneratedRegex("^// labs check refuses it: (?<names>.+)$", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Refusal();
}
