namespace Labs.Testing;

/// <summary>Finds, for the failure report, the first point at which two replicas of a state machine differ at the same log index.</summary>
/// <remarks>
/// <para>Replicas that have executed the same commands must have equal fields, so the first difference is usually much closer to the bug
/// than the failed check is. A row of the report says, for example, <c>_used[3] is false, but at the same index it was true on server
/// 0</c>. This also exposes a field that is missing from snapshots, because the replica that restores a snapshot then differs from the
/// replica that made it.</para>
/// <para>This class guesses which of the student's fields are replicated, and words the result. <see cref="ReplicaComparison"/> does the
/// comparison. A <i>path</i> is a number that identifies a field or anything nested in it. A <i>step</i> is a recorded set of changes to
/// one node's fields. It carries two log indexes, each 0 if there is none: <c>Applied</c> is the last index that the node has been given,
/// and <c>Restored</c> is that of the last snapshot it was given.</para>
/// </remarks>
internal sealed class ReplicaFinder(FailureScene scene)
{
    private const int OtherPathsMax = 2;

    private readonly FieldHistory _fields = scene.Fields;

    public IEnumerable<Evidence> Find()
    {
        if (!scene.IsFailedCheck)
            yield break;
        List<int> fields = [.. _fields.TopLevelFields.Where(IsReplicated)];
        if (FirstDifferenceIn(fields) is not { } first)
            yield break;
        // The kind Divergence lets the report mark this row as the likely cause.
        yield return DescribeDifference(first) with { Kind = FactKind.Divergence };

        // The first difference may be harmless, as in a counter, and hide the real one. So search the remaining fields, too.
        if (FirstDifferenceIn([.. fields.Except(first.Paths.Select(_fields.FieldOf))]) is { } second)
            yield return DescribeDifference(second);
    }

    // Whether a top-level field is part of the replicated state. The student may use one class as both server and state machine, so some of
    // its fields are local: the server's id, which never changes, or the waiting callers, which change outside of commands. A field
    // therefore counts only if all of these hold:
    // - It belongs to a state machine object, and the recording left out none of its parts.
    // - It holds no task or channel.
    // - Over two thirds of its changes happen in methods of the lab's interface (step.Method), such as the one that executes commands.
    private bool IsReplicated(int field)
    {
        bool holdsTask = _fields.TreeOf(field).Any(path => _fields.Paths[path].IsWait);
        if (!_fields.MainObjectOf(field).IsMachine || !_fields.HasAllPartsRecorded(field) || holdsTask)
            return false;
        var changes = _fields.Nodes.SelectMany(node => _fields.StepsThatChange(node, field)).Select(stepIndex => _fields.Steps[stepIndex]);
        var sinceFirstIndex = changes.Where(step => step.Applied != 0 && !step.IsStart).ToList();
        return 3 * sinceFirstIndex.Count(step => step.Method is not null) > 2 * sinceFirstIndex.Count;
    }

    // Returns the earliest difference in these fields within any group of servers, or null if the replicas agree.
    private Difference? FirstDifferenceIn(List<int> fields)
    {
        if (fields.Count == 0)
            return null;
        var comparedPaths = fields.SelectMany(_fields.TreeOf).Where(path => !_fields.Paths[path].IsTime).ToHashSet();
        var groups = _fields.Nodes.GroupBy(TracedEvents.GroupOf, (_, servers) => new ReplicaComparison(scene, servers, comparedPaths));
        var first = groups.Select(group => group.FirstDivergence()).OfType<DivergentStates>().MinBy(states => states.Later.StepIndex);
        if (first is null)
            return null;

        var earlier = _fields.StateAfter(first.Earlier.StepIndex);
        var later = _fields.StateAfter(first.Later.StepIndex);
        List<int> paths = [.. fields.SelectMany(field => later.Differences(field, earlier)).OrderByDescending(IsAboutFailure)];
        return paths.Count == 0 ? null : new Difference(earlier, later, paths);
    }

    // Whether a path lies inside the item for the failed operation's key, such as _table["k"], or inside the item for the key's shard.
    private bool IsAboutFailure(int path) =>
        scene.Key is { } key && _fields.AncestryOf(path).Any(outer => key.IsEntry(outer) || key.IsEntryOfShard(outer));

    // Makes the row for the step that led to the later of the two states.
    private Evidence DescribeDifference(Difference difference)
    {
        var (earlier, later, paths) = difference;
        int path = paths[0];
        string where = earlier.Node == later.Node ? "before its restart" : $"on {scene.Formatter.NameNode(earlier.Node)}";
        string comparison = $"{_fields.NameOf(path)} is {later.DescribeBeside(path, earlier)}, "
            + $"but at the same index it was {earlier.DescribeBeside(path, later)} {where}{SnapshotClause(earlier)}";
        // RowOfStep says what made the code run, such as: runs Apply("a") at index 4. The comparison is printed below that text. Setting
        // StepIndex and clearing Input makes the report merge this row only with rows about the same step.
        var row = new TurnRows(scene).RowOfStep(later.StepIndex, [comparison, .. NameOtherPaths(paths)], [path]);
        string text = DescribeHowReached(later, row.Text);
        return row with { Text = text, StepIndex = later.StepIndex, Input = null, Origin = EvidenceOrigin.TestedLab };
    }

    private string DescribeHowReached(NodeState state, string textOfStep) => _fields.Steps[state.StepIndex] switch
    {
        var step when step.Restored == step.Applied => $"restores a snapshot of index {step.Restored}",
        { Method: null } step => $"reaches index {step.Applied}{SnapshotClause(state)}",
        _ => textOfStep + SnapshotClause(state),
    };

    private string SnapshotClause(NodeState state) =>
        _fields.Steps[state.StepIndex].Restored is > 0 and int index ? $", after a snapshot of index {index}" : "";

    // Names further differences, one for each member: after _items[0].Count, another field is more informative than _items[1].Count.
    private IEnumerable<string> NameOtherPaths(List<int> paths)
    {
        List<string> names = [.. paths.DistinctBy(_fields.ShapeOf).Skip(1).Take(OtherPathsMax).Select(_fields.NameOf)];
        return names.Count == 0 ? [] : [$"also different: {TraceText.List(names)}"];
    }

    /// <summary>Two states at the same log index, in the order in which the run reached them.</summary>
    /// <param name="Paths">The values that differ, starting with those that belong to the failed operation's key or shard.</param>
    private sealed record Difference(NodeState Earlier, NodeState Later, List<int> Paths);
}
