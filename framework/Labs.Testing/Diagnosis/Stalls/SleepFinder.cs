using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the oldest delay of a stalled node that has lasted for the whole second half of the stall, if the chain doesn't have it.
/// Its row is, for example, "waits from now on for a delay of 60 s".</summary>
internal static class SleepFinder
{
    private const int NodesMax = 3;

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        if (!scene.IsStall || scene.Chain is not { Run: { Expected: not null } run } chain)
            return [];
        var nodes = (scene.Nodes.Count > 0 ? scene.Nodes : scene.Index.Nodes).Take(NodesMax);
        var oldest = scene.Index.Events
            .Where(wait => wait is { Event: EventKind.Waits, Variant: EventVariant.ForDelay, Wait.Lasted: null })
            .Where(wait => nodes.Contains(wait.Node) && run.InLiveIncarnation(wait))
            .MinBy(wait => wait.At);
        if (oldest is null || run.InSecondHalf(oldest))
            return [];
        // The chain has the delays that a late operation waits for.
        bool isTold = chain.Clues.Any(clue => clue.Event == oldest) || oldest.Node == chain.Operation?.Begin.Node;
        return isTold ? [] : [new Evidence(scene.Words.Waits(oldest), oldest)];
    }
}
