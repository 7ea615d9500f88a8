namespace Labs.Testing;

/// <summary>Lists the main fields of the server that has answered wrongly, or of the nodes that are stuck.</summary>
internal static class NodeFacts
{
    private const int StuckNodesMax = 2;
    private const int LineLength = 280;
    private const int ValueLength = 64;

    public static IEnumerable<StateFact> Of(FailureScene scene, IReadOnlyList<StateFact> alreadyShown)
    {
        var shown = alreadyShown.Where(fact => fact.Event == scene.Moment.Id || fact.Paths.Any(scene.IsEntryOfKey))
            .SelectMany(fact => fact.Paths);
        var shownFields = shown.SelectMany(scene.Fields.AncestryOf).ToHashSet();
        // The facts about a shard already say where the client looks for it.
        string? covered = scene.Shard is null ? null : scene.Operation!.Begin.Node;
        var nodes = scene.Nodes.Where(node => node != covered && scene.IsUp(node)).Take(scene.IsStall ? StuckNodesMax : 1);
        return nodes.Select(node => Describe(scene, node, shownFields)).OfType<StateFact>();
    }

    private static StateFact? Describe(FailureScene scene, string node, HashSet<int> shownFields)
    {
        var history = scene.Fields;
        var state = scene.StateOf(node);
        var candidates = history.Fields.SelectMany(field => Unfold(history, field)).Except(shownFields)
            .Where(field => state.Has(field) && !history.MainObjectOf(field).IsOfLowerLab && IsVariable(history, field))
            .OrderBy(field => history.Paths[field].IsTime)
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
