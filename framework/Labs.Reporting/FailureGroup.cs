namespace Labs.Reporting;

/// <summary>The scenarios that one bug fails. A report shows the first, and only names the others.</summary>
/// <param name="Test">The scenario to show.</param>
/// <param name="Failure">The trial to show.</param>
internal sealed record FailureGroup(TestResult Test, TrialFailure Failure, IReadOnlyList<TestResult> Others)
{
    /// <summary>The number of bugs that are explained. That leaves half of a step's annotations for a second lab.</summary>
    public const int ExplainedMax = Annotations.AnnotationsMax / 2;

    /// <summary>Whether the scenario has passed in spite of the failure.</summary>
    public bool IsTolerated => Test.Verdict == TestVerdict.Passed;

    /// <summary>Groups the failures of one bug. It shows the first that has a timeline, or else the first.</summary>
    /// <remarks>Release 1.7.0 may have stored the timeline with another scenario than the first.</remarks>
    public static FailureGroup Of(IEnumerable<(TestResult Test, TrialFailure Failure)> alike)
    {
        var ordered = alike.OrderBy(one => one.Failure.Evidence is null).ToList();
        return new FailureGroup(ordered[0].Test, ordered[0].Failure, [.. ordered.Skip(1).Select(one => one.Test)]);
    }

    /// <summary>Selects the bugs that get a timeline, a picture and an annotation: the first five that are in written code.</summary>
    public static IEnumerable<FailureGroup> ToExplain(IEnumerable<FailureGroup> bugs) =>
        bugs.Where(bug => !bug.Failure.IsUnwritten).Take(ExplainedMax);
}
