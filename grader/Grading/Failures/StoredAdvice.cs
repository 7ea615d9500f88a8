using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Passes the advice that a result stores to <see cref="AdviceLayout"/>.</summary>
/// <param name="seedOf">Returns the seed of a scenario's trial with a number.</param>
internal sealed class StoredAdvice(Suite suite, Func<Scenario, int, ulong> seedOf)
{
    /// <inheritdoc cref="AdviceLayout.PathFor"/>
    public Func<string, string> PathFor { get; init; } = static path => path;

    public IEnumerable<AdviceBlock> In(IReadOnlyList<TestResult> tests)
    {
        var failures = tests.SelectMany(test => test.Failures, (test, failure) => StoredFailures.ReportOn(suite, test, failure));
        return new AdviceLayout(suite.Rules) { PathFor = PathFor }.Blocks([.. tests.SelectMany(FoundIn)], [.. failures]);
    }

    private IEnumerable<Advice> FoundIn(TestResult test)
    {
        if (suite.Find(test.Name) is not { } scenario) yield break;
        if (StateOf(test) is { } state) yield return new Advice(scenario, seedOf(scenario, ProbeRule.Trial), state, IsOfProbe: true);
        if (test.AdvisedRule is not { } broken) yield break;
        var finding = new Violation(broken.Text, broken.See, broken.Rule);
        yield return new Advice(scenario, seedOf(scenario, broken.Trial ?? 0), finding, IsOfProbe: false);
    }

    // A file has a wrong state only as a sentence.
    private static Violation? StateOf(TestResult test)
    {
        if (test.AdvisedState is { } state) return new Violation(state.Text, state.See);
        return test.Advice is null ? null : Violation.Read(test.Advice);
    }
}
