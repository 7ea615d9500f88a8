namespace Labs.Testing;

/// <summary>Decides on which earlier changes a turn directly depends.</summary>
/// <remarks>For example, a turn reads a counter that a late message has set back from 9 to 2, and that has since grown to 3. The turn
/// depends on the last change, and also on that setback, whose effect has lasted.</remarks>
internal sealed class DependencyRule(FailureScene scene)
{
    // These limit the work in a run with a large state.
    private const int ReadsMax = 60;
    private const int ChangesOfReadMax = 50;

    private readonly FieldHistory _fields = scene.Fields;
    private readonly SuspicionRule _suspicions = new(scene);

    public IEnumerable<Dependency> OfReads(List<FieldRead> reads)
    {
        var telling = reads.Where(read => !scene.Noise.IsNoise(read.Path)).Take(ReadsMax).ToList();
        return telling.Select(LastChangeOf).Concat(telling.Select(LastingSetbackOf)).OfType<Dependency>();
    }

    /// <summary>Lists the restarts that have lost a value which a turn then sets a second time, such as a vote.</summary>
    public IEnumerable<Dependency> LossesReplacedBy(Turn turn)
    {
        if (_suspicions.HasNewRole(turn))
            return [];
        var changes = FieldChange.In(turn, _fields).Where(change => !scene.Noise.IsNoise(change.Path)).Take(ReadsMax);
        var lastChanges = changes.Select(scene.Reads.Replaced).Select(LastChangeOf).OfType<Dependency>();
        return lastChanges.Where(dependency => dependency.Suspicion == Suspicion.LostInRestart);
    }

    // A start matters only if it has lost the value.
    private Dependency? LastChangeOf(FieldRead read)
    {
        if (read.Changes is not [.., int last])
            return null;
        var suspicion = _suspicions.Judge(last, read.Path);
        return _fields.Steps[last].IsStart && suspicion == Suspicion.None ? null : new Dependency(last, read.Path, suspicion);
    }

    // The last change before which a number or a collection was larger than it is now. It counts only if it has undone or lost the value,
    // and if no new role has set the value afresh since.
    private Dependency? LastingSetbackOf(FieldRead read)
    {
        if (SizeOf(read.State, read.Path) is not { } size)
            return null;
        var fromLarger = read.Changes.TakeLast(ChangesOfReadMax).Where(stepIndex => SizeOf(_fields.Before(stepIndex), read.Path) > size);
        if (fromLarger.ToList() is not [.., int fall])
            return null;
        var suspicion = _suspicions.Judge(fall, read.Path);
        if (suspicion is Suspicion.OldMessage or Suspicion.None)
            return null;
        bool isSetAfresh = read.Changes.Where(stepIndex => stepIndex > fall).Select(scene.Turns.At).Any(_suspicions.HasNewRole);
        return isSetAfresh ? null : new Dependency(fall, read.Path, suspicion);
    }

    private long? SizeOf(NodeState state, int path)
    {
        bool isCollection = _fields.PartsOf(path).Any(_fields.IsItem);
        return isCollection ? state.PartsOf(path).Count : FieldChange.NumberIn(state, path);
    }
}

/// <summary>A step's change of one path, on which a turn depends.</summary>
/// <param name="Distance">The number of reads and messages between the step and the start of the slice.</param>
internal sealed record Dependency(int StepIndex, int Path, Suspicion Suspicion, int Distance = 1);
