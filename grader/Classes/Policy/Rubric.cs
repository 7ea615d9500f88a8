using Labs.Reporting;
using Labs.Testing;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>The points of each scenario. They are applied to stored verdicts, so changing them needs no new trials.</summary>
internal sealed class Rubric
{
    private readonly Dictionary<string, int> _today = [];
    private readonly Dictionary<string, Adjustment> _changes = [];

    /// <summary>Makes the rubric of a lab.</summary>
    /// <param name="scenarios">Each scenario's name, its former names, and its points in <c>lab.json</c>.</param>
    /// <param name="adjustments">The instructor's changes.</param>
    /// <exception cref="InputException">A change names no scenario, or one that was already changed.</exception>
    public Rubric(IReadOnlyList<(IReadOnlyList<string> Names, int Points)> scenarios, AdjustmentFile adjustments)
    {
        foreach (var (names, points) in scenarios)
        {
            foreach (string name in names) _today[name] = points;
        }

        var newestNames = scenarios.Select(scenario => scenario.Names[0]);
        foreach (var change in adjustments.Rows.Where(row => row.Scenario.Length > 0))
        {
            string given = change.Scenario.Replace(' ', '_');
            var names = scenarios.FirstOrDefault(scenario => scenario.Names.Contains(given, StringComparer.OrdinalIgnoreCase)).Names
                ?? throw adjustments.Wrong(change.Line, $"the lab has no scenario '{change.Scenario}'; {Nearest.Hint(given, newestNames)}");
            if (_changes.TryGetValue(names[0], out var earlier))
                throw adjustments.Wrong(change.Line, $"line {earlier.Line} already sets the points of this scenario; keep one of them");
            foreach (string name in names) _changes[name] = change;
        }
    }

    /// <summary>Whether a result gets the points of today's <c>lab.json</c>, instead of those with which it was graded.</summary>
    public Func<LabResult, bool> GetsTodaysPoints { get; init; } = result => result.Framework == Release.Current;

    /// <summary>Computes the points of a result again. The instructor's adjustments apply to every result.</summary>
    public LabResult Apply(LabResult result)
    {
        bool getsTodays = GetsTodaysPoints(result);
        return result with { Tests = [.. result.Tests.Select(test => Apply(test, getsTodays))] };
    }

    /// <summary>Returns a scenario's points in this release, after the instructor's adjustments.</summary>
    public int PointsOf(string scenario) => PointsOf(scenario, getsTodays: true) ?? 0;

    /// <summary>Explains the instructor's changes of a result's scenarios, one sentence each.</summary>
    public IEnumerable<string> Explain(LabResult result) =>
        from test in result.Tests
        let change = _changes.GetValueOrDefault(test.Name)
        where change is not null
        let worth = change.Points == 0 ? "does not count" : $"counts {Count((int)change.Points, "point")}"
        select $"{(test.IsHidden ? "A hidden scenario" : $"The scenario '{test.Name.Replace('_', ' ')}'")} {worth}: {change.Reason}";

    private TestResult Apply(TestResult test, bool getsTodays)
    {
        if (PointsOf(test.Name, getsTodays) is not { } points || points == test.Points)
            return test;

        return test with { Points = points, Score = test.Verdict == TestVerdict.Passed ? points : 0 };
    }

    private int? PointsOf(string scenario, bool getsTodays)
    {
        if (_changes.TryGetValue(scenario, out var change))
            return (int)change.Points;

        if (!getsTodays)
            return null;

        return _today.TryGetValue(scenario, out int points) ? points : null;
    }
}
