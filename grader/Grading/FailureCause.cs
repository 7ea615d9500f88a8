using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Groups a submission's failures by cause, so that a failure of several scenarios is explained only once.</summary>
internal static class FailureCause
{
    // These failures judge a whole run, so their reasons differ between scenarios. All others come from a place in the student's code.
    private static readonly string[] Judgements = ["safety", "liveness", "budget", "inconclusive"];

    /// <summary>Returns the cause of a failure, which is equal for failures to report together.</summary>
    public static object Of(TrialFailure failure) =>
        IsJudgement(failure) ? (failure.Kind, failure.Reason) : (MarkOf(failure), failure.Place?.File, failure.Place?.Line);

    /// <summary>Returns what is equal for failures that probably have the same bug.</summary>
    public static FailureMark MarkOf(TrialFailure failure) => FailureMark.Of(failure.Kind, ViolationOf(failure));

    /// <summary>Returns the parts of a failure's reason. A result of an earlier release has only the sentence.</summary>
    public static Violation ViolationOf(TrialFailure failure) => failure.Text is null
        ? Violation.Read(failure.Reason)
        : new Violation(failure.Text, failure.See, failure.Rule)
        {
            Cause = failure.Cause is { } cause ? new Violation(cause.Text, cause.See, cause.Rule) : null,
            Topic = Enum.TryParse(failure.Topic, out ViolationTopic topic) ? topic : ViolationTopic.Other,
        };

    /// <summary>Whether a check of the suite found the failure, not the student's code itself.</summary>
    public static bool IsJudgement(TrialFailure failure) => Judgements.Contains(failure.Kind);
}
