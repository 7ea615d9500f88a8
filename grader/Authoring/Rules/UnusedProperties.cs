using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Warns a lab's author about properties that hold only vacuously, and so test nothing.</summary>
/// <remarks>An author can declare a protocol by its events and <i>properties</i>, from which Labs generates the scenarios. A property such
/// as "every value that is broadcast is delivered" <i>applies</i> in a trial only if it demands something there. If no trial ever
/// broadcasts a value, every solution satisfies it. So this class runs a correct solution through the trials of a grade, and sees which
/// properties applied.</remarks>
internal static class UnusedProperties
{
    /// <summary>Returns a message for each property that applies in no trial of the suite's searches (its randomized scenarios).</summary>
    /// <remarks>If the solution fails a trial before all properties have applied, the only message says so.</remarks>
    /// <param name="load">Loads a correct solution. It is called only if the suite has properties.</param>
    public static List<string> FindIn(Suite suite, Func<Subject> load, CancellationToken cancel)
    {
        // Each property becomes one of the lab's rules. KeptRules omits the rules of those parts of the lab that the course has dropped.
        List<string> unused = [.. suite.KeptRules.Where(rule => rule.IsProperty).Select(rule => rule.Id)];
        if (unused.Count == 0) return [];
        var subject = load();
        // Interleave the scenarios, so that a property that applies in only one of them is seen early, and the loop can stop.
        var trials = suite.Scenarios.Where(scenario => scenario.IsSearch)
            .SelectMany(scenario => Enumerable.Range(0, scenario.Trials), (scenario, number) => (Scenario: scenario, Number: number))
            .OrderBy(trial => trial.Number);
        foreach (var (scenario, number) in trials.TakeWhile(_ => unused.Count > 0))
        {
            cancel.ThrowIfCancellationRequested();
            // Use the seed that this trial has in a default grade.
            var run = TrialRunner.Run(scenario, subject, Seeds.Derive(Seeds.OfLab(suite.Lab.Name), scenario.SeedName, number)).Run;
            if (run.Failure is not null) return [$"the solution fails {scenario.Name}, so it is not known whether each property applies"];
            unused.RemoveAll(id => run.Search?.AppliedRules.Contains(id) == true);
        }

        return unused.ConvertAll(id =>
            $"the property {id} never applied in a whole grade, so it checks nothing; see whether its events happen, and whether its check reaches Require");
    }
}
