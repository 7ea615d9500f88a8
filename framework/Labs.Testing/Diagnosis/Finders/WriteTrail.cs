using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Follows the value of one write through the entries of its key, such as a lock and then the table of values.</summary>
/// <param name="changes">The changes of the key's entries, in the order of the run.</param>
/// <param name="call">The event with which the write began.</param>
internal sealed class WriteTrail(FieldHistory fields, List<EntryChange> changes, TraceEvent call, string value)
{
    private const int ChangesAtEachEnd = 2;

    private readonly List<int> _paths = [.. changes.Select(change => change.Entry).Distinct().SelectMany(fields.TreeOf)];
    private readonly List<EntryChange> _changes = changes.FindAll(change => change.Node != call.Node && change.Step.Event >= call.Id);
    private readonly string _text = FieldText.Quote(value);

    /// <summary>Returns the first change after which a server holds the value; null if there is none.</summary>
    public EntryChange? FindStore() => _changes.Find(HoldsAfter);

    /// <summary>Returns the change that has taken the value from the group that got it last; null if there is none.</summary>
    /// <remarks>Earlier groups drop it, too, when they have handed it over.</remarks>
    public EntryChange? FindDrop()
    {
        if (_changes.FindLast(change => !HoldsBefore(change) && HoldsAfter(change)) is not { } arrival)
            return null;
        var later = _changes.FindAll(change => change.StepIndex > arrival.StepIndex && HoldsBefore(change) && !HoldsAfter(change));
        return later.Find(change => TracedEvents.AreInSameGroup(change.Node, arrival.Node));
    }

    public IEnumerable<EntryChange> FirstAndLastChanges() =>
        _changes.Take(ChangesAtEachEnd).Union(_changes.TakeLast(ChangesAtEachEnd));

    private bool HoldsBefore(EntryChange change) => Holds(change.Before);

    private bool HoldsAfter(EntryChange change) => Holds(change.After);

    private bool Holds(NodeState state) => _paths.Exists(path => state.TextOf(path)?.Contains(_text, StringComparison.Ordinal) == true);
}
