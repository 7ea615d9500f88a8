using Labs.Reporting;
using Labs.Testing;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Rescores stored results with the points that each scenario is worth now, so that changing points needs no new trials.</summary>
/// <remarks>A scenario gives all of its points if its stored verdict is a pass, and otherwise none. The points come from the first of these
/// that applies: the scenario's row in <c>adjustments.csv</c>, the current <c>lab.json</c> (see <see cref="GetsTodaysPoints"/>), and the
/// points stored in the result.</remarks>
internal sealed class Rubric
{
    // Both have an entry for every name that a scenario has had, because a stored result may use a former name.
    private readonly Dictionary<string, int> _labJsonPoints = [];
    private readonly Dictionary<string, Adjustment> _changes = [];

    /// <summary>Makes the rubric of a lab.</summary>
    /// <param name="scenarios">Each scenario's names, the current one first, and its points in <c>lab.json</c>.</param>
    /// <param name="adjustments">The instructor's adjustments. Only the rows that name a scenario are used.</param>
    /// <exception cref="InputException">A row names an unknown scenario, or two rows name the same scenario.</exception>
    public Rubric(IReadOnlyList<(IReadOnlyList<string> Names, int Points)> scenarios, AdjustmentFile adjustments)
    {
        foreach (var (names, points) in scenarios)
        {
            foreach (string name in names) _labJsonPoints[name] = points;
        }

        var newestNames = scenarios.Select(scenario => scenario.Names[0]);
        foreach (var change in adjustments.Rows.Where(row => row.Scenario.Length > 0))
        {
            // Reports print a scenario's name with spaces in place of underscores, so accept that spelling too.
            string given = change.Scenario.Replace(' ', '_');
            var names = scenarios.FirstOrDefault(scenario => scenario.Names.Contains(given, StringComparer.OrdinalIgnoreCase)).Names
                ?? throw adjustments.ErrorAt(change.Line,
                    $"the lab has no scenario '{change.Scenario}'; {DidYouMean.Hint(given, newestNames)}");
            if (_changes.TryGetValue(names[0], out var earlier))
                throw adjustments.ErrorAt(change.Line, $"line {earlier.Line} already sets the points of this scenario; keep one of them");
            foreach (string name in names) _changes[name] = change;
        }
    }

    /// <summary>Decides whether a result gets the points in the current <c>lab.json</c>, or keeps those with which it was graded.</summary>
    /// <remarks>By default, results from another release of Labs keep their points, because a release may move points between scenarios,
    /// and an upgrade should change no score.</remarks>
    public Func<LabResult, bool> GetsTodaysPoints { get; init; } = result => result.Framework == Release.Current;

    /// <summary>Returns a rescored copy of a result. Adjustments apply even to a result that otherwise keeps its stored points.</summary>
    public LabResult Rescore(LabResult result)
    {
        bool usesLabJson = GetsTodaysPoints(result);
        var rescored = result with { Tests = [.. result.Tests.Select(test => Rescore(test, usesLabJson))] };
        return rescored with { Coverage = result.Coverage?.WithMorePoints(rescored.MaxScore - result.MaxScore) };
    }

    /// <summary>Returns a scenario's current points, after the instructor's adjustments; 0 for an unknown scenario.</summary>
    public int PointsOf(string scenario) => PointsOf(scenario, usesLabJson: true) ?? 0;

    /// <summary>Returns one sentence for the student's report about each adjusted scenario, without naming hidden scenarios.</summary>
    public IEnumerable<string> Explain(LabResult result) =>
        from test in result.Tests
        let change = _changes.GetValueOrDefault(test.Name)
        where change is not null
        let worth = change.Points == 0 ? "does not count" : $"counts {Count((int)change.Points, "point")}"
        select $"{(test.IsHidden ? "A hidden scenario" : $"The scenario '{test.Name.Replace('_', ' ')}'")} {worth}: {change.Reason}";

    private TestResult Rescore(TestResult test, bool usesLabJson)
    {
        if (PointsOf(test.Name, usesLabJson) is not { } points || points == test.Points)
            return test;

        return test with { Points = points, Score = test.Verdict == TestVerdict.Passed ? points : 0 };
    }

    // Null means that the scenario keeps the points that are stored in the result.
    private int? PointsOf(string scenario, bool usesLabJson)
    {
        if (_changes.TryGetValue(scenario, out var change))
            return (int)change.Points;

        if (!usesLabJson)
            return null;

        return _labJsonPoints.TryGetValue(scenario, out int points) ? points : null;
    }
}
