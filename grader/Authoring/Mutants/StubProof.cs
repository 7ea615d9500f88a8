using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Whether a run shows that a stub works apart from what it omits. A broken solution would lose its points, too.</summary>
/// <remarks>
/// <para>There are three outcomes: a <see cref="Defect"/> is an error, a <see cref="Gap"/> is a warning, and with neither it is
/// proved.</para>
/// <para>The evidence is the first of these that its <see cref="StubDemands"/> have: another scenario of its part, which it passes; the
/// earlier parts; or a failure by a rule after <c>breaks:</c>. If the needed scenarios were not chosen for the run, that is a gap.
/// A stub that has <c>breaks:</c> must break such a rule even if the earlier parts are its evidence.</para>
/// </remarks>
internal sealed record StubProof
{
    private const string FailsBeforeAnyRule = "it fails before any rule can judge it";
    private const string NameTheRule = "name the rule that it breaks after 'breaks:'";

    private static readonly StubProof Proved = new();

    private static readonly string[] KindsOfRules =
        [.. new[] { FailureKind.Safety, FailureKind.Liveness, FailureKind.Budget }.Select(FailureReport.Word)];

    /// <summary>What shows that the stub is broken; null if nothing does.</summary>
    public string? Defect { get; private init; }

    /// <summary>The scenarios in which the defect shows.</summary>
    public IReadOnlyList<TestResult> Tests { get; private init; } = [];

    /// <summary>Why the run can't show that the stub works; null if it can.</summary>
    public string? Gap { get; private init; }

    /// <summary>Judges the results of the chosen scenarios.</summary>
    public static StubProof Of(StubDemands stub, IReadOnlyList<TestResult> tests)
    {
        var lost = tests.Where(test => stub.MustLose.Contains(test.Name) && test.Verdict != TestVerdict.Passed).ToList();
        // A defect in the lost scenarios counts in any case. Otherwise, scenarios that the stub passes are the better evidence.
        var byRules = ByBrokenRules(stub, lost);
        if (byRules.Defect is not null || !stub.HasScenarioToPass)
            return byRules;

        if (stub.OthersOfPart.Count > 0)
            return ByOthersOfPart(stub, [.. tests.Where(test => stub.OthersOfPart.Contains(test.Name))], lost);

        // It is enough that an earlier part ran, because MutantResult.Unfair reports a failure there.
        bool hasEarlier = tests.Any(test => stub.MustPass.Contains(test.Name));
        return hasEarlier ? Proved : new() { Gap = "no scenario of an earlier part was chosen" };
    }

    // One passed trial in another scenario of its part proves the stub.
    private static StubProof ByOthersOfPart(StubDemands stub, List<TestResult> others, List<TestResult> lost)
    {
        if (others.Exists(test => test.Passed > 0))
            return Proved;

        if (others.Count < stub.OthersOfPart.Count)
            return new() { Gap = "no scenario that it passes was chosen" };

        // Every scenario of the part may need the omitted feature, so a stub that fails them all by rules may still work.
        return FailsWithoutRule([.. lost, .. others])
            ? new() { Defect = FailsBeforeAnyRule, Tests = others }
            : new() { Gap = $"it passes no other scenario of its part; {NameTheRule}" };
    }

    // A failure by a rule after 'breaks:' proves the stub. Never breaking such a rule is a defect only if it was run on, and lost, all
    // scenarios that it must lose.
    private static StubProof ByBrokenRules(StubDemands stub, List<TestResult> lost)
    {
        var failures = lost.SelectMany(test => test.Failures).ToList();
        if (failures.Exists(failure => stub.Breaks.Contains(failure.Rule)))
            return Proved;

        if (FailsWithoutRule(lost) && !stub.HasScenarioToPass)
            return new() { Defect = FailsBeforeAnyRule, Tests = lost };

        if (stub.Breaks.Count == 0)
            return new() { Gap = $"it need not pass any scenario; {NameTheRule}" };

        return lost.Count < stub.MustLose.Count
            ? new() { Gap = "no scenario in which it breaks its rule was chosen" }
            : new() { Defect = $"it never fails by the rule {string.Join(" or ", stub.Breaks)}", Tests = lost };
    }

    // Whether it fails, but only in ways that no rule judges, such as by an exception.
    private static bool FailsWithoutRule(List<TestResult> tests)
    {
        var failures = tests.SelectMany(test => test.Failures).ToList();
        return failures.Count > 0 && !failures.Exists(failure => KindsOfRules.Contains(failure.Kind));
    }
}
