using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the rows that the failed check has written itself, such as the saves of a disk that is too full.</summary>
/// <remarks>For example: <c>has no snapshot on its disk, or only an empty one</c>.</remarks>
internal static class RemarkFinder
{
    private const int CollectionsMax = 3;

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        var notes = scene.Index.Events.Where(note => note.Variant == EventVariant.Remark && note.At == scene.FailureEvent.At);
        List<Evidence> rows = [.. notes.Select(note => Row(scene, note))];
        if (rows.Find(row => row.Event.Event == EventKind.Save) is { } save && LargestCollections(scene, save.Node) is { } largest)
            rows.Add(largest);
        return rows;
    }

    private static Evidence Row(FailureScene scene, TraceEvent note)
    {
        var about = note.Wait!;
        string node = about.Nodes![0];
        var at = note.At - about.Lasted!.Value;
        var named = scene.Index.Find(about.Event);
        var shown = named ?? scene.Index.Events.LastOrDefault(one => one.At == at && one.Node == node) ?? note;
        // One small method usually makes all saves, so its caller says more.
        var line = named?.Caller ?? named?.Source;
        return new Evidence(note.Value!, shown) { At = at, Node = node, Source = line, Caller = null, Origin = EvidenceOrigin.Suite };
    }

    // The bytes of each field are not known, but a disk is usually full of the field with the most values.
    private static Evidence? LargestCollections(FailureScene scene, string node)
    {
        var fields = scene.Fields;
        var state = scene.StateOf(node);
        var collections = fields.Fields.Where(fields.IsOfTestedLab).SelectMany(Outermost).Where(path => state.PartsOf(path).Count > 1);
        var largest = collections.OrderByDescending(path => fields.TreeOf(path).Count(state.Has)).Take(CollectionsMax).ToList();
        if (largest.Count == 0 || !scene.IsUp(node))
            return null;
        string text = $"ends with {string.Join(", ", largest.Select(path => $"{fields.NameOf(path)} = {state.TextOf(path)}"))}";
        return new Evidence(text, scene.FailureEvent) { Node = node, Paths = largest, Origin = EvidenceOrigin.TestedLab };

        IEnumerable<int> Outermost(int path) =>
            state.PartsOf(path).Exists(fields.IsItem) ? [path] : state.PartsOf(path).SelectMany(Outermost);
    }
}
