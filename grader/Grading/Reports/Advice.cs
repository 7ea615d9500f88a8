using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Grading;

/// <summary>The advice at the end of a grade: wrong states that a student's probe showed in scenarios without a failure, and
/// broken rules that cost no points.</summary>
internal static class Advice
{
    private const string Title = "Advice (no points lost):";

    /// <summary>Returns each wrong state and each rule once, with the command that shows its run. A wrong state is left out if a failure
    /// already begins with it.</summary>
    /// <param name="result">The result.</param>
    /// <param name="demandOf">Returns the sentence of the rule with an id.</param>
    /// <param name="replayOf">Returns the command that repeats a scenario's trial with a number.</param>
    public static IEnumerable<string> Lines(LabResult result, Func<string?, string?> demandOf, Func<TestResult, int, string> replayOf)
    {
        var known = result.Tests.SelectMany(test => test.Failures).Select(failure => MarkOf(FailureCause.ViolationOf(failure)))
            .ToHashSet();
        var states = result.Tests.Where(test => test is { AdvisedState: not null, Failures.Count: 0 })
            .GroupBy(test => MarkOf(new Violation(test.AdvisedState!.Text, test.AdvisedState.See)));
        foreach (var alike in states.Where(alike => !known.Contains(alike.Key)))
        {
            string also = alike.Count() == 1 ? "" : $" (also in {Count(alike.Count() - 1, "other scenario")})";
            yield return $"{Title} your probe shows that {alike.First().Advice}{also}";
            // Of the trials that pass, only the first is probed.
            yield return $"  run      {replayOf(alike.First(), 0)}";
        }

        foreach (var test in result.Tests.Where(test => test.AdvisedRule is not null).DistinctBy(test => test.AdvisedRule!.Rule))
        {
            var found = test.AdvisedRule!;
            yield return $"{Title} {found.Text}";
            foreach (string line in RuleLines(new Violation(found.Text, found.See, found.Rule) { Demand = demandOf(found.Rule) }))
                yield return line;
            yield return $"  run      {replayOf(test, found.Trial ?? 0)}";
        }
    }

    /// <summary>Returns the advice of a single run; nothing if it has none.</summary>
    public static IEnumerable<string> Lines(RunResult run) => run switch
    {
        { Advice: { } rule } => [$"{Title} {rule.Text}", .. RuleLines(rule)],
        { Failure: null, Explanation: { } state } => [$"{Title} your probe shows that {state.Reason}"],
        _ => [],
    };

    private static string[] RuleLines(Violation broken) => [$"  rule     {broken.RuleText()}", $"  read     {broken.See}"];

    private static FailureMark MarkOf(Violation found) => FailureMark.Of("advice", found.Cause ?? found);
}
