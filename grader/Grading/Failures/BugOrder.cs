using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The order in which a student should fix the bugs of a result.</summary>
/// <remarks>
/// <para>One bug usually fails many scenarios, so failures with the same cause (<see cref="FailureCause"/>) are grouped into one
/// <i>bug</i>. The terminal, all report files, the annotations in CI, the timelines and the pictures follow this one list. For the first
/// bugs, <see cref="StoredFailures"/> runs a failed trial again and explains it, and <see cref="FailureEvidence"/> stores that explanation
/// in the result.</para>
/// <para>A change must preserve this: the order depends only on what a result file stores. So a resumed batch, or a grade that was merged
/// from several machines, gets the same order as a single grade.</para>
/// </remarks>
internal static class BugOrder
{
    /// <summary>Lists the bugs of a result, without its optional parts that are not written yet.</summary>
    public static IReadOnlyList<FailureGroup> Of(LabResult result) => Of(result.Shown.Tests);

    /// <summary>Lists the bugs of some scenarios. Those that scenarios tolerate come last.</summary>
    /// <remarks>A hidden scenario comes after the others and shares no bug with them, so that their order reveals nothing.</remarks>
    public static IReadOnlyList<FailureGroup> Of(IReadOnlyList<TestResult> tests)
    {
        var failed = tests.Where(test => test.Failures.Count > 0)
            .ToLookup(test => (test.IsHidden, IsLost: test.Verdict != TestVerdict.Passed));
        FailureGroup[] lost = [.. Ranked([.. failed[(false, true)]]), .. Ranked([.. failed[(true, true)]])];
        var known = lost.Select(bug => SubjectOf(bug.Test, bug.Failure)).ToHashSet();
        var tolerated = failed[(false, false)].Concat(failed[(true, false)])
            .Select(test => (Test: test, Failure: FailureOf(test)))
            .GroupBy(one => SubjectOf(one.Test, one.Failure))
            .Where(alike => !known.Contains(alike.Key));
        return [.. lost, .. tolerated.Select(FailureGroup.Of)];
    }

    /// <summary>Returns the failure that stands for a scenario.</summary>
    /// <remarks>One that names a line is the easiest to fix, and then a short one. One that has a timeline was chosen earlier.</remarks>
    /// <param name="test">A scenario with failures.</param>
    public static TrialFailure FailureOf(TestResult test)
    {
        // The trials that failed are listed before those that were not checked.
        bool hasFailed = test.Failed > 0 && test.Verdict != TestVerdict.Inconclusive;
        var candidates = hasFailed ? test.Failures.Take(test.Failed) : test.Failures;
        return candidates.MinBy(one => (one.Evidence is null, one.IsUnwritten, one.Place is null, one.RepeatableAt ?? TimeSpan.MaxValue))!;
    }

    /// <summary>Selects the failures to run again for a timeline and a picture.</summary>
    /// <remarks>A share can't know which of its bugs come first in the merged result, so it selects one failure of each scenario.</remarks>
    /// <returns>The failures, by their scenario's index in the result.</returns>
    public static IReadOnlyDictionary<int, TrialFailure> ToShow(LabResult result)
    {
        var explained = FailureGroup.ToExplain(Of(result)).Select(bug => bug.Test.Name).ToHashSet();
        Dictionary<int, TrialFailure> chosen = [];
        foreach (var (index, test) in result.Tests.Index())
        {
            bool isWanted = result.Shard is not null || explained.Contains(test.Name);
            if (isWanted && ToReplay(test) is { } failure) chosen[index] = failure;
        }

        return chosen;
    }

    /// <summary>Returns the failure that stands for a scenario; null if there is none, or if it has no useful events.</summary>
    public static TrialFailure? ToReplay(TestResult test)
    {
        if (test.Failures.Count == 0) return null;
        var failure = FailureOf(test);
        bool hasEvents = !failure.IsUnwritten && failure.Kind != FailureReport.Undecided && FailureReport.IsRepeatable(failure.Kind);
        return hasEvents ? failure : null;
    }

    /// <summary>Returns what is equal for the failures that share a picture.</summary>
    public static (bool IsHidden, object Cause) SubjectOf(TestResult test, TrialFailure failure) =>
        (test.IsHidden, FailureCause.Of(failure));

    /// <summary>Makes the report that a student gets, in the words that a terminal has.</summary>
    /// <inheritdoc cref="StoredWords" path="/param"/>
    public static StudentReport ReportOn(LabResult result, GradeSettings settings, IReadOnlyList<string> references) =>
        ReportOn(result, settings.Suite.Suite.Lab) with { Words = new StoredWords(settings, result, references) };

    /// <summary>Makes the report of a result that needs no words, such as that of a submission that was not run.</summary>
    public static StudentReport ReportOn(LabResult result, Lab lab) => new(result)
    {
        Order = Of(result),
        ShowsHidden = lab.ReportsHidden,
        PartTitles = lab.Parts.ToDictionary(part => part.Name, part => part.Title),
    };

    private static IEnumerable<FailureGroup> Ranked(TestResult[] lost)
    {
        if (lost.Length == 0) return [];
        var tests = lost.ToDictionary<TestResult, FailureReport>(ReportOf, ReferenceEqualityComparer.Instance);
        var bugs = new FailureOverview([.. tests.Keys]).Bugs();
        return bugs.Select(alike => FailureGroup.Of(alike.Select(report => (tests[report], FailureOf(tests[report])))));
    }

    private static FailureReport ReportOf(TestResult test)
    {
        var failure = FailureOf(test);
        var violation = FailureCause.ViolationOf(failure);
        return new FailureReport(test.Part, test.Name, failure.Kind, "")
        {
            // A file stores that code is missing, but not what kind of code.
            Violation = failure.IsUnwritten ? violation with { Topic = ViolationTopic.MissingMethod } : violation,
            Places = FailureCause.PlacesOf(failure),
            At = failure.RepeatableAt,
            Share = (double)test.Failed / test.Trials,
        };
    }
}
