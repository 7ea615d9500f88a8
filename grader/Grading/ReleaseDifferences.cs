using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Excuses the ways in which a result file of an earlier release may differ from today's result, and still be right.</summary>
/// <remarks>To excuse a difference, <see cref="Excuse"/> copies the file's value into today's result, before the two are compared:
/// <list type="bullet">
/// <item>always the release, the suite's hash, the notes, and the words for a failure or for advice;</item>
/// <item>the submission's hash, if it is the one that an earlier release calculated for the same sources;</item>
/// <item>if the lab has changed, each scenario's name, part, advice and maximum points;</item>
/// <item>if a scenario's trials have changed, but its verdict is the same, all of its result except the score.</item>
/// </list>
/// A change must preserve this: a score always follows from today's verdict.</remarks>
internal sealed class ReleaseDifferences(LabResult file, BuiltSuite suite)
{
    /// <summary>Whether the file is not of this release. A file of a later release is refused before it gets here.</summary>
    public bool IsOfEarlierRelease => file.Framework != Release.Current;

    /// <summary>Whether the lab has changed since the file's release. Then only the file knows its points and numbers of trials.</summary>
    public bool HasLabChanged => IsOfEarlierRelease && !HasSameSuite;

    /// <summary>Tells which scenarios may have had other trials in the file's release.</summary>
    public ChangedTrials Trials { get; } = new(file.Framework, suite.Suite);

    // Earlier releases may have stored other hashes for the same sources, which are the FormerHashes.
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

    private TestResult ExcuseInScenario(TestResult stored, TestResult now)
    {
        var scored = HasLabChanged ? WithDefinitionOf(stored, now) : now;
        bool isVerdictEnough = Trials.MayDiffer(stored, now) && now.Verdict == stored.Verdict;
        return isVerdictEnough ? stored with { Score = scored.Score } : WithWordsOf(stored, scored);
    }

    private static TestResult WithDefinitionOf(TestResult stored, TestResult now) => now with
    {
        Name = stored.Name,
        Part = stored.Part,
        Advice = stored.Advice,
        AdvisedRule = stored.AdvisedRule,
        Points = stored.Points,
        Score = now.Verdict == TestVerdict.Passed ? stored.Points : 0,
    };

    /// <summary>Returns today's result of a scenario in the file's words, without the members that its release lacked.</summary>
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
            AdvisedRule = WithTextOf(stored.AdvisedRule, now.AdvisedRule),
        };
    }

    // A later release may describe the same run in other words, and with a more exact line.
    private static TrialFailure WithWordsOfSameRun(TestResult stored, TrialFailure now)
    {
        var old = stored.Failures.FirstOrDefault(failure => failure.Trial == now.Trial && failure.TraceHash == now.TraceHash);
        return old is null ? now : now with { Reason = old.Reason, Text = old.Text, Cause = old.Cause, Place = old.Place };
    }

    private static CheckFinding? WithTextOf(CheckFinding? stored, CheckFinding? now) =>
        stored is null || now is null ? now : now with { Text = stored.Text };

    private static TrialFailure AsSentence(TrialFailure failure) =>
        failure with { Text = null, See = null, Rule = null, Cause = null, Place = null };
}
