namespace Labs.Testing;

/// <summary>Defines the data dependencies that <see cref="BackwardSlice"/> follows: the earlier changes of fields on which a
/// <see cref="InputTurn"/> (a node's handling of one input) directly depends.</summary>
/// <remarks>
/// <para>Usually a read depends just on the last change of its value. But a harmless change can hide a harmful one. Suppose that a late
/// message sets a counter back from 9 to 2, the counter grows to 3, and then a turn reads it. The turn also depends on that
/// <i>rollback</i>, because the counter has not recovered from it.</para>
/// <para>A change is identified by its <i>step</i> and the <i>path</i> of the value; see <see cref="FieldHistory"/>.</para>
/// </remarks>
internal sealed class DependencyRule(FailureScene scene)
{
    // These limit the work for a submission with a large state.
    private const int ReadsMax = 60;
    private const int ChangesPerReadMax = 50;

    private readonly FieldHistory _fields = scene.Fields;
    private readonly SuspicionRule _suspicions = new(scene);

    /// <summary>Lists the changes on which some reads depend. Pass the most important reads first, as the rest may be cut off.</summary>
    public IEnumerable<Dependency> OfReads(List<FieldRead> reads)
    {
        var relevant = reads.Where(read => !scene.Noise.IsNoise(read.Path)).Take(ReadsMax).ToList();
        return relevant.Select(LastChangeOf).Concat(relevant.Select(LastingRollbackOf)).OfType<Dependency>();
    }

    /// <summary>Lists the restarts that lost a value which this turn sets again, as when a node votes a second time.</summary>
    /// <remarks>A turn that gives the node a new role has no such dependencies, because it is expected to initialize fields.</remarks>
    public IEnumerable<Dependency> OfRestartLosses(InputTurn turn)
    {
        if (_suspicions.HasNewRole(turn))
            return [];
        var changes = FieldChange.ListInTurn(turn, _fields).Where(change => !scene.Noise.IsNoise(change.Path)).Take(ReadsMax);
        var lastChanges = changes.Select(scene.Reads.OverwrittenValueOf).Select(LastChangeOf).OfType<Dependency>();
        return lastChanges.Where(dependency => dependency.Suspicion == Suspicion.LostInRestart);
    }

    // A node's start sets all its fields, so it counts as a dependency only if it lost the value.
    private Dependency? LastChangeOf(FieldRead read)
    {
        if (read.Changes is not [.., int last])
            return null;
        var suspicion = _suspicions.Judge(last, read.Path);
        return _fields.Steps[last].IsStart && suspicion == Suspicion.None ? null : new Dependency(last, read.Path, suspicion);
    }

    // Finds the last change before which a number or a collection was larger than it is at the read. That change counts only if
    // SuspicionRule judges that it undid or lost the value, and if no change of role has reinitialized the value since.
    private Dependency? LastingRollbackOf(FieldRead read)
    {
        if (SizeOf(read.State, read.Path) is not { } size)
            return null;
        var fromLarger =
            read.Changes.TakeLast(ChangesPerReadMax).Where(stepIndex => SizeOf(_fields.StateBefore(stepIndex), read.Path) > size);
        if (fromLarger.ToList() is not [.., int rollback])
            return null;
        var suspicion = _suspicions.Judge(rollback, read.Path);
        if (suspicion is Suspicion.OldMessage or Suspicion.None)
            return null;
        bool isSetAfresh = read.Changes.Where(stepIndex => stepIndex > rollback).Select(scene.Turns.OfStep).Any(_suspicions.HasNewRole);
        return isSetAfresh ? null : new Dependency(rollback, read.Path, suspicion);
    }

    // Returns the number of items of a collection, or the value of an integer; null for anything else.
    private long? SizeOf(NodeState state, int path)
    {
        bool isCollection = _fields.PartsOf(path).Any(_fields.IsItem);
        return isCollection ? state.PartsOf(path).Count : FieldChange.NumberIn(state, path);
    }
}

/// <summary>One step's change of one value, on which a turn depends.</summary>
/// <param name="Distance">The number of reads and messages between the step and the event from which the slice starts.</param>
internal sealed record Dependency(int StepIndex, int Path, Suspicion Suspicion, int Distance = 1);
