using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Whether a run shows that a stub works apart from its subject. A broken solution would lose its points, too.</summary>
internal sealed record StubProof
{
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
            return ByOthers(stub, [.. tests.Where(test => stub.Others.Contains(test.Name))]);

        if (stub.MustPass.Count == 0)
            return byRules;

        // Its failures there count as those of right code.
        bool hasEarlier = tests.Any(test => stub.MustPass.Contains(test.Name));
        return hasEarlier ? Shown : new() { Gap = "no scenario of an earlier part was chosen" };
    }

    private static StubProof ByOthers(StubDemands stub, List<TestResult> others)
    {
        if (others.Exists(test => test.Passed > 0))
            return Shown;

        return others.Count < stub.Others.Count
            ? new() { Gap = "no scenario that it passes was chosen" }
            : new() { Defect = "it passes no other scenario of its part, and names no rule after 'breaks:'", Tests = others };
    }

    private static StubProof ByRules(StubDemands stub, List<TestResult> lost)
    {
        var failures = lost.SelectMany(test => test.Failures).ToList();
        if (failures.Exists(failure => stub.Breaks.Contains(failure.Rule)))
            return Shown;

        bool breaksNoRule = failures.Count > 0 && !failures.Exists(failure => KindsOfRules.Contains(failure.Kind));
        if (breaksNoRule && !stub.HasScenarioToPass)
            return new() { Defect = "it fails before any rule can judge it", Tests = lost };

        if (stub.Breaks.Count == 0)
            return new() { Gap = "it need not pass any scenario; name the rule that it breaks after 'breaks:'" };

        return lost.Count < stub.MustLose.Count
            ? new() { Gap = "no scenario in which it breaks its rule was chosen" }
            : new() { Defect = $"it never fails by the rule {string.Join(" or ", stub.Breaks)}", Tests = lost };
    }
}
