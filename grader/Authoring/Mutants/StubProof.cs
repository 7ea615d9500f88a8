using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Whether a run shows that a stub works apart from its subject. A broken solution would lose its points, too.</summary>
internal sealed record StubProof
{
    private const string Unjudged = "it fails before any rule can judge it";
    private const string NameTheRule = "name the rule that it breaks after 'breaks:'";

    private static readonly StubProof Shown = new();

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
        var byRules = ByRules(stub, lost);
        if (byRules.Defect is not null)
            return byRules;

        if (stub.Others.Count > 0)
            return ByOthers(stub, [.. tests.Where(test => stub.Others.Contains(test.Name))], lost);

        if (stub.MustPass.Count == 0)
            return byRules;

        // Its failures there count as those of right code.
        bool hasEarlier = tests.Any(test => stub.MustPass.Contains(test.Name));
        return hasEarlier ? Shown : new() { Gap = "no scenario of an earlier part was chosen" };
    }

    private static StubProof ByOthers(StubDemands stub, List<TestResult> others, List<TestResult> lost)
    {
        if (others.Exists(test => test.Passed > 0))
            return Shown;

        if (others.Count < stub.Others.Count)
            return new() { Gap = "no scenario that it passes was chosen" };

        // Every scenario of the part may need the subject, so a stub that fails them all by rules may still work.
        return FailsWithoutRule([.. lost, .. others])
            ? new() { Defect = Unjudged, Tests = others }
            : new() { Gap = $"it passes no other scenario of its part; {NameTheRule}" };
    }

    private static StubProof ByRules(StubDemands stub, List<TestResult> lost)
    {
        var failures = lost.SelectMany(test => test.Failures).ToList();
        if (failures.Exists(failure => stub.Breaks.Contains(failure.Rule)))
            return Shown;

        if (FailsWithoutRule(lost) && !stub.HasScenarioToPass)
            return new() { Defect = Unjudged, Tests = lost };

        if (stub.Breaks.Count == 0)
            return new() { Gap = $"it need not pass any scenario; {NameTheRule}" };

        return lost.Count < stub.MustLose.Count
            ? new() { Gap = "no scenario in which it breaks its rule was chosen" }
            : new() { Defect = $"it never fails by the rule {string.Join(" or ", stub.Breaks)}", Tests = lost };
    }

    private static bool FailsWithoutRule(List<TestResult> tests)
    {
        var failures = tests.SelectMany(test => test.Failures).ToList();
        return failures.Count > 0 && !failures.Exists(failure => KindsOfRules.Contains(failure.Kind));
    }
}
