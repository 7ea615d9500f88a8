using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Turns the results of a <see cref="BackwardSlice"/> into rows of a failure report, which show what the student's code changed
/// and what it read.</summary>
/// <remarks>A <i>turn</i> is a node's handling of one input, and a <i>step</i> is a recorded set of changes within a turn. A <i>path</i> is
/// a number that identifies a field or anything nested in it. A row's text says what made the code run, such as <c>gets Push(Number=7) from
/// server 1</c>, and its reads and changes are printed below that.</remarks>
internal sealed class SliceRows(FailureScene scene)
{
    private readonly FieldHistory _fields = scene.Fields;
    private readonly TurnRows _turnRows = new(scene);

    /// <summary>Describes a step, listing only those of its changes on which the failure depends.</summary>
    public Evidence RowOf(SliceStep step)
    {
        List<FieldChange> changes = [.. step.Paths.SelectMany(path => ChangesIn(step.StepIndex, path)).DistinctBy(change => change.Path)];
        var paths = changes.ConvertAll(change => change.Path);
        var turn = scene.Turns.OfStep(step.StepIndex);
        // Get the row's text. RowOfStep names the command and its log index if the step executed one, and otherwise the turn's input. But
        // if the turn began with a call of a method (Enter), that call says more.
        var row = turn.Input?.Event == EventKind.Enter ? _turnRows.RowOf(turn, changes) : _turnRows.RowOfStep(step.StepIndex, [], []);
        return row with
        {
            // The kind Undoing lets the report mark the row as the likely cause. So it is reserved for a late or duplicate message that set
            // back a value which the failing turn itself read (distance 1).
            Kind = step is { Suspicion: Suspicion.UndoneByOldMessage, Distance: 1 } ? FactKind.Undoing : FactKind.Other,
            Changes = changes,
            FieldPaths = paths,
            Sources = changes.Count > 0 ? changes[0].Lines : [],
        };
    }

    /// <summary>Describes a step like <see cref="RowOf"/>, and adds the values that its turn had read by the end of the step.</summary>
    public Evidence WithReads(SliceStep step)
    {
        var turn = scene.Turns.OfStep(step.StepIndex);
        return WithReads(RowOf(step), turn, scene.Reads.UpToStep(step.StepIndex, turn));
    }

    /// <summary>Adds a turn's reads to its row, with times last. Returns the row unchanged if no read is worth showing.</summary>
    /// <remarks>A value that the turn also changed is omitted, because it is unknown whether the code read the old value or the new
    /// one.</remarks>
    public Evidence WithReads(Evidence row, InputTurn turn, IEnumerable<FieldRead> reads)
    {
        // AncestryOf adds the paths that contain each changed path, so a change of _log[2] also counts as a change of _log.
        var changed = turn.StepIndexes.SelectMany(index => _fields.Steps[index].Changes.Keys).SelectMany(_fields.AncestryOf).ToHashSet();
        var shown = reads.Where(read => !changed.Contains(read.Path) && MayHaveDecided(read)).ToList();
        if (shown.Count == 0)
            return row;
        var (text, paths) = new ReadText(_fields).Format([.. shown.OrderBy(read => _fields.Paths[read.Path].IsTime)]);
        return row with { Reads = text, FieldPaths = [.. row.FieldPaths, .. paths] };
    }

    // Noise is what changes constantly: times, tasks, and the likes of heartbeat counters. Of these, only times are shown as reads, since a
    // deadline may have decided the turn.
    private bool MayHaveDecided(FieldRead read) => _fields.Paths[read.Path].IsTime || !scene.Noise.IsNoise(read.Path);

    // A collection is recorded as its size, so it looks unchanged if only an item changed. In that case, list the parts that differ.
    private IEnumerable<FieldChange> ChangesIn(int stepIndex, int path)
    {
        var before = _fields.StateBefore(stepIndex);
        var after = _fields.StateAfter(stepIndex);
        IEnumerable<int> changed = before.TextOf(path) == after.TextOf(path) ? after.Differences(path, before) : [path];
        return changed.Select(part => new FieldChange(part, before, after));
    }
}
