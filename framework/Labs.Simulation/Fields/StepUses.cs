namespace Labs.Simulation;

/// <summary>Collects the reads and writes of a node's current step, and translates their objects into paths.</summary>
/// <remarks>It compares objects only by reference, so it runs no code of the submission. An object that is in no reading, such as a
/// message or an object of the suite, has no path, and is ignored.</remarks>
internal sealed class StepUses(PathTable paths)
{
    private readonly List<FieldUse> _uses = [];

    public int Count => _uses.Count;

    /// <summary>The time of the step's first read or write.</summary>
    public TimeSpan At { get; private set; }

    /// <summary>Whether the step has reached its limit, so that its later reads and writes are unknown.</summary>
    public bool IsFull => _uses.Count >= FieldLimits.UsesOfStep;

    public void Add(FieldUse use, TimeSpan now)
    {
        if (_uses.Count == 0)
            At = now;
        _uses.Add(use);
    }

    public void Clear() => _uses.Clear();

    /// <summary>Lists the reads of the values that the node's fields had before the step, in order.</summary>
    public List<PathRead> Reads(FieldValue? before, IEnumerable<int> changed)
    {
        var owners = Locate(before);
        var reads = new ReadList(paths, changed.SelectMany(paths.AncestryOf).ToHashSet());
        foreach (var use in _uses)
        {
            if (owners.TryGetValue(use.Owner, out int owner))
                reads.Add(use, owner);
        }

        return reads.ToList();
    }

    /// <inheritdoc cref="FieldStep.Lines"/>
    /// <param name="now">The node's fields after the step.</param>
    public Dictionary<int, SourceLine> Lines(FieldValue now, IEnumerable<int> changed)
    {
        Dictionary<int, SourceLine> lines = [];
        if (IsFull)
            return lines;
        var owners = Locate(now);
        var affected = changed.SelectMany(paths.AncestryOf).ToHashSet();
        foreach (var use in _uses)
        {
            if (use.File is null || !owners.TryGetValue(use.Owner, out int owner))
                continue;
            // A field keeps its last value. In a collection, later writes usually only fill the room that the first one has made.
            if (use.Kind == UseKind.WritesItems && affected.Contains(owner))
                lines.TryAdd(owner, new SourceLine(use.File, use.Line));
            else if (paths.Find(owner, use.PartName) is { } field && affected.Contains(field))
                lines[field] = new SourceLine(use.File, use.Line);
        }

        return lines;
    }

    private Dictionary<object, int> Locate(FieldValue? reading) =>
        paths.Locate(reading, _uses.Select(use => use.Owner).ToHashSet<object>(ReferenceEqualityComparer.Instance));
}

/// <summary>A read of a path, and the number that the trace gave to the next event.</summary>
internal readonly record struct PathRead(int Path, int NextEvent);
