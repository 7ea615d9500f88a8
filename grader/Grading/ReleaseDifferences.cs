using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The ways in which a result file of an earlier release may differ from today's result, and still be right.</summary>
/// <remarks>For example, a later release may describe the same failed run in other words. <see cref="Hide"/> copies the file's words into
/// today's result, so that a comparison of the two finds only differences that matter.</remarks>
internal sealed class ReleaseDifferences(LabResult file, BuiltSuite suite)
{
    /// <summary>Whether the file is not of this release. A file of a later release is refused before it gets here.</summary>
    public bool IsOfEarlierRelease => file.Framework != Release.Current;

    /// <summary>Whether the lab has changed since the file's release, so that only the file knows its points and numbers of
    /// trials.</summary>
    public bool IsOfFormerSuite => IsOfEarlierRelease && file.SuiteHash != suite.SourceHash && !suite.FormerHashes.Contains(file.SuiteHash);

    /// <summary>Before 1.16.0, a student's own grade could end a scenario after three failed trials, even if it tolerates them.</summary>
    public bool MayHaveEndedByOldRule(TestResult stored) =>
        Release.IsBefore(file.Framework, "1.16.0") && stored is { Verdict: TestVerdict.Failed, Trials: 3, Failed: 3 };

    /// <summary>Returns today's result with the file's value wherever the releases may differ.</summary>
    /// <remarks>Today's result must have the file's scenarios, in the file's order.</remarks>
    public LabResult Hide(GradeRequest request, LabResult now)
    {
        if (!IsOfEarlierRelease) return now;
        return now with
        {
            Framework = file.Framework,
            SuiteHash = file.SuiteHash,
            SubmissionHash = request.Submission.FormerHashes.Contains(file.SubmissionHash) ? file.SubmissionHash : now.SubmissionHash,
            Notes = file.Notes,
            Tests = [.. file.Tests.Zip(now.Tests, HideInScenario)],
        };
    }

    /// <summary>Whether a scenario's seeds may give other runs today, so that only its verdict can be compared.</summary>
    /// <remarks>There are four causes: the scenario itself has changed, its search repairs bad links earlier, an endless loop is stopped
    /// sooner, or a check has become more patient.</remarks>
    public bool HasOtherTrials(TestResult stored, TestResult now) =>
        Release.IsBefore(file.Framework, suite.Suite.Find(stored.Name)?.DrawnSince)
        || (now.HasRepairedLinksEarly && Release.IsBefore(file.Framework, Release.SameLinkRepairsSince))
        || HasLongerLoop(stored, file.Framework)
        || MayBreakLoosenedRule(stored, file.Framework, suite.Suite.Rules);

    /// <summary>Whether a release may have failed a trial of this scenario at a check that is more patient in this one.</summary>
    /// <remarks>A result lists only the first failures, so each later one may have broken any rule.</remarks>
    internal static bool MayBreakLoosenedRule(TestResult stored, string release, IEnumerable<Rule> rules) => rules
        .Where(rule => Release.IsBefore(release, rule.LoosenedIn))
        .Any(rule => stored.Failed > stored.Failures.Count || stored.Failures.Any(failure => failure.Rule == rule.Id));

    /// <summary>Whether a release has stopped an endless loop of this scenario later than this one does.</summary>
    internal static bool HasLongerLoop(TestResult stored, string release) =>
        Release.IsBefore(release, Release.SameLoopLimitsSince)
        && stored.Failures.Any(failure => failure.Kind == FailureReport.Word(FailureKind.BusyLoop));

    /// <summary>Returns today's result of a scenario with the file's texts, and without the members that the file's release
    /// lacked.</summary>
    internal static TestResult WithWordsOf(TestResult stored, TestResult now)
    {
        var failures = now.Failures.Select(failure => WithWordsOfSameRun(stored, failure));
        // Up to release 1.2.0, a failure had its reason only as a sentence.
        bool hasOnlySentences = stored.Failures is [{ Text: null }, ..];
        return now with
        {
            Failures = hasOnlySentences ? [.. failures.Select(AsSentence)] : [.. failures],
            // Only 1.4.0 has this count, of the passed trials that did not reach the end of their scenario.
            EndedEarly = stored.EndedEarly,
            // The framework words some advice, so its text can change although the suite has not.
            Advice = stored.Advice is not null && now.Advice is not null ? stored.Advice : now.Advice,
            AdvisedRule = now.AdvisedRule is { } found ? found with { Text = stored.AdvisedRule?.Text ?? found.Text } : null,
        };
    }

    private TestResult HideInScenario(TestResult stored, TestResult now)
    {
        var scored = IsOfFormerSuite ? WithSuiteOf(stored, now) : now;
        bool isVerdictEnough = HasOtherTrials(stored, now) && now.Verdict == stored.Verdict;
        return isVerdictEnough ? stored with { Score = scored.Score } : WithWordsOf(stored, scored);
    }

    // Takes from the file what a changed lab may state differently. The score still follows from today's verdict.
    private static TestResult WithSuiteOf(TestResult stored, TestResult now) => now with
    {
        Name = stored.Name,
        Part = stored.Part,
        Advice = stored.Advice,
        AdvisedRule = stored.AdvisedRule,
        Points = stored.Points,
        Score = now.Verdict == TestVerdict.Passed ? stored.Points : 0,
    };

    // A later release may describe the same run in other words, and with a more exact line.
    private static TrialFailure WithWordsOfSameRun(TestResult stored, TrialFailure now)
    {
        var old = stored.Failures.FirstOrDefault(failure => failure.Trial == now.Trial && failure.TraceHash == now.TraceHash);
        return old is null ? now : now with { Reason = old.Reason, Text = old.Text, Cause = old.Cause, Place = old.Place };
    }

    private static TrialFailure AsSentence(TrialFailure failure) =>
        failure with { Text = null, See = null, Rule = null, Cause = null, Place = null };
}
