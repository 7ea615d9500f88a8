namespace Labs.Testing;

/// <summary>Finds where two state machines of a group first differ, although they have reached the same index of the log.</summary>
/// <remarks>For example: <c>_used[3] is false, but at the same index it was true on server 0</c>. This also finds a field that a snapshot
/// lacks, because a machine that has restored the snapshot then differs from the one that has made it.</remarks>
internal sealed class ReplicaFinder(FailureScene scene)
{
    private const int OtherPathsMax = 2;

    private readonly FieldHistory _fields = scene.Fields;

    public IEnumerable<Evidence> Find()
    {
        if (!scene.IsFailedCheck)
            yield break;
        List<int> fields = [.. _fields.Fields.Where(IsReplicated)];
        if (FirstDifferenceIn(fields) is not { } first)
            yield break;
        yield return RowOf(first) with { Kind = FactKind.Divergence };

        // That difference may be harmless, such as a counter, so the first one in the other fields follows.
        if (FirstDifferenceIn([.. fields.Except(first.Paths.Select(_fields.FieldOf))]) is { } second)
            yield return RowOf(second);
    }

    // One class may be both server and machine. Its number never changes, and its waiting callers come and go in other code. So a field
    // is replicated only if it holds no task, and if calls of the contract, such as commands, make over two thirds of its changes.
    private bool IsReplicated(int field)
    {
        bool holdsTask = _fields.TreeOf(field).Any(path => _fields.Paths[path].IsWait);
        if (!_fields.MainObjectOf(field).IsMachine || !_fields.IsComplete(field) || holdsTask)
            return false;
        var changes = _fields.Nodes.SelectMany(node => _fields.ChangesOf(node, field)).Select(stepIndex => _fields.Steps[stepIndex]);
        var sinceFirstIndex = changes.Where(step => step.Applied != 0 && !step.IsStart).ToList();
        return 3 * sinceFirstIndex.Count(step => step.Method is not null) > 2 * sinceFirstIndex.Count;
    }

    private Difference? FirstDifferenceIn(List<int> fields)
    {
        if (fields.Count == 0)
            return null;
        var compared = fields.SelectMany(_fields.TreeOf).Where(path => !_fields.Paths[path].IsTime).ToHashSet();
        var groups = _fields.Nodes.GroupBy(TracedEvents.GroupOf, (_, servers) => new ReplicaGroup(scene, servers, compared));
        var first = groups.Select(group => group.FirstDivergence()).OfType<DivergentStates>().MinBy(states => states.Later.StepIndex);
        if (first is null)
            return null;

        var earlier = _fields.After(first.Earlier.StepIndex);
        var later = _fields.After(first.Later.StepIndex);
        List<int> paths = [.. fields.SelectMany(field => later.Differences(field, earlier)).OrderByDescending(IsAboutFailure)];
        return paths.Count == 0 ? null : new Difference(earlier, later, paths);
    }

    private bool IsAboutFailure(int path) =>
        scene.Key is { } key && _fields.AncestryOf(path).Any(outer => key.IsEntry(outer) || key.IsEntryOfShard(outer));

    // The row of the step that has led to the later state.
    private Evidence RowOf(Difference difference)
    {
        var (earlier, later, paths) = difference;
        int path = paths[0];
        string where = earlier.Node == later.Node ? "before its restart" : $"on {scene.Words.Name(earlier.Node)}";
        string comparison = $"{_fields.NameOf(path)} is {later.DescribeBeside(path, earlier)}, "
            + $"but at the same index it was {earlier.DescribeBeside(path, later)} {where}{AfterSnapshot(earlier)}";
        var row = new TurnText(scene).OfStep(later.StepIndex, [comparison, .. OtherPaths(paths)], [path]);
        string text = HowReached(later, row.Text);
        return row with { Text = text, StepIndex = later.StepIndex, Input = null, Origin = EvidenceOrigin.TestedLab };
    }

    private string HowReached(NodeState state, string textOfStep) => _fields.Steps[state.StepIndex] switch
    {
        var step when step.Restored == step.Applied => $"restores a snapshot of index {step.Restored}",
        { Method: null } step => $"reaches index {step.Applied}{AfterSnapshot(state)}",
        _ => textOfStep + AfterSnapshot(state),
    };

    private string AfterSnapshot(NodeState state) =>
        _fields.Steps[state.StepIndex].Restored is > 0 and int index ? $", after a snapshot of index {index}" : "";

    // Another field says more than the same field of another item.
    private IEnumerable<string> OtherPaths(List<int> paths)
    {
        List<string> names = [.. paths.DistinctBy(_fields.ShapeOf).Skip(1).Take(OtherPathsMax).Select(_fields.NameOf)];
        return names.Count == 0 ? [] : [$"also different: {TraceText.List(names)}"];
    }

    /// <param name="Paths">The values that differ, those of the failure's key or shard first.</param>
    private sealed record Difference(NodeState Earlier, NodeState Later, List<int> Paths);
}
