namespace Labs.Testing;

/// <summary>States where two state machines of a group first differ at the same index. That includes all that a snapshot lacks.</summary>
internal sealed class ReplicaFacts(FailureScene scene)
{
    private const int FactsMax = 2;
    private const int OthersMax = 2;
    private const int ValueLength = 60;

    private readonly FieldHistory _fields = scene.Fields;

    /// <summary>Finds the first difference. It may be harmless, such as a counter, so the first one in other fields follows.</summary>
    public IEnumerable<StateFact> Find()
    {
        List<int> fields = [.. _fields.Fields.Where(IsReplicated)];
        for (int count = 0; count < FactsMax && fields.Count > 0; count++)
        {
            if (FirstParting(fields) is not { } parting)
                yield break;
            var later = _fields.After(parting.Later.Moment);
            var earlier = _fields.After(parting.Earlier.Moment);
            List<int> paths = [.. fields.SelectMany(field => later.Differences(field, earlier)).OrderByDescending(IsAboutFailure)];
            if (paths.Count == 0)
                yield break;
            yield return Describe(count == 0 ? "Replicas first differ" : "They also differ", later, earlier, paths);
            fields.RemoveAll(paths.Select(_fields.FieldOf).ToHashSet().Contains);
        }
    }

    // One class may be both server and machine. Its number never changes, and its waiting callers come and go in other code.
    private bool IsReplicated(int field)
    {
        if (!_fields.MainObjectOf(field).IsMachine || !_fields.IsComplete(field))
            return false;
        if (_fields.TreeOf(field).Any(path => _fields.Paths[path].IsWait))
            return false;
        var steps = _fields.Nodes.SelectMany(node => _fields.ChangesOf(node, field)).Select(moment => _fields.Steps[moment]).ToList();
        steps.RemoveAll(step => step.Applied == 0 || step.IsStart);
        return 3 * steps.Count(step => step.Method is not null) > 2 * steps.Count;
    }

    private Parting? FirstParting(List<int> fields)
    {
        var compared = fields.SelectMany(_fields.TreeOf).Where(path => !_fields.Paths[path].IsTime).ToHashSet();
        return _fields.Nodes.GroupBy(TracedEvents.GroupOf)
            .Select(servers => new ReplicaGroup(scene, servers, compared).FirstParting())
            .OfType<Parting>()
            .MinBy(parting => parting.Later.Moment);
    }

    private bool IsAboutFailure(int path) =>
        _fields.AncestryOf(path).Any(outer => scene.IsEntryOfKey(outer) || scene.IsEntryOfShard(outer));

    private StateFact Describe(string opening, NodeState later, NodeState earlier, List<int> paths)
    {
        var step = _fields.Steps[later.Moment];
        string other = earlier.Node == later.Node ? "before its restart" : $"on {scene.Words.Name(earlier.Node)}";
        string text = $"{opening} at index {step.Applied}, at {StepText.When(step)}: {_fields.FullNameOf(paths[0])} "
            + $"is {later.Describe(paths[0], ValueLength)} on {scene.Words.Name(later.Node)}{Snapshot(later)}, "
            + $"but was {earlier.Describe(paths[0], ValueLength)} {other}{Snapshot(earlier)}.";
        return new StateFact(text + Others(paths) + Command(later, earlier), step.Node, step.Event, [paths[0]]);
    }

    private string Snapshot(NodeState state) =>
        _fields.Steps[state.Moment].Restored is > 0 and int index ? $" (which had got a snapshot of index {index})" : "";

    // The command at the index, unless a snapshot or a restart has brought one of the machines there.
    private string Command(NodeState later, NodeState earlier)
    {
        var steps = new[] { later, earlier }.Select(state => _fields.Steps[state.Moment]).ToList();
        if (steps.Exists(step => step.IsStart || step.Restored == step.Applied))
            return "";
        var change = steps.Find(step => step.Changes.Count > 0);
        string? occasion = change is null ? null : StepText.Occasion(change, scene.Index);
        return occasion is null ? "" : $" The last change on {scene.Words.Name(change!.Node)} came {occasion}.";
    }

    // Another field says more than the same field of another item.
    private string Others(List<int> paths)
    {
        var kinds = paths.DistinctBy(path => string.Join('.', _fields.AncestryOf(path).Select(NameUnlessItem)));
        List<string> names = [.. kinds.Union(paths).Skip(1).Take(OthersMax).Select(_fields.NameOf)];
        int rest = paths.Count - 1 - names.Count;
        if (rest > 0)
            names.Add($"{rest} more");
        return names.Count == 0 ? "" : $" Also different: {TraceText.List(names)}.";
    }

    private string NameUnlessItem(int path) => _fields.IsItem(path) ? "" : _fields.Paths[path].Name;
}
