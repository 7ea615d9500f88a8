using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Finds the properties of a declared protocol that demand nothing in a whole grade, so that any solution keeps them.</summary>
internal static class UnusedProperties
{
    /// <summary>Runs the trials of a grade until each property has applied, and returns a sentence for each that never has.</summary>
    /// <param name="load">Loads a correct solution. It is called only if the suite has properties.</param>
    public static List<string> In(Suite suite, Func<Subject> load, CancellationToken cancel)
    {
        List<string> unused = [.. suite.KeptRules.Where(rule => rule.IsProperty).Select(rule => rule.Id)];
        if (unused.Count == 0) return [];
        var subject = load();
        var trials = suite.Scenarios.Where(scenario => scenario.IsSearch)
            .SelectMany(scenario => Enumerable.Range(0, scenario.Trials), (scenario, number) => (Scenario: scenario, Number: number))
            .OrderBy(trial => trial.Number);
        foreach (var (scenario, number) in trials.TakeWhile(_ => unused.Count > 0))
        {
            cancel.ThrowIfCancellationRequested();
            var run = TrialRunner.Run(scenario, subject, Seeds.Derive(Seeds.OfLab(suite.Lab.Name), scenario.SeedName, number)).Run;
            if (run.Failure is not null) return [$"the solution fails {scenario.Name}, so it is not known whether each property applies"];
            unused.RemoveAll(id => run.Search?.AppliedRules.Contains(id) == true);
        }

        return unused.ConvertAll(id =>
            $"the property {id} never applied in a whole grade, so it checks nothing; see whether its events happen, and whether its check reaches Require");
    }
}
