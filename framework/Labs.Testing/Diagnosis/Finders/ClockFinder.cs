using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Adds rows to a failure report about clocks that the test has disturbed, because code that trusts a clock can fail for no other
/// visible reason.</summary>
/// <remarks>
/// <para>For example, a server measures a lease by its wall clock (the <i>time of day</i>), and the test sets that clock back. Nothing in
/// the messages shows this. There are three independent kinds of row:</para>
/// <code>
/// Offsets     the code reads the time of day, which differs between nodes from the start: ...
/// Jumps       its time of day jumps by -60000 ms
/// FindDrift   its clock runs 10 % slow
/// </code>
/// <para>The first two must appear only for nodes whose code reads the time of day, or they would mislead. All three prefer the <i>failing
/// nodes</i>, <see cref="FailureScene.Nodes"/>, of which the first is the most important. The rows say only what the test did, so
/// <c>Origin = Suite</c> lets every student see them. Run <c>FaultRowTests</c> and <c>StallTests</c> after a change.</para>
/// </remarks>
internal static class ClockFinder
{
    // These limits keep the report short.
    private const int NodesMax = 3;
    private const int JumpsMax = 3;
    private const int OffsetsMax = 5;

    /// <summary>Finds the initial offsets and the jumps of the time of day.</summary>
    /// <remarks><see cref="Diagnosis"/> runs <see cref="FindDrift"/> separately, as its last finder, so a long report drops that row
    /// first.</remarks>
    public static IEnumerable<Evidence> Find(FailureScene scene) => [.. Offsets(scene), .. Jumps(scene)];

    // The nodes' clocks differ from the start, which breaks code that compares times from two nodes. No event records this, so the row is
    // attached to the trace's first event, with that event's time, node and line overridden.
    private static IEnumerable<Evidence> Offsets(FailureScene scene)
    {
        // For each node whose code reads the time of day, how far ahead its clock is at the start.
        var offsets = scene.Fields.Log.TimeOfDayOffsets;
        var failingFirst = scene.Nodes.Where(offsets.ContainsKey).Union(offsets.Keys.Order(PhraseFormatter.AddressOrder));
        var shown = failingFirst.Take(OffsetsMax).OrderBy(node => offsets[node]).ToList();
        if (shown is not [var earliest, .., var latest] || offsets[earliest] == offsets[latest])
            yield break;
        var aheadBy = shown.Skip(1)
            .Select(node => $"{PhraseFormatter.FormatDuration(offsets[node] - offsets[earliest])} on {scene.Formatter.NameNode(node)}");
        string text = "the code reads the time of day, which differs between nodes from the start: "
            + $"compared with {scene.Formatter.NameNode(earliest)}, it is ahead by {string.Join(", ", aheadBy)}";
        yield return new Evidence(text, scene.Index.Events[0])
        {
            At = TimeSpan.Zero,
            Node = "",
            Source = null,
            BorrowsEvent = true,
            Origin = EvidenceOrigin.Suite,
        };
    }

    // For example: "its time of day jumps by -60000 ms". A timestamp can be saved or sent, so a jump may do its harm much later, and on
    // another node. All earlier jumps on all nodes that read the time are therefore candidates.
    private static List<Evidence> Jumps(FailureScene scene)
    {
        var nodesThatReadTime = scene.Fields.Log.TimeOfDayReaders;
        var jumps = scene.Index.Events
            .Where(jump => jump.Event == EventKind.Clock && jump.Id < scene.FocusEvent.Id && nodesThatReadTime.Contains(jump.Node))
            .ToList();
        // Reduce the candidates to each node's latest jump in each direction, newest first.
        var latestJumps = jumps.AsEnumerable().Reverse().DistinctBy(jump => (jump.Node, jump.Variant)).ToList();
        var lastOfMainNode = latestJumps.Where(jump => jump.Node == scene.Nodes.ElementAtOrDefault(0)).Take(1);
        // Show a few of these, preferring backward jumps, which break more code. Always add the latest jump of the first failing node.
        var shown = latestJumps.OrderByDescending(jump => jump.Variant == EventVariant.Backward)
            .Take(JumpsMax).Union(lastOfMainNode).ToList();
        var rows = shown.ConvertAll(jump => new Evidence($"its time of day {jump.Text}", jump) { Origin = EvidenceOrigin.Suite });
        if (jumps.Count > shown.Count)
        {
            string nodes = scene.Formatter.NameNodes(jumps.Select(jump => jump.Node));
            rows[0] = rows[0].WithDetail(
                $"on {nodes}, the time of day jumps {scene.Formatter.FormatCount(jumps.Count)}{scene.Formatter.InAllSuffix}");
        }

        return rows;
    }

    /// <summary>Returns at most one row about the drifting clocks in the failing nodes' groups. Its subject is a failing node if any of
    /// them drifts, and other clocks follow in a detail line.</summary>
    public static IEnumerable<Evidence> FindDrift(FailureScene scene)
    {
        var changes = scene.Index.Events.Where(change => change.Event == EventKind.Drift).ToLookup(change => change.Node);
        var failingNodes = scene.Nodes.Take(NodesMax).ToList();
        var groups = failingNodes.Select(TracedEvents.GroupOf).ToList();
        // List the failing nodes, then their peers, and take each node's last period of drift. A node drops out if its clock never drifted,
        // or returned to normal speed (EndsFault) well before the failing work began.
        var drifts = failingNodes.Union(scene.Index.Nodes.Where(node => groups.Contains(TracedEvents.GroupOf(node))))
            .Select(node => FaultPeriod.FindLast(scene, changes[node], change => change.Variant != EventVariant.EndsFault))
            .OfType<FaultPeriod>()
            .ToList();
        if (drifts is not [var first, ..])
            yield break;
        // The detail names up to four other clocks, enough for a group of five. Clocks of equal speed (Value) share a clause, as in "10 %
        // fast on servers 1 and 2".
        var others = drifts.Skip(1).Take(NodesMax + 1)
            .GroupBy(drift => drift.Begin.Value,
                (rate, alike) => $"{rate} on {scene.Formatter.NameNodes(alike.Select(one => one.Begin.Node))}");
        yield return new Evidence($"its clock runs {first.Begin.Value}{first.UntilClause}", first.Begin)
        {
            Details = drifts.Count == 1 ? [] : [$"other clocks: {string.Join("; ", others)}"],
            Relevance = Relevance.Background,
            Origin = EvidenceOrigin.Suite,
        };
    }
}
