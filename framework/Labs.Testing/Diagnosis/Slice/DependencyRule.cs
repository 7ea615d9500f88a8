namespace Labs.Testing;

/// <summary>Finds the earlier changes of fields on which a <i>turn</i> (a node's handling of one input) directly depends, so that
/// <see cref="BackwardSlice"/> can trace a failure back to the code that caused it.</summary>
/// <remarks>
/// <para>Usually a read depends just on the last change of its value. But a harmless change can hide a harmful one. Suppose that a late
/// message sets a counter back from 9 to 2, the counter grows to 3, and then a turn reads it. The turn also depends on that
/// <i>rollback</i>, because the counter has not recovered from it.</para>
/// <para>A change is identified by two indexes: its <i>step</i>, an uninterrupted stretch of code within a turn, and the <i>path</i> of the
/// value, such as <c>_log[2].Term</c>. <see cref="SuspicionRule"/> rates each change. <i>Noise</i>, meaning times, tasks and values that
/// keep changing in an idle system, is never followed.</para>
/// </remarks>
internal sealed class DependencyRule(FailureScene scene)
{
    // These limit the work for a submission with a large state. ValuesMax counts the values read, or overwritten, by one turn.
    private const int ValuesMax = 60;
    private const int ChangesPerReadMax = 50;

    private readonly FieldHistory _fields = scene.Fields;
    private readonly SuspicionRule _suspicions = new(scene);

    /// <summary>Lists the changes on which some reads depend, possibly with duplicates.</summary>
    /// <param name="reads">The most important first, because the rest may be cut off.</param>
    public IEnumerable<Dependency> OfReads(List<FieldRead> reads)
    {
        var relevant = reads.Where(read => !scene.Noise.IsNoise(read.Path)).Take(ValuesMax).ToList();
        return relevant.Select(LastChangeOf).Concat(relevant.Select(LastingRollbackOf)).OfType<Dependency>();
    }

    /// <summary>Lists the restarts that lost a value which this turn sets again, as when a node votes a second time.</summary>
    /// <remarks>A turn that gives the node a new role has no such dependencies, because it is expected to initialize fields.</remarks>
    public IEnumerable<Dependency> OfRestartLosses(InputTurn turn)
    {
        if (_suspicions.HasNewRole(turn))
            return [];
        var changes = FieldChange.ListInTurn(turn, _fields).Where(change => !scene.Noise.IsNoise(change.Path)).Take(ValuesMax);
        // Treat each overwritten value as if the turn had read it, and see whether a restart was the last to change it.
        var lastChanges = changes.Select(scene.Reads.OverwrittenValueOf).Select(LastChangeOf).OfType<Dependency>();
        return lastChanges.Where(dependency => dependency.Suspicion == Suspicion.LostInRestart);
    }

    // read.Changes lists the steps that had changed the value before the read, oldest first. A node's start sets all its fields, so a start
    // counts as a dependency only if it is a restart that lost an earlier value.
    private Dependency? LastChangeOf(FieldRead read)
    {
        if (read.Changes is not [.., int last])
            return null;
        var suspicion = _suspicions.Judge(last, read.Path);
        return _fields.Steps[last].IsStart && suspicion == Suspicion.None ? null : new Dependency(last, read.Path, suspicion);
    }

    // Finds a rollback from which a number, or a collection's size, has not recovered by the time of the read. That is the last change that
    // began with a larger value than the one read. In the example above, it is the change from 9 to 2.
    private Dependency? LastingRollbackOf(FieldRead read)
    {
        if (SizeOf(read.State, read.Path) is not { } size)
            return null;
        var fromLarger =
            read.Changes.TakeLast(ChangesPerReadMax).Where(stepIndex => SizeOf(_fields.StateBefore(stepIndex), read.Path) > size);
        if (fromLarger.ToList() is not [.., int rollback])
            return null;
        var suspicion = _suspicions.Judge(rollback, read.Path);
        // Go on only if the value was undone, or lost in a restart. A rollback by a late message is UndoneByOldMessage, whereas OldMessage
        // means that a late message made some other change, such as a deliberate reset.
        if (suspicion is Suspicion.OldMessage or Suspicion.None)
            return null;
        // A later change that came with a new role, such as becoming leader, has reinitialized the value. The rollback is then irrelevant.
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
/// <param name="Distance">The number of reads and messages between the step and the event from which the slice starts.
/// <see cref="BackwardSlice"/> fills it in.</param>
internal sealed record Dependency(int StepIndex, int Path, Suspicion Suspicion, int Distance = 1);
