using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Turns the results of a <see cref="BackwardSlice"/> into rows of a failure report, which show what the student's code changed
/// and what it read.</summary>
/// <remarks>A <see cref="InputTurn"/> is a node's handling of one input, and a <i>step</i> is a recorded set of changes within a turn. Each
/// changed value is identified by a <i>path</i>; see <see cref="FieldHistory"/>.</remarks>
internal sealed class SliceRows(FailureScene scene)
{
    private readonly FieldHistory _fields = scene.Fields;
    private readonly TurnRows _text = new(scene);

    /// <summary>Describes a step, listing only those of its changes on which the failure depends.</summary>
    public Evidence RowOf(SliceStep step)
    {
        List<FieldChange> changes = [.. step.Paths.SelectMany(path => ChangesIn(step.StepIndex, path)).DistinctBy(change => change.Path)];
        var paths = changes.ConvertAll(change => change.Path);
        var turn = scene.Turns.OfStep(step.StepIndex);
        // If the turn began with a call of a method (Enter), describe that call, which says more than the log index that OfStep may give.
        var row = turn.Input?.Event == EventKind.Enter ? _text.RowOf(turn, changes) : _text.RowOfStep(step.StepIndex, [], []);
        return row with
        {
            // Undoing lets the report mark the row as the likely cause, so it is reserved for a direct dependency.
            Kind = step is { Suspicion: Suspicion.UndoneByOldMessage, Distance: 1 } ? FactKind.Undoing : FactKind.Other,
            Changes = changes,
            FieldPaths = paths,
            Source = _fields.LineThatSets(step.StepIndex, paths),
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
        var changed = turn.StepIndexes.SelectMany(index => _fields.Steps[index].Changes.Keys).SelectMany(_fields.AncestryOf).ToHashSet();
        var shown = reads.Where(read => !changed.Contains(read.Path) && MayHaveDecided(read)).ToList();
        if (shown.Count == 0)
            return row;
        var (text, paths) = new ReadText(_fields).Format([.. shown.OrderBy(read => _fields.Paths[read.Path].IsTime)]);
        return row with { Reads = text, FieldPaths = [.. row.FieldPaths, .. paths] };
    }

    // Times count as noise because they change constantly. They are still shown as reads, since a deadline may have decided the turn.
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
