using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Reports a suspiciously long sleep in a run that made no progress, such as "waits from now on for a delay of 60 s".</summary>
/// <remarks><see cref="WaitChain"/> follows only what the late work is known to wait for, so it can miss a background loop that is asleep.
/// This finder takes the oldest unfinished delay on the nodes most involved in the failure. It reports the delay if it spans the whole
/// second half of the stall (the period in which progress was due), and the chain doesn't already cover it.</remarks>
internal static class SleepFinder
{
    private const int NodesMax = 3;

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        // ScenarioWait is the scenario's wait that timed out. It is null if a check failed while the scenario was not waiting.
        if (!scene.IsStall || scene.Chain is not { Run: { ScenarioWait: not null } run } chain)
            return [];
        // The scene lists its nodes with the most relevant first. If it has none, fall back on the nodes of the run.
        var nodes = (scene.Nodes.Count > 0 ? scene.Nodes : scene.Index.Nodes).Take(NodesMax);
        // Lasted is null for a wait that never ended. InLiveIncarnation excludes stopped nodes, and waits from before a restart.
        var oldest = scene.Index.Events
            .Where(wait => wait is { Event: EventKind.Waits, Variant: EventVariant.ForDelay, Wait.Lasted: null })
            .Where(wait => nodes.Contains(wait.Node) && run.InLiveIncarnation(wait))
            .MinBy(wait => wait.At);
        if (oldest is null || run.InSecondHalf(oldest))
            return [];
        // On the node of a late operation, the chain has already picked the delays that hold the operation up.
        bool isCoveredByChain = chain.Clues.Any(clue => clue.Event == oldest) || oldest.Node == chain.Operation?.Begin.Node;
        return isCoveredByChain ? [] : [new Evidence(scene.Formatter.DescribeWait(oldest), oldest)];
    }
}
