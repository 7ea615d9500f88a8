using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>A situation from which an exhaustive search starts, with what has been covered of it.</summary>
/// <param name="step">The step that plays the situation.</param>
/// <param name="seed">The seed, which decides the solution's own random numbers, such as its timeouts.</param>
internal sealed class ExhaustiveStart(Scenario scenario, string step, ulong seed)
{
    public Scenario Scenario => scenario;

    public string Step => step;

    /// <summary>The number of points in the run without faults.</summary>
    public int Points { get; set; }

    /// <summary>For each number of faults, the runs that have passed.</summary>
    public List<long> Passed { get; } = [];

    /// <summary>Returns the run with some steps.</summary>
    /// <param name="listsChoices">Whether the run lists the steps that can follow.</param>
    public static Attempt Plan(Scenario scenario, ulong seed, IEnumerable<string> steps, bool listsChoices)
    {
        var keys = steps.Select((text, i) => new PlanStep(i + 1, text).Key);
        return new Attempt(seed, scenario.UsualServers, new Schedule([.. keys]) { ListsChoices = listsChoices });
    }

    public Attempt With(IEnumerable<string> faults, bool listsChoices) => Plan(scenario, seed, faults.Prepend(step), listsChoices);
}
