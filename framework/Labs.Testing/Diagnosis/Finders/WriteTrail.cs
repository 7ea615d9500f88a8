using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Follows the value of one write through the entries of its key, such as a lock and then the table of values.</summary>
/// <param name="changes">The changes of the key's entries, in the order of the run.</param>
/// <param name="call">The event with which the write began.</param>
internal sealed class WriteTrail(FailureScene scene, List<EntryChange> changes, TraceEvent call, string value)
{
    private const int ChangesAtEachEnd = 2;

    private readonly List<int> _paths = [.. changes.Select(change => change.Entry).Distinct().SelectMany(scene.Fields.TreeOf)];
    private readonly List<EntryChange> _changes = changes.FindAll(change => change.Node != call.Node && change.Step.Event >= call.Id);
    private readonly string _text = FieldText.Quote(value);

    /// <summary>Returns the first change after which a server holds the value; null if there is none.</summary>
    public EntryChange? FindStore() => _changes.Find(HoldsAfter);

    /// <summary>Returns the change that has taken the value from the group that got it last; null if there is none.</summary>
    /// <remarks>Earlier groups drop it, too, when they have handed it over. A later write that only appends to the value doesn't drop
    /// it.</remarks>
    public EntryChange? FindDrop()
    {
        if (_changes.FindLast(change => !Continues(change.Before) && Continues(change.After)) is not { } arrival)
            return null;
        var later = _changes.FindAll(change => change.StepIndex > arrival.StepIndex && Continues(change.Before));
        return later.Find(change => !Continues(change.After) && TracedEvents.AreInSameGroup(change.Node, arrival.Node));
    }

    public IEnumerable<EntryChange> FirstAndLastChanges() =>
        _changes.Take(ChangesAtEachEnd).Union(_changes.TakeLast(ChangesAtEachEnd));

    // Whether a server holds the value, or a longer one that begins with it. The list "1 2 3" continues "1 2", but "1 23" doesn't.
    private bool Continues(NodeState state) => Holds(state) || _paths.Select(path => scene.Contents.Of(state, path) ?? "").Any(content =>
        content.Length > value.Length
        && content.StartsWith(value, StringComparison.Ordinal)
        && !char.IsLetterOrDigit(content[value.Length]));

    private bool HoldsAfter(EntryChange change) => Holds(change.After);

    private bool Holds(NodeState state) => _paths.Exists(path => state.TextOf(path)?.Contains(_text, StringComparison.Ordinal) == true);
}
