using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Stores <i>evidence</i> for the first few bugs in a result: a timeline of the events that led to the failure, and the source
/// line to look at first.</summary>
/// <remarks>Making a timeline takes a traced replay of the trial. Once the timeline is in the result, all report files can be written from
/// the result alone. <see cref="BugOrder.FailuresToTrace"/> chooses at most one failure of each scenario. Scenarios that passed, and those
/// that are hidden from students, never get evidence.</remarks>
internal static class FailureEvidence
{
    /// <summary>The column at which the text in a report file is wrapped, because web pages don't wrap a block of code.</summary>
    public const int Width = 100;

    /// <summary>Replays the chosen failures, and returns a copy of the result with their evidence.</summary>
    public static LabResult Add(LabResult result, FailureExplainer failures) =>
        WithEvidenceOnlyForChosen(result, (test, failure) => failure with { Evidence = EvidenceOf(failures.Explain(test, failure)) });

    /// <summary>Removes the surplus evidence from a result that was merged from <i>shards</i>, the shares of a grade that ran on different
    /// machines. A shard doesn't limit its evidence to the first bugs, because only the whole grade shows which those are.</summary>
    public static LabResult AfterMerge(LabResult result) => WithEvidenceOnlyForChosen(result, (_, failure) => failure);

    // Passes each chosen failure through "explain", and clears the evidence of all other failures.
    private static LabResult WithEvidenceOnlyForChosen(LabResult result, Func<TestResult, TrialFailure, TrialFailure> explain)
    {
        var chosen = BugOrder.FailuresToTrace(result);
        List<TestResult> tests = [];
        foreach (var (index, test) in result.Tests.Index())
        {
            var toExplain = test.IsHidden || test.Verdict == TestVerdict.Passed ? null : chosen.GetValueOrDefault(index);
            var failures =
                test.Failures.Select(failure => failure == toExplain ? explain(test, failure) : failure with { Evidence = null });
            tests.Add(test with { Failures = [.. failures] });
        }

        return result with { Tests = tests };
    }

    // Returns null if there is neither a timeline nor a description of what the scenario was doing (During).
    private static StoredEvidence? EvidenceOf(ShownFailure shown)
    {
        // RedactedTimeline omits anything that would reveal a reference solution. It also returns the source line to look at first.
        var (lines, suspectLine) = shown.RedactedTimeline();
        if (lines.Count == 0 && shown.Report.During is null) return null;
        return new StoredEvidence
        {
            Timeline = string.Join('\n', lines.SelectMany(line => line.Wrap(Width))),
            File = suspectLine is null ? null : SourcePaths.InRepository(suspectLine.File),
            Line = suspectLine?.Line,
            During = shown.Report.During,
            // The place in the scenario's code that the report points to.
            Test = shown.Report.TestPlace,
        };
    }
}
