using Labs.Reporting;

namespace Labs.Grader.Authoring;

/// <summary>Says whether a lab's suite gave the expected results for a variant, a vacuous solution or a stub.</summary>
/// <remarks>
/// <para>Lab authors test a suite with solutions whose proper grade is known. A <i>variant</i> is another correct design, and must pass
/// every scenario. A <i>vacuous</i> solution does next to nothing, and must lose every scenario. A <i>stub</i> omits one part of the lab or
/// one feature, and its <see cref="StubDemands"/> say which scenarios it must lose and which it must pass.</para>
/// <para>"Must pass" is stricter here than in a grade, which tolerates a few timeouts: no trial may fail.</para>
/// <para>However, even a correct design can reach a limit on work in a rare stress test of a <i>search</i>, a scenario with random steps.
/// Such a trial is <i>unchecked</i> (inconclusive): it neither passes nor fails. A variant may have a few unchecked trials.</para>
/// </remarks>
/// <param name="Unearned">The scenarios that the solution must lose, but passed.</param>
/// <param name="Unfair">The scenarios that the solution must pass, but doesn't. Optional scenarios that the solution doesn't implement are
/// exempt.</param>
/// <param name="Proof">Whether a stub works apart from the feature that it omits; null for other solutions.</param>
internal sealed record VariantVerdict(IReadOnlyList<TestResult> Unearned, IReadOnlyList<TestResult> Unfair, StubProof? Proof = null)
{
    // A variant may have one unchecked trial in this many, rounded up. A grade tolerates five times that rate (Tolerance.UncheckedMax).
    // Keep a margin, so that a grade with fresh seeds doesn't reject an accepted design by chance.
    private const int TrialsPerUnchecked = 100;

    /// <summary>The scenarios that a variant passes although a limit has left a few of their trials unchecked.</summary>
    public IReadOnlyList<TestResult> PartlyChecked { get; private init; } = [];

    public IReadOnlyList<TestResult> Misjudged => [.. Unearned, .. Unfair];

    /// <summary>Whether the results are as expected.</summary>
    /// <remarks>A stub is accepted even without evidence that it works, unless the run shows that it is broken.</remarks>
    public bool IsRight => Misjudged.Count == 0 && Proof is not StubProof.Defect;

    public static VariantVerdict Of(MutantResult result)
    {
        // Each "test" is the result of one scenario. Its Passed, Failed and Inconclusive are numbers of trials.
        var passed = result.Tests.Where(test => test.Verdict == TestVerdict.Passed);
        var notAlwaysPassed = result.Tests.Where(test => test.Passed < test.Trials && !test.IsUnwrittenOptional);
        if (result.Mutant.IsVacuous) return new(Unearned: [.. passed], Unfair: []);
        // Only a stub has demands, so a solution without them is a variant.
        if (result.Demands is not { } stub)
        {
            var byTolerance = notAlwaysPassed.ToLookup(HasOnlyRareUncheckedTrials);
            return new(Unearned: [], Unfair: [.. byTolerance[false]]) { PartlyChecked = [.. byTolerance[true]] };
        }

        return new(
            Unearned: [.. passed.Where(test => stub.MustLose.Contains(test.Name))],
            Unfair: [.. notAlwaysPassed.Where(test => stub.MustPass.Contains(test.Name))],
            StubProof.Of(stub, result.Tests));
    }

    // The verdict Passed already implies that any unchecked trials belong to a search, and were stopped by a limit.
    private static bool HasOnlyRareUncheckedTrials(TestResult test) =>
        test is { Verdict: TestVerdict.Passed, Failed: 0 } && test.Inconclusive <= Math.Ceiling((decimal)test.Trials / TrialsPerUnchecked);
}
