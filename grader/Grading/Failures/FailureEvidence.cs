using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Adds the timelines of the first bugs to a result, from which all report files take it.</summary>
internal static class FailureEvidence
{
    /// <summary>The columns of a report in a file, because web pages don't wrap a block of code.</summary>
    public const int Width = 100;

    public static LabResult Add(LabResult result, StoredFailures failures) =>
        WithChosen(result, (test, failure) => failure with { Evidence = EvidenceOf(failures.Show(test, failure)) });

    /// <summary>Removes the evidence that a grade without shards would not have, because another shard has shown that bug.</summary>
    public static LabResult AfterMerge(LabResult result) => WithChosen(result, (_, failure) => failure);

    private static LabResult WithChosen(LabResult result, Func<TestResult, TrialFailure, TrialFailure> explain)
    {
        var chosen = BugOrder.ToShow(result);
        List<TestResult> tests = [];
        foreach (var (index, test) in result.Tests.Index())
        {
            var explained = test.IsHidden || test.Verdict == TestVerdict.Passed ? null : chosen.GetValueOrDefault(index);
            var failures = test.Failures.Select(one => one == explained ? explain(test, one) : one with { Evidence = null });
            tests.Add(test with { Failures = [.. failures] });
        }

        return result with { Tests = tests };
    }

    private static StoredEvidence? EvidenceOf(ShownFailure shown)
    {
        var (lines, place) = shown.OwnTimeline();
        if (lines.Count == 0 && shown.Report.During is null) return null;
        return new StoredEvidence
        {
            Timeline = string.Join('\n', lines.SelectMany(line => line.Wrap(Width))),
            File = place is null ? null : SourcePaths.InRepository(place.File),
            Line = place?.Line,
            During = shown.Report.During,
            Test = shown.Report.TestPlace,
        };
    }
}
