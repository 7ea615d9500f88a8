using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Finds what a result's failures have in common, so that they can be grouped by their bug or their rule.</summary>
internal static class FailureCause
{
    // These failures judge a whole run. All others come from a place in the student's code.
    private static readonly string[] Judgements = ["safety", "liveness", "budget", "inconclusive"];

    /// <summary>Returns what is equal for the failures of one bug.</summary>
    public static object Of(TrialFailure failure) => BugKey.Of(failure.Kind, ViolationOf(failure), PlacesOf(failure));

    /// <summary>Returns the line that failed, and its callers.</summary>
    public static IReadOnlyList<CodePlace> PlacesOf(TrialFailure failure)
    {
        List<CodePlace> places = [];
        for (var place = failure.Place; place is not null; place = place.Caller)
            places.Add(new CodePlace(place.File, place.Line, place.Method));
        return places;
    }

    /// <summary>Returns the kind and the rule of a failure, by which the failures of different submissions are compared.</summary>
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
