namespace Labs.Reporting;

/// <summary>One <i>bug</i> in a report: a group of scenarios that failed for the same cause.</summary>
/// <remarks>A single mistake usually fails many scenarios. To avoid repeating itself, a report describes one failed trial of one scenario,
/// and only names the other scenarios.</remarks>
/// <param name="Test">The scenario that represents the bug.</param>
/// <param name="Failure">The failed trial of that scenario to describe.</param>
/// <param name="Others">The remaining scenarios of the group.</param>
internal sealed record FailureGroup(TestResult Test, TrialFailure Failure, IReadOnlyList<TestResult> Others)
{
    /// <summary>The maximum number of bugs that are explained in detail.</summary>
    /// <remarks>Each of these bugs can get an annotation (a message beside the code), and GitHub shows only a limited number of annotations
    /// for each step of a workflow. This leaves half of the annotations for a second lab that is graded in the same step.</remarks>
    public const int ExplainedMax = Annotations.AnnotationsMax / 2;

    /// <summary>Whether the scenario passed in spite of the failure, because it tolerates a few failed trials.</summary>
    public bool IsTolerated => Test.Verdict == TestVerdict.Passed;

    /// <summary>Makes a group of one or more failures that have the same cause.</summary>
    /// <remarks>The first failure with evidence (a stored timeline of the trial) represents the group, or the first failure if none has
    /// evidence. Only a few failures have evidence, because making it takes a replay. In a result file of release 1.7.0, the evidence may
    /// belong to a scenario other than the group's first.</remarks>
    public static FailureGroup Of(IEnumerable<(TestResult Test, TrialFailure Failure)> sameCause)
    {
        var ordered = sameCause.OrderBy(pair => pair.Failure.Evidence is null).ToList();
        return new FailureGroup(ordered[0].Test, ordered[0].Failure, [.. ordered.Skip(1).Select(pair => pair.Test)]);
    }

    /// <summary>Selects the first bugs, which get a timeline, a picture of the run and an annotation. Failures that only mean that the
    /// student hasn't written some code yet are skipped.</summary>
    public static IEnumerable<FailureGroup> ToExplain(IEnumerable<FailureGroup> bugs) =>
        bugs.Where(bug => !bug.Failure.IsUnwritten).Take(ExplainedMax);
}
