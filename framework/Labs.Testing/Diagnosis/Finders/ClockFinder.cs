using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the offsets and jumps of the time of day on nodes that read it, and the drift of clocks.</summary>
internal static class ClockFinder
{
    private const int NodesMax = 3;
    private const int JumpsMax = 3;
    private const int ClocksMax = 5;

    public static IEnumerable<Evidence> Find(FailureScene scene) => [.. Offsets(scene), .. Jumps(scene)];

    // No event shows that the clocks begin at different times, but code that compares the times of two nodes fails for that reason.
    private static IEnumerable<Evidence> Offsets(FailureScene scene)
    {
        var offsets = scene.Fields.Log.TimeOfDayOffsets;
        var failingFirst = scene.Nodes.Where(offsets.ContainsKey).Union(offsets.Keys.Order(Wording.ByNumber));
        var shown = failingFirst.Take(ClocksMax).OrderBy(node => offsets[node]).ToList();
        if (shown is not [var earliest, .., var latest] || offsets[earliest] == offsets[latest])
            yield break;
        var leads = shown.Skip(1).Select(node => $"{Wording.Span(offsets[node] - offsets[earliest])} on {scene.Words.Name(node)}");
        string text = "the code reads the time of day, which differs between nodes from the start: "
            + $"compared with {scene.Words.Name(earliest)}, it is ahead by {string.Join(", ", leads)}";
        yield return new Evidence(text, scene.Index.Events[0])
        {
            At = TimeSpan.Zero,
            Node = "",
            Source = null,
            Origin = EvidenceOrigin.Suite,
        };
    }

    // For example: its time of day jumps by -60000 ms
    // A time can be saved or sent, so a jump may take effect much later, and on another node.
    private static List<Evidence> Jumps(FailureScene scene)
    {
        var readers = scene.Fields.Log.TimeOfDayReaders;
        var jumps = scene.Index.Events
            .Where(jump => jump.Event == EventKind.Clock && jump.Id < scene.FocusEvent.Id && readers.Contains(jump.Node))
            .ToList();
        var latest = jumps.AsEnumerable().Reverse().DistinctBy(jump => (jump.Node, jump.Variant)).ToList();
        var ofFailingNode = latest.Where(jump => jump.Node == scene.Nodes.ElementAtOrDefault(0)).Take(1);
        // More code breaks if the time goes back.
        var shown = latest.OrderByDescending(jump => jump.Variant == EventVariant.Backward).Take(JumpsMax).Union(ofFailingNode).ToList();
        var rows = shown.ConvertAll(jump => new Evidence($"its time of day {jump.Text}", jump) { Origin = EvidenceOrigin.Suite });
        if (jumps.Count > shown.Count)
        {
            string nodes = scene.Words.Names(jumps.Select(jump => jump.Node));
            rows[0] = rows[0].And($"on {nodes}, the time of day jumps {scene.Words.Times(jumps.Count)}{scene.Words.InAll}");
        }

        return rows;
    }

    /// <summary>Finds the drifting clocks in the failing nodes' groups. The row is about a failing node if one of them drifts.</summary>
    public static IEnumerable<Evidence> Drift(FailureScene scene)
    {
        var changes = scene.Index.Events.Where(change => change.Event == EventKind.Drift).ToLookup(change => change.Node);
        var nodes = scene.Nodes.Take(NodesMax).ToList();
        var groups = nodes.Select(TracedEvents.GroupOf).ToList();
        var drifts = nodes.Union(scene.Index.Nodes.Where(node => groups.Contains(TracedEvents.GroupOf(node))))
            .Select(node => FaultPeriod.Last(scene, changes[node], change => change.Variant != EventVariant.EndsFault))
            .OfType<FaultPeriod>()
            .ToList();
        if (drifts is not [var first, ..])
            yield break;
        var others = drifts.Skip(1).Take(NodesMax + 1)
            .GroupBy(drift => drift.Begin.Value, (rate, alike) => $"{rate} on {scene.Words.Names(alike.Select(one => one.Begin.Node))}");
        yield return new Evidence($"its clock runs {first.Begin.Value}{first.Until}", first.Begin)
        {
            Details = drifts.Count == 1 ? [] : [$"other clocks: {string.Join("; ", others)}"],
            Relevance = Relevance.Background,
            Origin = EvidenceOrigin.Suite,
        };
    }
}
