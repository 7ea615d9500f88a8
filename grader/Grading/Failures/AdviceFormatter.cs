using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Turns a result's <i>advice</i>, the findings that cost no points, into blocks of text for a report.</summary>
/// <remarks>A scenario can have two findings: a wrong state that the student's <i>probe</i> (an optional inspection method) showed in a
/// passing trial, and a broken rule that is only advisory. A result stores no seed for them, so this class recomputes the seed from the
/// trial's number, for the command that replays the finding.</remarks>
/// <param name="seedOf">Returns the seed of a scenario's trial, given the trial's number.</param>
internal sealed class AdviceFormatter(Suite suite, Func<Scenario, int, ulong> seedOf)
{
    /// <inheritdoc cref="AdviceLayout.PathFor"/>
    public Func<string, string> PathFor { get; init; } = static path => path;

    public IEnumerable<AdviceBlock> BlocksFor(IReadOnlyList<TestResult> tests)
    {
        // The layout needs the failures only to omit advice that would repeat them.
        var failures = tests.SelectMany(test => test.Failures, (test, failure) => FailureExplainer.ReportOn(suite, test, failure));
        return new AdviceLayout(suite.Rules) { PathFor = PathFor }.Blocks([.. tests.SelectMany(AdviceOf)], [.. failures]);
    }

    private IEnumerable<Advice> AdviceOf(TestResult test)
    {
        if (suite.Find(test.Name) is not { } scenario) yield break;
        // Only one trial of each scenario is probed even if it passes, so a wrong state comes from that trial.
        if (WrongStateOf(test) is { } state)
            yield return new Advice(scenario, seedOf(scenario, ProbeRule.AlwaysProbedTrial), state, IsOfProbe: true);
        if (test.AdvisedRule is not { } broken) yield break;
        var finding = new Violation(broken.Text, broken.See, broken.Rule);
        yield return new Advice(scenario, seedOf(scenario, broken.Trial ?? 0), finding, IsOfProbe: false);
    }

    // A fresh result has the finding's text and link separately. A result file has only the finished sentence, which must be parsed.
    private static Violation? WrongStateOf(TestResult test)
    {
        if (test.AdvisedState is { } state) return new Violation(state.Text, state.See);
        return test.Advice is null ? null : Violation.Read(test.Advice);
    }
}
