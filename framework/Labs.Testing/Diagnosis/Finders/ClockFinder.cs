using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the last jump of the time of day on a late node that reads it, and a long sleep or timer that has not ended.</summary>
internal static class ClockFinder
{
    private const int NodesMax = 3;

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        if (!scene.IsStall || scene.Chain is not { } chain)
            yield break;
        var nodes = scene.Nodes.Count > 0 ? scene.Nodes : scene.Index.Nodes;
        var readers = scene.Fields.Log.TimeOfDayReaders;
        var jumps = scene.Index.Events.Where(happened => happened.Event == EventKind.Clock && readers.Contains(happened.Node)).ToList();
        var jump = nodes.Select(node => jumps.FindLast(one => one.Node == node)).FirstOrDefault(one => one is not null);
        // Without a timeout, a jump can only explain what has followed it at once.
        if (jump is not null && (chain.Run.Expected is not null || scene.End.At - jump.At < TimeSpan.FromSeconds(1)))
            yield return new Evidence($"its time of day {jump.Text}", jump);

        var sleeps = scene.Index.Events
            .Where(wait => wait is { Event: EventKind.Waits, Variant: EventVariant.ForDelay, Wait.Lasted: null });
        var longest = sleeps.Where(wait => nodes.Take(NodesMax).Contains(wait.Node) && chain.Run.IsCurrent(wait)).MinBy(wait => wait.At);
        // The chain has the delays that a late operation waits for.
        bool isKnown = chain.Links.Any(link => link.Event == longest) || longest?.Node == chain.Operation?.Begin.Node;
        if (longest is not null && !isKnown && chain.Run.Expected is not null && !chain.Run.IsRecent(longest))
            yield return new Evidence(scene.Words.Waits(longest), longest);
    }
}
