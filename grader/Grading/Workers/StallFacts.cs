using Labs.Simulation;

namespace Labs.Grader.Grading;

/// <summary>The facts from which a stall is explained. They are not public, so they travel beside the result of a worker.</summary>
/// <param name="Waits">The facts of the waits, by the numbers of their events.</param>
/// <param name="Coverage">The code that the nodes have run; null if it is unknown.</param>
internal sealed record StallFacts(Dictionary<int, WaitDetail> Waits, CodeCoverage? Coverage)
{
    /// <summary>Returns the facts of a run; null if it has none.</summary>
    public static StallFacts? Of(RunResult run) => run is { Failure: not null, Trace.Count: > 0 }
        ? new(run.Trace.Where(happened => happened.Wait is not null).ToDictionary(wait => wait.Id, wait => wait.Wait!), run.Coverage)
        : null;

    /// <summary>Returns a run that has arrived from a worker, with these facts.</summary>
    public RunResult AddTo(RunResult run) => run with
    {
        Trace = [.. run.Trace.Select(happened => Waits.TryGetValue(happened.Id, out var wait) ? happened with { Wait = wait } : happened)],
        Coverage = Coverage,
    };
}
