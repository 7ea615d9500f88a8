using Labs.Reporting;

namespace Labs.Grader.Authoring;

/// <summary>Whether a suite has correctly judged a variant, a vacuous solution or a stub.</summary>
/// <remarks>A variant must pass every scenario, a vacuous solution must lose every one, and a stub must meet its
/// <see cref="StubDemands"/>.</remarks>
/// <param name="Unearned">The scenarios that it must lose, but that gave it points.</param>
/// <param name="Unfair">The scenarios that it must pass, but in which a trial didn't pass. It may lack optional parts.</param>
/// <param name="Proof">Whether a stub works apart from the feature that it omits; null for other solutions.</param>
internal sealed record VariantVerdict(IReadOnlyList<TestResult> Unearned, IReadOnlyList<TestResult> Unfair, StubProof? Proof = null)
{
    public IReadOnlyList<TestResult> Misjudged => [.. Unearned, .. Unfair];

    public bool IsRight => Misjudged.Count == 0 && Proof is not StubProof.Defect;

    public static VariantVerdict Of(MutantResult result)
    {
        var won = result.Tests.Where(test => test.Verdict == TestVerdict.Passed);
        var flawed = result.Tests.Where(test => test.Passed < test.Trials && !test.IsLeftOut);
        if (result.Mutant.IsVacuous) return new(Unearned: [.. won], Unfair: []);
        if (result.Demands is not { } stub) return new(Unearned: [], Unfair: [.. flawed]);
        return new(
            Unearned: [.. won.Where(test => stub.MustLose.Contains(test.Name))],
            Unfair: [.. flawed.Where(test => stub.MustPass.Contains(test.Name))],
            StubProof.Of(stub, result.Tests));
    }
}
