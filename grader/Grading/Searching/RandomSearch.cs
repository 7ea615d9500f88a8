using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Runs search scenarios in turn, with new seeds, until one fails or the time is up.</summary>
/// <param name="scenarios">The scenarios. They share the trials as in a grade.</param>
internal sealed class RandomSearch(IReadOnlyList<Scenario> scenarios, ulong baseSeed)
{
    private readonly Dictionary<Scenario, FoundFailure> _unwritten = [];
    private readonly UncheckedTrials _unchecked = new();

    public int NotChecked => _unchecked.Count;

    public long Passed { get; private set; }

    /// <summary>The scenarios that were left out, because they need code that is not written yet.</summary>
    public IReadOnlyList<Scenario> Unwritten => [.. scenarios.Where(_unwritten.ContainsKey)];

    /// <summary>The number of trials that a grade has of the other scenarios.</summary>
    public int InGrade => scenarios.Except(Unwritten).Sum(scenario => scenario.Trials);

    /// <summary>Searches.</summary>
    /// <param name="progressed">Called after each trial.</param>
    /// <returns>The first failure; null if there was none.</returns>
    public FoundFailure? Run(SearchWorkers workers, Action progressed)
    {
        var found = workers.Run(Trials(), trial => new TrialRequest(trial.Scenario.Name, 0, trial.Seed), (trial, result) =>
        {
            bool isUnwritten = result.IsUnwritten();
            if (isUnwritten) _unwritten.TryAdd(trial.Scenario, Failure(trial.Scenario, result));
            if (result.Verdict == Verdict.Passed) Passed++;
            _unchecked.Add(trial.Scenario, result);
            progressed();
            return isUnwritten || _unchecked.MayGoOn(trial.Scenario, result);
        });
        if (found is var ((scenario, _), failed)) return Failure(scenario, failed);
        return _unwritten.Count == scenarios.Count ? _unwritten[scenarios[0]] : null;
    }

    private static FoundFailure Failure(Scenario scenario, TrialResult result) =>
        new(scenario, new Attempt(result.Seed, scenario.ServersOf(result.Seed), Schedule.Everything), result);

    private IEnumerable<(Scenario Scenario, ulong Seed)> Trials()
    {
        var counts = scenarios.ToDictionary(scenario => scenario, _ => 0);
        while (scenarios.Where(one => !_unwritten.ContainsKey(one)).MinBy(one => (decimal)counts[one] / one.Trials) is { } next)
            yield return (next, Seeds.Derive(baseSeed, next.SeedName, ++counts[next]));
    }
}
