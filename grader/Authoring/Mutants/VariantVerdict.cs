using Labs.Reporting;

namespace Labs.Grader.Authoring;

/// <summary>Says whether a lab's suite gave the expected results for a variant, a vacuous solution or a stub.</summary>
/// <remarks>
/// <para>Lab authors test a suite with solutions whose proper grade is known. A <i>variant</i> is another correct design, and must pass
/// every scenario. A <i>vacuous</i> solution does next to nothing, and must lose every scenario. A <i>stub</i> omits one part of the lab or
/// one feature, and its <see cref="StubDemands"/> say which scenarios it must lose and which it must pass.</para>
/// <para>"Must pass" is stricter here than in a grade, which tolerates a few timeouts: no trial may fail. But a correct design can reach a
/// limit on work in a rare large trial of a search, which is then not checked. A variant may have a fifth as many such trials as a grade
/// tolerates. So a design that is accepted here has a margin, and fresh seeds don't reject it by chance.</para>
/// </remarks>
/// <param name="Unearned">The scenarios that the solution must lose, but passed.</param>
/// <param name="Unfair">The scenarios that the solution must pass, but doesn't. An optional scenario whose code the solution doesn't
/// implement (<see cref="TestResult.IsUnwrittenOptional"/>) is exempt.</param>
/// <param name="Proof">Whether a stub works apart from the feature that it omits; null for other solutions.</param>
internal sealed record VariantVerdict(IReadOnlyList<TestResult> Unearned, IReadOnlyList<TestResult> Unfair, StubProof? Proof = null)
{
    private const int TrialsPerUnchecked = 100;

    /// <summary>The scenarios that a variant passes although a limit has left a few of their trials unchecked.</summary>
    public IReadOnlyList<TestResult> PartlyChecked { get; private init; } = [];

    public IReadOnlyList<TestResult> Misjudged => [.. Unearned, .. Unfair];

    /// <summary>Whether the results are as expected. A stub that the run shows neither to work nor to be broken is accepted.</summary>
    public bool IsRight => Misjudged.Count == 0 && Proof is not StubProof.Defect;

    public static VariantVerdict Of(MutantResult result)
    {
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

    // A grade passes a scenario with unchecked trials only if it is a search, and a limit has stopped each of those trials.
    private static bool HasOnlyRareUncheckedTrials(TestResult test) =>
        test is { Verdict: TestVerdict.Passed, Failed: 0 } && test.Inconclusive <= Math.Ceiling((decimal)test.Trials / TrialsPerUnchecked);
}
