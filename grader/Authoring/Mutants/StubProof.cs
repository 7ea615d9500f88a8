using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Whether a run shows that a stub works apart from what it omits. A broken solution would lose its points, too.</summary>
/// <remarks>The evidence is the first of these that the stub's demands have: another scenario of its part, which it passes; the earlier
/// parts; or a failure by a rule that its header names after <c>breaks:</c>.</remarks>
internal abstract record StubProof
{
    private const string FailsBeforeAnyRule = "it fails before any rule can judge it";
    private const string NameTheRule = "name the rule that it breaks after 'breaks:'";

    private static readonly string[] KindsOfRules =
        [.. new[] { FailureKind.Safety, FailureKind.Liveness, FailureKind.Budget }.Select(FailureReport.Word)];

    /// <summary>Judges the results of the scenarios that were chosen for the run.</summary>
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
        if (others.Exists(test => test.Passed > 0)) return new Proved();
        if (others.Count < stub.OthersOfPart.Count) return new Gap("no scenario that it passes was chosen");
        if (FailsWithoutRule([.. lost, .. others])) return new Defect(FailsBeforeAnyRule, others);
        // Every scenario of the part may need the omitted feature, so a stub that fails them all may still work.
        return new Gap($"it passes no other scenario of its part; {NameTheRule}");
    }

    private static StubProof ByEarlierParts(StubDemands stub, IReadOnlyList<TestResult> tests, List<TestResult> lost)
    {
        if (NeverBreaksNamedRule(stub, lost)) return RuleNotBroken(stub, lost);
        // It is enough that an earlier part ran, because VariantVerdict reports a failure there.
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

    // This is certain only if the stub has lost all scenarios that it must lose. Otherwise, one that didn't run might show the rule.
    private static bool NeverBreaksNamedRule(StubDemands stub, List<TestResult> lost) =>
        stub.Breaks.Count > 0 && lost.Count >= stub.MustLose.Count && !BreaksNamedRule(stub, lost);

    private static Defect RuleNotBroken(StubDemands stub, List<TestResult> lost) =>
        new($"it never fails by the rule {string.Join(" or ", stub.Breaks)}", lost);

    // Whether it fails, but only in ways that no rule judges, such as by an exception.
    private static bool FailsWithoutRule(List<TestResult> tests)
    {
        var failures = tests.SelectMany(test => test.Failures).ToList();
        return failures.Count > 0 && !failures.Exists(failure => KindsOfRules.Contains(failure.Kind));
    }

    public sealed record Proved : StubProof;

    /// <summary>The run can't show whether the stub works. This is a warning.</summary>
    public sealed record Gap(string Reason) : StubProof;

    /// <summary>The stub is broken, as these scenarios show. This is an error.</summary>
    public sealed record Defect(string Reason, IReadOnlyList<TestResult> Tests) : StubProof;
}
