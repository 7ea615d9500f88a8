using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>A short, fixed situation to which an <see cref="ExhaustiveSearch"/> adds faults, with the counts of its runs so far.</summary>
/// <remarks>A run is given as a <i>plan</i>, a list of steps in text form. The first step plays the whole situation. Each further step
/// injects a fault at a <i>point</i> (a moment) of that situation, as in "at the 1st RequestVote from raft/0 to raft/2: lose it".</remarks>
/// <param name="step">The text of the first step.</param>
/// <param name="seed">The seed of all runs. It decides the submission's own random numbers, such as its timeouts.</param>
internal sealed class ExhaustiveStart(Scenario scenario, string step, ulong seed)
{
    public Scenario Scenario => scenario;

    public string Step => step;

    /// <summary>The number of points in the run without faults.</summary>
    public int Points { get; set; }

    /// <summary>The number of runs that have passed, indexed by their number of faults.</summary>
    public List<long> Passed { get; } = [];

    /// <summary>Builds the input for a run that replays the given steps, numbered from 1.</summary>
    /// <param name="listsChoices">Whether the run also reports which steps could be appended to its plan.</param>
    public static Attempt Plan(Scenario scenario, ulong seed, IEnumerable<string> steps, bool listsChoices)
    {
        // The simulator takes a plan as a Schedule, a list of string keys. A step's key is "step NUMBER TEXT".
        var keys = steps.Select((text, i) => new PlanStep(i + 1, text).Key);
        return new Attempt(seed, scenario.UsualServers, new Schedule([.. keys]) { ListsChoices = listsChoices });
    }

    /// <summary>Builds the input for a run of this situation with the given faults, each written as a step.</summary>
    public Attempt With(IEnumerable<string> faults, bool listsChoices) => Plan(scenario, seed, faults.Prepend(step), listsChoices);
}
