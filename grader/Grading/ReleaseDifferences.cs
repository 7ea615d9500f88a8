using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Lets <c>grade --verify</c> accept a correct result file of an earlier release, even if today's rerun differs.</summary>
/// <remarks>Releases reword messages, add members to the file and edit labs, and none of that makes the file wrong. To excuse such a
/// difference, <see cref="Excuse"/> copies the file's value into today's result before the two are compared. It copies:
/// <list type="bullet">
/// <item>always: the release, the suite's hash, the notes, and the wording of failures and of advice (warnings that cost no points);</item>
/// <item>the submission's hash, if it is the one that an earlier release calculated for the same sources;</item>
/// <item>if the lab's tests have changed, each scenario's name, part of the lab, advice and maximum points, and the rule that a
/// failure cites;</item>
/// <item>if a scenario's seeds may give other runs today, but its verdict is the same, all of its result except the score.</item>
/// </list>
/// A change must preserve this: a score is never copied, but follows from today's verdict. Otherwise a forged score would pass.</remarks>
internal sealed class ReleaseDifferences(LabResult file, BuiltSuite suite)
{
    /// <summary>Whether an earlier release wrote the file. The caller has already refused any file of a later release.</summary>
    public bool IsOfEarlierRelease => file.Framework != Release.Current;

    /// <summary>Whether the lab has changed since the file's release. Then only the file knows its points and numbers of trials.</summary>
    public bool HasLabChanged => IsOfEarlierRelease && !HasSameSuite;

    /// <summary>Tells which scenarios' seeds may give other runs today, because the scenario, a rule or a limit has changed.</summary>
    public ChangedTrials Trials { get; } = new(file.Framework, suite.Suite);

    // The suite is the lab's tests. Early releases hashed its sources differently. FormerHashes has the values they may have stored.
    private bool HasSameSuite => file.SuiteHash == suite.SourceHash || suite.FormerHashes.Contains(file.SuiteHash);

    /// <summary>Returns today's result with the file's value wherever the releases may differ.</summary>
    /// <param name="now">Today's result, which must have the file's scenarios, in the file's order.</param>
    public LabResult Excuse(LoadedSubmission submission, LabResult now)
    {
        if (!IsOfEarlierRelease) return now;
        return now with
        {
            Framework = file.Framework,
            SuiteHash = file.SuiteHash,
            SubmissionHash = submission.FormerHashes.Contains(file.SubmissionHash) ? file.SubmissionHash : now.SubmissionHash,
            Notes = file.Notes,
            Tests = [.. file.Tests.Zip(now.Tests, ExcuseInScenario)],
        };
    }

    // Here and below, "stored" is a scenario's result in the file, and "now" its result in today's rerun.
    private TestResult ExcuseInScenario(TestResult stored, TestResult now)
    {
        var scored = HasLabChanged ? WithDefinitionOf(stored, now) : now;
        bool isVerdictEnough = Trials.MayDiffer(stored, now) && now.Verdict == stored.Verdict;
        return isVerdictEnough ? stored with { Score = scored.Score } : WithWordsOf(stored, scored);
    }

    // Takes from the file what an edit of the lab may have changed, and scores today's verdict with the file's maximum points.
    private static TestResult WithDefinitionOf(TestResult stored, TestResult now) => now with
    {
        Name = stored.Name,
        Part = stored.Part,
        Advice = stored.Advice,
        AdvisedRule = stored.AdvisedRule,
        Points = stored.Points,
        Score = now.Verdict == TestVerdict.Passed ? stored.Points : 0,
        Failures = [.. now.Failures.Select(failure => WithRuleOfSameRun(stored, failure))],
    };

    // A lab may move a check to another rule. The failure's kind decides what it costs, and is still compared.
    private static TrialFailure WithRuleOfSameRun(TestResult stored, TrialFailure now) =>
        FindSameRun(stored, now) is { } old ? now with { Rule = old.Rule, See = old.See } : now;

    /// <summary>Returns today's result of a scenario with the file's wording, and without members that its release lacked.</summary>
    internal static TestResult WithWordsOf(TestResult stored, TestResult now)
    {
        var failures = now.Failures.Select(failure => WithWordsOfSameRun(stored, failure));
        // Reason is a failure's whole message. Later releases also store its pieces, such as Text and Cause, but those up to 1.2.0 didn't.
        bool hasOnlyReasons = stored.Failures is [{ Text: null }, ..];
        return now with
        {
            Failures = hasOnlyReasons ? [.. failures.Select(WithOnlyReason)] : [.. failures],
            // Only release 1.4.0 wrote this count, of the passed trials that did not reach the end of their scenario.
            EndedEarly = stored.EndedEarly,
            // Advice describes a wrong state inside a server, and AdvisedRule a broken rule that costs no points. The framework words some
            // of them, so their text can change even if the suite hasn't. Their presence must still match.
            Advice = stored.Advice is not null && now.Advice is not null ? stored.Advice : now.Advice,
            AdvisedRule = WithTextOf(stored.AdvisedRule, now.AdvisedRule),
        };
    }

    // A later release may describe the same run in other words, or with a more exact source line.
    private static TrialFailure WithWordsOfSameRun(TestResult stored, TrialFailure now) =>
        FindSameRun(stored, now) is { } old ? now with { Reason = old.Reason, Text = old.Text, Cause = old.Cause, Place = old.Place } : now;

    // An equal hash of the events shows that it is the same run. Any other failure must stay as it is, so that the comparison reports it.
    private static TrialFailure? FindSameRun(TestResult stored, TrialFailure now) =>
        stored.Failures.FirstOrDefault(failure => failure.Trial == now.Trial && failure.TraceHash == now.TraceHash);

    private static CheckFinding? WithTextOf(CheckFinding? stored, CheckFinding? now) =>
        stored is null || now is null ? now : now with { Text = stored.Text };

    private static TrialFailure WithOnlyReason(TrialFailure failure) =>
        failure with { Text = null, See = null, Rule = null, Cause = null, Place = null };
}
