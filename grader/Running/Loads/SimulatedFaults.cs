using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Checks that a user of <c>labs run</c> injects only faults that the lab's service must survive, and points the user to the
/// scenarios that simulate those faults.</summary>
/// <remarks>A failure on real processes can't be replayed, but a failure in a scenario can. The lab lists its faults, and the scenarios for
/// each, in <see cref="Deployment.Faults"/>.</remarks>
internal static class SimulatedFaults
{
    /// <summary>Refuses a fault that the service does not promise to survive.</summary>
    /// <exception cref="InputException">The fault is refused.</exception>
    public static void Check(string lab, Deployment deployment, FaultKind kind)
    {
        if (deployment.Faults.ContainsKey(kind)) return;
        string survivedHint =
            deployment.Faults.Count == 0 ? "" : $"; it survives {string.Join(", ", deployment.Faults.Keys.Select(Name))}";
        // Members stands for membership changes. For any other fault, Weakness is the lab's own reason for not surviving it.
        if (kind == FaultKind.Members) throw new InputException($"{lab} can't change its members{survivedHint}");
        throw new InputException($"'{Name(kind)}' is refused, because {lab} need not survive it: {deployment.Weakness}{survivedHint}");
    }

    /// <summary>Returns lines to print: for each kind of fault, a heading and the shell commands that run its scenarios.</summary>
    /// <param name="kinds">Each must be a key of <see cref="Deployment.Faults"/>.</param>
    public static IEnumerable<string> Lines(RunRequest request, IReadOnlyList<FaultKind> kinds)
    {
        foreach (var kind in kinds.Where(kind => request.Deployment.Faults[kind].Count > 0))
        {
            yield return $"Scenarios that inject '{Name(kind)}'. In the simulation, each failure can be repeated from its seed:";
            foreach (string scenario in request.Deployment.Faults[kind]) yield return $"  {request.Submission.Commands.Grade(scenario)}";
        }
    }

    /// <summary>Returns a fault's name on the command line.</summary>
    public static string Name(FaultKind kind) => kind.ToString().ToLowerInvariant();
}
