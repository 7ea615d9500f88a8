using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Grading;

/// <summary>The advice at the end of a grade: wrong states that a student's probe showed in scenarios without a failure, and
/// broken rules that cost no points.</summary>
internal static class Advice
{
    /// <summary>Returns one line for all scenarios with the same wrong state, and none if a failure already begins with it.</summary>
    public static IEnumerable<string> Lines(LabResult result)
    {
        var known = result.Tests.SelectMany(test => test.Failures).Select(failure => MarkOf(FailureCause.ViolationOf(failure)))
            .ToHashSet();
        return result.Tests.Where(test => test is { AdvisedState: not null, Failures.Count: 0 })
            .GroupBy(test => MarkOf(new Violation(test.AdvisedState!.Text, test.AdvisedState.See)))
            .Where(alike => !known.Contains(alike.Key))
            .Select(alike => Line(alike.First().Advice!, alike.Count() - 1))
            .Concat(result.Tests.Select(test => test.AdvisedRule).OfType<CheckFinding>().DistinctBy(rule => rule.Rule).Select(rule =>
                $"Advice (no points lost): a run broke the rule {rule.Rule}: {rule.Text}; see {rule.See}"));
    }

    private static FailureMark MarkOf(Violation found) => FailureMark.Of("advice", found.Cause ?? found);

    private static string Line(string state, int others)
    {
        string also = others == 0 ? "" : $" (also in {Count(others, "other scenario")})";
        return $"Advice (no points lost): your probe shows that {state}{also}";
    }
}
