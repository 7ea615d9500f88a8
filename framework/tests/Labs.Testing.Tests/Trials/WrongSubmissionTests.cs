using System.Text.RegularExpressions;
using Labs.Toy.Tests;
using NUnit.Framework;

namespace Labs.Testing.Tests;

/// <summary>Checks that each faulty submission fails with the right kind and a helpful message.</summary>
/// <remarks>The name of this class makes it run last. An endless recursion leaves a thread with a full stack, which slows down every later
/// garbage collection.</remarks>
public sealed partial class WrongSubmissionTests
{
    private static readonly Suite Suite = Suite.Load(typeof(ToyCluster).Assembly);

    /// <summary>The files of the faulty submissions, whose first lines say how they fail.</summary>
    public static IEnumerable<TestCaseData> Files =>
        Directory.GetFiles(Path.Combine(Submissions.BadSubjects, "bad"), "*.cs")
            .Order(StringComparer.Ordinal)
            .Select(CaseOf);

    [TestCaseSource(nameof(Files))]
    [Category("Thorough")]
    public void A_faulty_submission_fails_with_the_right_kind_and_a_helpful_message(string name)
    {
        var expected = Expectation().Match(File.ReadLines(Path.Combine(Submissions.BadSubjects, "bad", name + ".cs")).First());
        var scenario = Suite.Scenarios.First(scenario => scenario.Name == expected.Groups["scenario"].Value);
        var subject = Submissions.Load(Submissions.Toy(name));

        var first = TrialRunner.Run(scenario, subject, 0x1234);
        var traced = Replays.Traced(scenario, subject, first);
        TestContext.Out.WriteLine(FailureReport.Of(scenario, traced));

        Assert.That(first.Verdict, Is.EqualTo(Verdict.Failed));
        Assert.Multiple(() =>
        {
            Assert.That(FailureReport.KindName(first.Run.Failure!.Kind), Is.EqualTo(expected.Groups["kind"].Value));
            Assert.That(first.Run.Failure.Reason, Does.Contain(expected.Groups["words"].Value));
            // The submission's own threads race with the simulation, which can only detect them.
            if (!name.Contains("AThread", StringComparison.Ordinal))
                Assert.That(Outcome(traced), Is.EqualTo(Outcome(first)));
        });
    }

    [Test]
    public void A_correct_submission_passes_every_scenario()
    {
        var subject = Submissions.Load(Submissions.Toy());
        foreach (var scenario in Suite.Scenarios)
        {
            for (int trial = 0; trial < 20; trial++)
            {
                var result = TrialRunner.Run(scenario, subject, Seeds.Derive(1, scenario.Name, trial));
                Assert.That(result.Verdict, Is.EqualTo(Verdict.Passed), $"{result.Run.Failure}");
            }
        }
    }

    // In the gate, the grader's BadSubjectTests run the files that the grader accepts. Only this class can run the others.
    private static TestCaseData CaseOf(string file)
    {
        string name = Path.GetFileNameWithoutExtension(file);
        var one = new TestCaseData(name).SetName($"{{m}}({name})");
        bool isRefused = File.ReadLines(file).ElementAt(1).StartsWith("// labs check refuses it", StringComparison.Ordinal);
        return isRefused ? one : one.SetCategory("Long");
    }

    private static (string Reason, TimeSpan At, ulong Hash) Outcome(TrialResult result) =>
        (result.Run.Failure!.Reason, result.Run.Failure.At, result.Run.TraceHash);

    [GeneratedRegex(@"^// (?<scenario>\w+) fails \((?<kind>[a-z-]+)\): (?<words>.+)$", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Expectation();
}
