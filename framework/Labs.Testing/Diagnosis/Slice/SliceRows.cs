using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Makes the row for a step of a slice, and adds to a row the values that its turn has read.</summary>
internal sealed class SliceRows(FailureScene scene)
{
    private readonly FieldHistory _fields = scene.Fields;
    private readonly TurnText _text = new(scene);

    /// <summary>Describes a step with only those changes on which the failure depends.</summary>
    public Evidence Of(SliceStep step)
    {
        List<FieldChange> changes = [.. step.Paths.SelectMany(path => ChangesIn(step.StepIndex, path)).DistinctBy(change => change.Path)];
        var paths = changes.ConvertAll(change => change.Path);
        var turn = scene.Turns.At(step.StepIndex);
        // A call of the suite says more than the index at which it came.
        var row = turn.Input?.Event == EventKind.Enter ? _text.Of(turn, changes) : _text.OfStep(step.StepIndex, [], []);
        return row with
        {
            Kind = step is { Suspicion: Suspicion.UndoneByOldMessage, Distance: 1 } ? FactKind.Undoing : FactKind.Other,
            Changes = changes,
            Paths = paths,
            Source = _fields.LineThatSets(step.StepIndex, paths),
        };
    }

    public Evidence WithReads(SliceStep step)
    {
        var turn = scene.Turns.At(step.StepIndex);
        return WithReads(Of(step), turn, scene.Reads.UpToStep(step.StepIndex, turn));
    }

    /// <summary>Adds a turn's reads to its row, times last. Returns the same row if none is worth showing.</summary>
    /// <remarks>A value that the turn has changed may have been read before or after that, so only its change is shown.</remarks>
    public Evidence WithReads(Evidence row, Turn turn, IEnumerable<FieldRead> reads)
    {
        var changed = turn.StepIndexes.SelectMany(index => _fields.Steps[index].Changes.Keys).SelectMany(_fields.AncestryOf).ToHashSet();
        var shown = reads.Where(read => !changed.Contains(read.Path) && MayHaveDecided(read)).ToList();
        if (shown.Count == 0)
            return row;
        var (text, paths) = new ReadText(_fields).Of([.. shown.OrderBy(read => _fields.Paths[read.Path].IsTime)]);
        return row with { Reads = text, Paths = [.. row.Paths, .. paths] };
    }

    // A deadline may be what a turn has decided by, although it moves all the time.
    private bool MayHaveDecided(FieldRead read) => _fields.Paths[read.Path].IsTime || !scene.Noise.IsNoise(read.Path);

    // If a value looks the same as before, as a table of the same size does, its parts tell what has changed.
    private IEnumerable<FieldChange> ChangesIn(int stepIndex, int path)
    {
        var before = _fields.Before(stepIndex);
        var after = _fields.After(stepIndex);
        IEnumerable<int> changed = before.TextOf(path) == after.TextOf(path) ? after.Differences(path, before) : [path];
        return changed.Select(part => new FieldChange(part, before, after));
    }
}
