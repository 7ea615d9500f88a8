namespace Labs.Testing;

/// <summary>Finds, for the failure report, the first point at which two replicas of a state machine differ at the same log index.</summary>
/// <remarks>
/// <para>Replicas that have executed the same commands must have equal fields, so their first difference is usually much closer to the bug
/// than the failed check is. For example, a student forgets <c>_used</c> in the snapshot. The report then says that server 1 <c>restores a
/// snapshot of index 4</c>, and that <c>_used[3] is false, but at the same index it was true on server 0</c>.</para>
/// <para>1. <see cref="IsReplicated"/> guesses which of the student's fields ought to be equal on all replicas.</para>
/// <para>2. <see cref="FirstDifferenceIn"/> has <see cref="ReplicaComparison"/> compare those fields, and lists what differs.</para>
/// <para>3. <see cref="DescribeDifference"/> words the report's row, and <see cref="DescribeOrigins"/> adds the steps behind both
/// values.</para>
/// <para>A <i>path</i> is a number that identifies a field or anything nested in it, such as <c>_used[3]</c>. A <i>step</i> is a recorded
/// set of changes to one node's fields.</para>
/// <para>The guess is the risky part: if it accepts a field that is local to a server, the report blames correct code. Run
/// <c>StateFactTests</c> after a change.</para>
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
        foreach (var row in DescribeOrigins(first))
            yield return row;

        // The first difference may be harmless, as in a counter, and hide the real one. So search the remaining fields, too.
        if (FirstDifferenceIn([.. fields.Except(first.Paths.Select(_fields.FieldOf))]) is not { } second)
            yield break;
        yield return DescribeDifference(second);
        foreach (var row in DescribeOrigins(second))
            yield return row with { Relevance = Relevance.Background };
    }

    // Whether a top-level field is part of the replicated state. The student may use one class as both server and state machine, so some of
    // its fields are local, such as the server's id or the waiting callers.
    private bool IsReplicated(int field)
    {
        // The field must belong to a state machine and be recorded in full. Nothing nested in it may be a task or a channel (IsWait).
        bool holdsTask = _fields.TreeOf(field).Any(path => _fields.Paths[path].IsWait);
        if (!_fields.MainObjectOf(field).IsMachine || !_fields.HasAllPartsRecorded(field) || holdsTask)
            return false;
        var changes = _fields.Nodes.SelectMany(node => _fields.StepsThatChange(node, field)).Select(stepIndex => _fields.Steps[stepIndex]);
        // Ignore initialization: the changes at start-up, and those before the node was given its first log index (Applied is 0).
        var changesInService = changes.Where(step => step.Applied != 0 && !step.IsStart).ToList();
        // Replicated state changes in methods of the lab's interface (step.Method), such as the one that executes commands. Two thirds is a
        // heuristic that tolerates some other changes. A field that never changes, such as the id, is rejected because 0 > 0 is false.
        return 3 * changesInService.Count(step => step.Method is not null) > 2 * changesInService.Count;
    }

    // Returns the earliest difference in these fields within any group of servers, or null if the replicas agree.
    private Difference? FirstDifferenceIn(List<int> fields)
    {
        if (fields.Count == 0)
            return null;
        // Compare everything nested in the fields except times, because each replica executes a command at a different time.
        var comparedPaths = fields.SelectMany(_fields.TreeOf).Where(path => !_fields.Paths[path].IsTime).ToHashSet();
        var groups = _fields.Nodes.GroupBy(TracedEvents.GroupOf, (_, servers) => new ReplicaComparison(scene, servers, comparedPaths));
        var first = groups.Select(group => group.FirstDivergence()).OfType<DivergentStates>().MinBy(states => states.Later.StepIndex);
        if (first is null)
            return null;

        // The comparison knows only hashes of whole states, so find the values that differ. Without one, the row would have nothing to
        // name.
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
        // The row's text says what made the code run. The first list gives the lines below the text, and the second picks the source line.
        var row = new TurnRows(scene).RowOfStep(later.StepIndex, [comparison, .. NameOtherPaths(paths)], [path]);
        string text = DescribeHowReached(later, row.Text);
        // Rows with equal StepIndex are merged, as are other rows with equal Input (the triggering message). One message can bring many
        // commands, so tie this row to its step. TestedLab says that the text reveals nothing of our solution of an earlier lab.
        return row with { Text = text, StepIndex = later.StepIndex, Input = null, Origin = EvidenceOrigin.TestedLab };
    }

    // Either server can be the wrong one, so show how each got its value. The later state's own step has a row already. But that state is
    // the first to differ, so its snapshot matters even if a command has changed the value since.
    private IEnumerable<Evidence> DescribeOrigins(Difference difference)
    {
        var (earlier, later, paths) = difference;
        foreach (var state in (NodeState[])[earlier, later])
        {
            var last = _fields.Steps[state.StepIndex];
            var setters = _fields.StepsThatChange(state.Node, paths[0]).FindAll(stepIndex => stepIndex <= state.StepIndex
                && _fields.Steps[stepIndex] is { IsStart: false } step && step.Incarnation == last.Incarnation);
            if (setters is [.., int setter] && setter != later.StepIndex)
            {
                var change = FieldChange.InStep(setter, paths[0], _fields);
                yield return new TurnRows(scene).RowOfStep(setter, details: [], [paths[0]]) with { Changes = [change] };
            }

            bool isSetByCommand = setters.Count > 0 && _fields.Steps[setters[^1]].Applied > last.Restored;
            if ((state == later || !isSetByCommand) && new SnapshotRows(scene).LastRestore(state) is { } restore)
                yield return restore;
        }
    }

    private string DescribeHowReached(NodeState state, string textOfStep) => _fields.Steps[state.StepIndex] switch
    {
        // The last index that the node was given (Applied) is that of a snapshot. Both can't be 0, because index 0 is never compared.
        var step when step.Restored == step.Applied => $"restores a snapshot of index {step.Restored}",
        // The step didn't begin with a method of the lab's interface, so there is no call to name.
        { Method: null } step => $"reaches index {step.Applied}{SnapshotClause(state)}",
        // For example: runs Apply("a") at index 4.
        _ => textOfStep + SnapshotClause(state),
    };

    private string SnapshotClause(NodeState state) =>
        _fields.Steps[state.StepIndex].Restored is > 0 and int index ? $", after a snapshot of index {index}" : "";

    // Names a few more of the differing values. Paths that differ only in an index (equal ShapeOf) count once: after _items[0].Count,
    // another field is more informative than _items[1].Count.
    private IEnumerable<string> NameOtherPaths(List<int> paths)
    {
        List<string> names = [.. paths.DistinctBy(_fields.ShapeOf).Skip(1).Take(OtherPathsMax).Select(_fields.NameOf)];
        return names.Count == 0 ? [] : [$"also different: {TraceText.List(names)}"];
    }

    /// <summary>Two states at the same log index, in the order in which the run reached them.</summary>
    /// <param name="Paths">The values that differ, starting with those that belong to the failed operation's key or shard.</param>
    private sealed record Difference(NodeState Earlier, NodeState Later, List<int> Paths);
}
