using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The outcome of checking that a <i>stub</i> loses its points for the intended reason, and not because it is simply
/// broken.</summary>
/// <remarks>
/// <para>A stub is a solution that deliberately omits one part of a lab, or one feature of that part. Lab authors run stubs to show that
/// their suite withholds the points for missing work. But a stub that crashes at startup loses those points too, and says nothing about the
/// suite. So the run must also contain evidence that the rest of the stub works.</para>
/// <para><see cref="StubDemands"/> lists the scenarios that the stub must lose (<c>MustLose</c>), and the evidence to look for. The first
/// of these lists that is not empty decides:</para>
/// <list type="number">
/// <item><c>OthersOfPart</c>: the stub must pass a trial of one of these other scenarios of its own part.</item>
/// <item><c>MustPass</c>: the stub must pass the first trials of these scenarios of the earlier parts. <c>Breaks</c>, if given, applies as
/// well.</item>
/// <item><c>Breaks</c>: the stub must violate one of these rules, which are requirements in the lab's README.</item>
/// </list>
/// <para>The author may run only some scenarios. Evidence that is missing for that reason must give a <see cref="Gap"/>, not a
/// <see cref="Defect"/>.</para>
/// </remarks>
internal abstract record StubProof
{
    private const string FailsBeforeAnyRule = "it fails before any rule can judge it";
    private const string NameTheRule = "name the rule that it breaks after 'breaks:'";

    // The kinds of failure that a lab's rules report, as opposed to an exception or a hang. Results store the kind as a word.
    private static readonly string[] RuleFailureKinds =
        [.. new[] { FailureKind.Safety, FailureKind.Liveness, FailureKind.Budget }.Select(FailureReport.KindName)];

    /// <summary>Looks for the evidence in the results of a run.</summary>
    /// <param name="tests">One result for each scenario that the author chose to run.</param>
    public static StubProof Of(StubDemands stub, IReadOnlyList<TestResult> tests)
    {
        var lost = tests.Where(test => stub.MustLose.Contains(test.Name) && test.Verdict != TestVerdict.Passed).ToList();
        if (stub.OthersOfPart.Count > 0) return ByOthersOfPart(stub, tests, lost);
        if (stub.MustPass.Count > 0) return ByEarlierParts(stub, tests, lost);
        return ByNamedRule(stub, lost);
    }

    private static StubProof ByOthersOfPart(StubDemands stub, IReadOnlyList<TestResult> tests, List<TestResult> lost)
    {
        var others = tests.Where(test => stub.OthersOfPart.Contains(test.Name)).ToList();
        // Passed is a number of trials, and a single passed trial is enough.
        if (others.Exists(test => test.Passed > 0)) return new Proved();
        if (others.Count < stub.OthersOfPart.Count) return new Gap("no scenario that it passes was chosen");
        if (FailsWithoutRule([.. lost, .. others])) return new Defect(FailsBeforeAnyRule, others);
        // Every scenario of the part may need the omitted feature, so a stub that fails them all may still work.
        return new Gap($"it passes no other scenario of its part; {NameTheRule}");
    }

    private static StubProof ByEarlierParts(StubDemands stub, IReadOnlyList<TestResult> tests, List<TestResult> lost)
    {
        if (NeverBreaksNamedRule(stub, lost)) return RuleNotBroken(stub, lost);
        // It is enough that a scenario of an earlier part ran. If the stub failed it, VariantVerdict reports that separately.
        if (tests.Any(test => stub.MustPass.Contains(test.Name))) return new Proved();
        return new Gap("no scenario of an earlier part was chosen");
    }

    private static StubProof ByNamedRule(StubDemands stub, List<TestResult> lost)
    {
        if (BreaksNamedRule(stub, lost)) return new Proved();
        if (FailsWithoutRule(lost)) return new Defect(FailsBeforeAnyRule, lost);
        if (NeverBreaksNamedRule(stub, lost)) return RuleNotBroken(stub, lost);
        if (stub.Breaks.Count == 0) return new Gap($"it need not pass any scenario; {NameTheRule}");
        return new Gap("no scenario in which it breaks its rule was chosen");
    }

    private static bool BreaksNamedRule(StubDemands stub, List<TestResult> lost) =>
        lost.SelectMany(test => test.Failures).Any(failure => stub.Breaks.Contains(failure.Rule));

    // Whether it is certain that the stub breaks none of its named rules. That takes a lost result for every scenario in MustLose, because
    // a scenario that didn't run might still show the violation. So this is not just the negation of BreaksNamedRule.
    private static bool NeverBreaksNamedRule(StubDemands stub, List<TestResult> lost) =>
        stub.Breaks.Count > 0 && lost.Count >= stub.MustLose.Count && !BreaksNamedRule(stub, lost);

    private static Defect RuleNotBroken(StubDemands stub, List<TestResult> lost) =>
        new($"it never fails by the rule {string.Join(" or ", stub.Breaks)}", lost);

    // Whether the stub fails, but never by violating a rule: for example, it only throws exceptions.
    private static bool FailsWithoutRule(List<TestResult> tests)
    {
        var failures = tests.SelectMany(test => test.Failures).ToList();
        return failures.Count > 0 && !failures.Exists(failure => RuleFailureKinds.Contains(failure.Kind));
    }

    /// <summary>The run shows that the stub works, apart from what it omits.</summary>
    public sealed record Proved : StubProof;

    /// <summary>The run doesn't show whether the stub works. This is reported as a warning.</summary>
    public sealed record Gap(string Reason) : StubProof;

    /// <summary>The stub is broken, as the results in <paramref name="Tests"/> show. This is reported as an error.</summary>
    public sealed record Defect(string Reason, IReadOnlyList<TestResult> Tests) : StubProof;
}
