namespace Labs.Testing;

/// <summary>Finds where two state machines of a group first differ at the same index. That includes all that a snapshot lacks.</summary>
/// <remarks>For example: <c>_used[3] is false, but at the same index it was true on server 0</c>.</remarks>
internal sealed class ReplicaFinder(FailureScene scene)
{
    private const int FactsMax = 2;
    private const int OthersMax = 2;

    private readonly FieldHistory _fields = scene.Fields;

    /// <summary>Finds the first difference. It may be harmless, such as a counter, so the first one in other fields follows.</summary>
    public IEnumerable<Evidence> Find()
    {
        if (!scene.IsFailedCheck)
            yield break;
        List<int> fields = [.. _fields.Fields.Where(IsReplicated)];
        for (int count = 0; count < FactsMax && fields.Count > 0; count++)
        {
            if (FirstParting(fields) is not { } parting)
                yield break;
            var later = _fields.After(parting.Later.StepIndex);
            var earlier = _fields.After(parting.Earlier.StepIndex);
            List<int> paths = [.. fields.SelectMany(field => later.Differences(field, earlier)).OrderByDescending(IsAboutFailure)];
            if (paths.Count == 0)
                yield break;
            yield return Describe(later, earlier, paths) with { Kind = count == 0 ? FactKind.Divergence : FactKind.Other };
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
        var steps = _fields.Nodes.SelectMany(node => _fields.ChangesOf(node, field)).Select(stepIndex => _fields.Steps[stepIndex])
            .ToList();
        steps.RemoveAll(step => step.Applied == 0 || step.IsStart);
        return 3 * steps.Count(step => step.Method is not null) > 2 * steps.Count;
    }

    private Parting? FirstParting(List<int> fields)
    {
        var compared = fields.SelectMany(_fields.TreeOf).Where(path => !_fields.Paths[path].IsTime).ToHashSet();
        return _fields.Nodes.GroupBy(TracedEvents.GroupOf)
            .Select(servers => new ReplicaGroup(scene, servers, compared).FirstParting())
            .OfType<Parting>()
            .MinBy(parting => parting.Later.StepIndex);
    }

    private bool IsAboutFailure(int path) =>
        scene.Key is { } key && _fields.AncestryOf(path).Any(outer => key.IsEntry(outer) || key.IsEntryOfShard(outer));

    private Evidence Describe(NodeState later, NodeState earlier, List<int> paths)
    {
        var step = _fields.Steps[later.StepIndex];
        int path = paths[0];
        string other = earlier.Node == later.Node ? "before its restart" : $"on {scene.Words.Name(earlier.Node)}";
        string difference = $"{_fields.NameOf(path)} is {later.DescribeBeside(path, earlier)}, "
            + $"but at the same index it was {earlier.DescribeBeside(path, later)} {other}{Snapshot(earlier)}";
        var evidence = new TurnText(scene).OfStep(later.StepIndex, [difference, .. Others(paths)], [path]);
        evidence = evidence with { StepIndex = later.StepIndex, Input = null, Origin = EvidenceOrigin.TestedLab };
        if (step.Restored == step.Applied)
            return evidence with { Text = $"restores a snapshot of index {step.Restored}" };
        string text = step.Method is null ? $"reaches index {step.Applied}" : evidence.Text;
        return evidence with { Text = text + Snapshot(later) };
    }

    private string Snapshot(NodeState state) =>
        _fields.Steps[state.StepIndex].Restored is > 0 and int index ? $", after a snapshot of index {index}" : "";

    // Another field says more than the same field of another item.
    private IEnumerable<string> Others(List<int> paths)
    {
        List<string> names = [.. paths.DistinctBy(_fields.ShapeOf).Skip(1).Take(OthersMax).Select(_fields.NameOf)];
        return names.Count == 0 ? [] : [$"also different: {TraceText.List(names)}"];
    }
}
