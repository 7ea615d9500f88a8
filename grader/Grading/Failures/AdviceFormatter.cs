using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Turns a result's <i>advice</i>, the findings that cost no points, into blocks of text for a report.</summary>
/// <remarks>
/// <para>A scenario can have two findings. One is a broken rule that is only advisory. The other is a wrong state in a passing trial, shown
/// by a <i>probe</i>: an optional method through which the student's server exposes its state.</para>
/// <para>The command that replays a finding needs a seed, which a result doesn't store. So it is recomputed from the trial's number.</para>
/// </remarks>
/// <param name="seedOf">Returns the seed of a scenario's trial, given the trial's number.</param>
internal sealed class AdviceFormatter(Suite suite, Func<Scenario, int, ulong> seedOf)
{
    /// <summary>Converts the path of a source file or a documentation page into one that the reader can open.</summary>
    public Func<string, string> PathFor { get; init; } = static path => path;

    /// <summary>Returns one block for each distinct wrong state, and then one for each broken rule.</summary>
    public IEnumerable<AdviceBlock> BlocksFor(IReadOnlyList<TestResult> tests)
    {
        // The layout needs the failures only to omit advice that would repeat them.
        var failures = tests.SelectMany(test => test.Failures, (test, failure) => FailureExplainer.ReportOn(suite, test, failure));
        return new AdviceLayout(suite.Rules) { PathFor = PathFor }.Blocks([.. tests.SelectMany(AdviceOf)], [.. failures]);
    }

    private IEnumerable<Advice> AdviceOf(TestResult test)
    {
        if (suite.Find(test.Name) is not { } scenario) yield break;
        // A passing trial is probed only if it is the scenario's AlwaysProbedTrial, so a wrong state comes from that trial.
        if (WrongStateOf(test) is { } state)
            yield return new Advice(scenario, seedOf(scenario, ProbeRule.AlwaysProbedTrial), state, IsOfProbe: true);
        if (test.AdvisedRule is not { } broken) yield break;
        var finding = new Violation(broken.Text, broken.See, broken.Rule);
        yield return new Advice(scenario, seedOf(scenario, broken.Trial ?? 0), finding, IsOfProbe: false);
    }

    // A Violation holds a finding's text and its link to the lab's README (See). A fresh result has both in AdvisedState. A result that was
    // read from a file has only the finished sentence in Advice, which must be parsed.
    private static Violation? WrongStateOf(TestResult test)
    {
        if (test.AdvisedState is { } state) return new Violation(state.Text, state.See);
        return test.Advice is null ? null : Violation.Read(test.Advice);
    }
}
