using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Derives comparable keys from the failures that a result stores, so that they can be grouped by bug or by broken rule.</summary>
/// <remarks>A result stores a <see cref="TrialFailure"/> as plain text. This class converts it back into structured types, from which
/// <see cref="BugKey"/> and <see cref="FailureSignature"/> make the keys by their own rules.</remarks>
internal static class FailureCause
{
    // The kinds of failure that are a verdict on a whole run. All others, such as an exception, come from a place in the student's code.
    private static readonly string[] JudgementKinds = ["safety", "liveness", "budget", "inconclusive"];

    /// <summary>Returns a key that is equal for failures that probably come from the same bug.</summary>
    public static object KeyOf(TrialFailure failure) => BugKey.Of(failure.Kind, ViolationOf(failure), PlacesOf(failure));

    /// <summary>Returns the student's source line that failed, followed by its callers; empty if no line is known.</summary>
    public static IReadOnlyList<CodePlace> PlacesOf(TrialFailure failure)
    {
        List<CodePlace> places = [];
        for (var place = failure.Place; place is not null; place = place.Caller)
            places.Add(new CodePlace(place.File, place.Line, place.Method));
        return places;
    }

    /// <summary>Returns a coarser key than <see cref="KeyOf"/>, made of the kind of failure and the broken rule. It ignores source lines,
    /// so it can compare the failures of different submissions.</summary>
    public static FailureSignature MarkOf(TrialFailure failure) => FailureSignature.Of(failure.Kind, ViolationOf(failure));

    /// <summary>Rebuilds the structured reason of a failure: its text, its link to the lab's README (<c>See</c>), and the broken
    /// rule.</summary>
    /// <remarks>A result of release 1.2.0 or earlier has no <c>Text</c>, but only the finished sentence, which is then parsed.</remarks>
    public static Violation ViolationOf(TrialFailure failure) => failure.Text is null
        ? Violation.Read(failure.Reason)
        : new Violation(failure.Text, failure.See, failure.Rule)
        {
            // The cause is an earlier wrong state in a server, which probably led to the failure.
            Cause = failure.Cause is { } cause ? new Violation(cause.Text, cause.See, cause.Rule) : null,
            // A result file doesn't store the topic, so only a fresh result has one.
            Topic = Enum.TryParse(failure.Topic, out ViolationTopic topic) ? topic : ViolationTopic.Other,
            MissingLab = failure.MissingLab,
        };

    /// <summary>Whether the failure is the suite's verdict on a run, as opposed to something like an exception or a hang in the student's
    /// code.</summary>
    public static bool IsJudgement(TrialFailure failure) => JudgementKinds.Contains(failure.Kind);
}
