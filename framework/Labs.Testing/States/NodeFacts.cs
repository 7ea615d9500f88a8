namespace Labs.Testing;

/// <summary>Lists the main fields of the server that has answered wrongly, or of the nodes that are stuck.</summary>
internal static class NodeFacts
{
    private const int StuckNodesMax = 2;
    private const int DifferencesMax = 4;
    private const int LineLength = 280;
    private const int ValueLength = 64;

    public static IEnumerable<StateFact> Of(FailureScene scene, IReadOnlyList<StateFact> alreadyShown)
    {
        var shown = alreadyShown.Where(fact => fact.Event == scene.Moment.Id || fact.Paths.Any(scene.IsEntryOfKey))
            .SelectMany(fact => fact.Paths);
        var shownFields = shown.SelectMany(scene.Fields.AncestryOf).ToHashSet();
        // The facts about a shard already say where the client looks for it.
        string? covered = scene.Shard is null ? null : scene.Operation!.Begin.Node;
        var nodes = scene.Nodes.Where(node => node != covered && scene.IsUp(node)).Take(scene.IsStall ? StuckNodesMax : 1).ToList();
        if (nodes is [var first, var second] && TracedEvents.GroupOf(first) == TracedEvents.GroupOf(second))
            return new[] { Describe(scene, first, shownFields), Compare(scene, second, first) }.OfType<StateFact>();
        return nodes.Select(node => Describe(scene, node, shownFields)).OfType<StateFact>();
    }

    private static StateFact? Describe(FailureScene scene, string node, HashSet<int> shownFields)
    {
        var history = scene.Fields;
        var state = scene.StateOf(node);
        var candidates = MainFields(history).Except(shownFields).Where(state.Has)
            .OrderBy(field => history.Paths[field].IsTime)
            .ThenBy(field => history.PartsOf(field).Any())
            .ThenByDescending(state.LastChangeOf);

        SortedDictionary<int, string> chosen = [];
        foreach (int field in candidates)
        {
            string value = $"{history.NameOf(field)} = {state.Describe(field, ValueLength)}{LatestItem(state, field)}";
            if (chosen.Values.Sum(other => other.Length) + value.Length <= LineLength)
                chosen.Add(field, value);
        }

        if (chosen.Count == 0)
            return null;
        string when = scene.IsStall ? "At the end" : $"At {Wording.When(scene.Moment)}";
        string text = $"{when}, {scene.Words.Name(node)} had {string.Join(", ", chosen.Values)}.";
        if (history.Steps[state.Moment].Restored is > 0 and int index)
            text += $" It had got a snapshot of index {index}.";
        return new StateFact(text, node, scene.Moment.Id, [.. chosen.Keys]);
    }

    // Of a second server of the same group, only the differences are news: the first one in each field.
    private static StateFact? Compare(FailureScene scene, string node, string other)
    {
        var history = scene.Fields;
        var state = scene.StateOf(node);
        var otherState = scene.StateOf(other);
        var paths = MainFields(history).Where(history.IsComplete)
            .SelectMany(field => state.Differences(field, otherState).Take(1))
            .OrderBy(path => history.AncestryOf(path).Count())
            .Take(DifferencesMax)
            .ToList();
        if (paths.Count == 0)
            return null;
        var values = paths.Select(path =>
            $"{history.NameOf(path)} was {state.Describe(path, ValueLength)} instead of {otherState.Describe(path, ValueLength)}");
        string text = $"On {scene.Words.Name(node)}, unlike on {scene.Words.Name(other)}, {string.Join("; ", values)}.";
        return new StateFact(text, node, scene.Moment.Id, paths);
    }

    private static IEnumerable<int> MainFields(FieldHistory history) => history.Fields
        .Where(field => !history.MainObjectOf(field).IsOfLowerLab)
        .SelectMany(field => Unfold(history, field))
        .Where(field => IsVariable(history, field));

    // An object that has collections is a part of the server, such as its store. Its fields count like those of the server.
    private static IEnumerable<int> Unfold(FieldHistory history, int field)
    {
        var parts = history.PartsOf(field);
        bool hasCollections = !parts.Any(history.IsItem) && parts.SelectMany(history.PartsOf).Any(history.IsItem);
        return hasCollections ? parts : [field];
    }

    // Of a collection that is too long to show, the item that has changed last is the likeliest to matter.
    private static string LatestItem(NodeState state, int field)
    {
        var items = state.PartsOf(field).FindAll(item => !state.History.Paths[item].IsCut);
        if (items.Count == 0 || state.Describe(field, ValueLength) != state.TextOf(field))
            return "";
        int latest = items.MaxBy(state.LastChangeOf);
        return $" (last changed: {state.DescribeItem(latest, ValueLength)})";
    }

    // A field that only constructors set is a setting.
    private static bool IsVariable(FieldHistory history, int field) =>
        history.Nodes.SelectMany(node => history.ChangesOf(node, field)).Any(moment => !history.Steps[moment].IsStart);
}
