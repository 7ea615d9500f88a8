using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Turns the remarks that a failed check recorded with <c>SimulatedNode.Remark</c> into rows of the failure report.</summary>
/// <remarks>A check may know things that the trace doesn't show. For example, the check of a disk's size remarks <c>has no snapshot on its
/// disk, or only an empty one</c>. If a remark is about a save, one more row names the node's largest collections, as a hint at what fills
/// the disk.</remarks>
internal static class RemarkFinder
{
    private const int CollectionsMax = 3;

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        var notes = scene.Hints.Where(note => note.Variant == EventVariant.Remark);
        List<Evidence> rows = [.. notes.Select(note => Row(scene, note))];
        if (rows.Find(row => row.Event.Event == EventKind.Save) is { } save && LargestCollections(scene, save.Node) is { } largest)
            rows.Add(largest);
        return rows;
    }

    private static Evidence Row(FailureScene scene, TraceEvent note)
    {
        // A remark's own node and time are those of the check. Its subject is stored in the event's Wait property, although nothing waits:
        // - Nodes[0] is the node that the remark is about.
        // - Lasted is how long before the remark the thing happened.
        // - Event is the ID of the event in question, or 0.
        var about = note.Wait!;
        string node = about.Nodes![0];
        var at = note.At - about.Lasted!.Value;
        var citedEvent = scene.Index.Find(about.Event);
        var rowEvent = citedEvent ?? scene.Index.Events.LastOrDefault(one => one.At == at && one.Node == node) ?? note;
        // Origin says whose code the text can reveal, so that a report can hide rows about our secret solution of an earlier lab.
        return new Evidence(note.Value!, rowEvent)
        {
            At = at,
            Node = node,
            BorrowsEvent = citedEvent is null,
            Source = citedEvent?.Source,
            Caller = citedEvent?.Caller,
            Origin = EvidenceOrigin.Suite,
        };
    }

    // The saved size of each field is unknown, so assume that the collections with the most values take the most space. Returns null if the
    // node is down, or has no collection with several items.
    private static Evidence? LargestCollections(FailureScene scene, string node)
    {
        // A path is a number that identifies a field or anything nested in it, such as _log[2].Term. PartsOf lists a path's direct
        // children, and TreeOf the path with all its descendants.
        var fields = scene.Fields;
        var state = scene.StateOf(node);
        var collections =
            fields.TopLevelFields.Where(fields.IsOfTestedLab).SelectMany(Outermost).Where(path => state.PartsOf(path).Count > 1);
        var largest = collections.OrderByDescending(path => fields.TreeOf(path).Count(state.Has)).Take(CollectionsMax).ToList();
        if (largest.Count == 0 || !scene.IsUp(node))
            return null;
        string text = $"ends with {string.Join(", ", largest.Select(path => $"{fields.NameOf(path)} = {state.TextOf(path)}"))}";
        return new Evidence(text, scene.FailureEvent) { Node = node, FieldPaths = largest, Origin = EvidenceOrigin.TestedLab };

        // Descends through plain objects, and stops at each collection.
        IEnumerable<int> Outermost(int path) =>
            state.PartsOf(path).Exists(fields.IsItem) ? [path] : state.PartsOf(path).SelectMany(Outermost);
    }
}
