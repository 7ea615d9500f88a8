using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Adds the timeline of each bug's first failure to a result, from which all report files take it.</summary>
internal static class FailureEvidence
{
    // Web pages don't wrap a block of code.
    private const int Width = 100;

    /// <summary>Returns the result with its evidence.</summary>
    /// <param name="result">The result.</param>
    /// <param name="sources">The student's lines.</param>
    /// <param name="replay">Runs a trial again with its events.</param>
    public static LabResult Add(LabResult result, SourceLines sources, Func<TrialOrder, TrialResult> replay) =>
        WithChosen(result, (test, failure) => Explain(test, failure, replay(FailureCause.OrderOf(test, failure)), sources));

    /// <summary>Removes the evidence that a grade without shards would not have, because another shard has shown that bug.</summary>
    public static LabResult AfterMerge(LabResult result) => WithChosen(result, (_, failure) => failure);

    private static LabResult WithChosen(LabResult result, Func<TestResult, TrialFailure, TrialFailure> explain)
    {
        var chosen = FailureCause.FirstOfEachBug(result);
        List<TestResult> tests = [];
        foreach (var (index, test) in result.Tests.Index())
        {
            var explained = test.IsHidden || test.Verdict == TestVerdict.Passed ? null : chosen.GetValueOrDefault(index);
            var failures = test.Failures.Select(one => one == explained ? explain(test, one) : one with { Evidence = null });
            tests.Add(test with { Failures = [.. failures] });
        }

        return result with { Tests = tests };
    }

    private static TrialFailure Explain(TestResult test, TrialFailure failure, TrialResult traced, SourceLines sources)
    {
        bool isSameRun = traced.Verdict == Verdict.Failed && traced.Run.TraceHash == failure.TraceHash;
        var diagnosis = isSameRun ? Diagnosis.Of(traced.Run)?.OnlyAbout(sources.Has) : null;
        var layout = new ReportLayout(new FailureReport(test.Part, test.Name, failure.Kind, "")
        {
            Diagnosis = diagnosis,
            PathFor = SourcePaths.InRepository,
            TextOf = sources.TextOf,
            LacksEvents = diagnosis is null,
            LacksFields = traced.Run.Fields is null,
        });
        string[] lines = [.. layout.Timeline().Concat(layout.Notes()).SelectMany(line => line.Wrap(Width))];
        if (lines.Length == 0) return failure;

        var code = new CodeQuote(SourcePaths.InRepository, sources.TextOf);
        var shown = diagnosis?.Evidence.Where(evidence => evidence.Relevance != Relevance.Aside) ?? [];
        var place = shown.Select(code.LineOf).OfType<SourceLine>().FirstOrDefault();
        string? file = place is null ? null : SourcePaths.InRepository(place.File);
        return failure with { Evidence = new StoredEvidence { Timeline = string.Join('\n', lines), File = file, Line = place?.Line } };
    }
}
