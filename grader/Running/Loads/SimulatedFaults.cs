using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Faults that a lab's service promises to survive, with the scenarios that simulate them.</summary>
internal static class SimulatedFaults
{
    /// <summary>Refuses a fault that the service does not promise to survive.</summary>
    /// <exception cref="InputException">The fault is refused.</exception>
    public static void Check(string lab, Deployment deployment, FaultKind kind)
    {
        if (deployment.Faults.ContainsKey(kind)) return;
        string others = deployment.Faults.Count == 0 ? "" : $"; it survives {string.Join(", ", deployment.Faults.Keys.Select(Name))}";
        if (kind == FaultKind.Members) throw new InputException($"{lab} can't change its members{others}");
        throw new InputException($"'{Name(kind)}' is refused, because {lab} need not survive it: {deployment.Weakness}{others}");
    }

    /// <summary>Lists the commands that run scenarios with the same kinds of faults.</summary>
    public static IEnumerable<string> Lines(RunRequest request, IReadOnlyList<FaultKind> kinds)
    {
        foreach (var kind in kinds.Where(kind => request.Deployment.Faults[kind].Count > 0))
        {
            yield return $"Scenarios that inject '{Name(kind)}'. In the simulation, each failure can be repeated from its seed:";
            foreach (string scenario in request.Deployment.Faults[kind]) yield return $"  {request.Submission.Replay.Grade(scenario)}";
        }
    }

    /// <summary>Returns a fault's name on the command line.</summary>
    public static string Name(FaultKind kind) => kind.ToString().ToLowerInvariant();
}
