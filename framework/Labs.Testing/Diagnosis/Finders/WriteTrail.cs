using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Follows the value of one write through the entries of its key, such as a lock and then the table of values.</summary>
internal sealed class WriteTrail
{
    private const int ChangesAtEachEnd = 2;

    private readonly FieldHistory _fields;
    private readonly List<int> _paths;
    private readonly List<EntryChange> _changes;
    private readonly string _text;

    /// <param name="fields">The run's fields.</param>
    /// <param name="changes">The changes of the key's entries, in the order of the run.</param>
    /// <param name="call">The event with which the write began.</param>
    /// <param name="value">The value that it writes.</param>
    public WriteTrail(FieldHistory fields, List<EntryChange> changes, TraceEvent call, string value)
    {
        _fields = fields;
        _paths = [.. changes.Select(change => change.Entry).Distinct().SelectMany(fields.TreeOf)];
        _changes = changes.FindAll(change => change.Node != call.Node && fields.Steps[change.Moment].Event >= call.Id);
        _text = FieldText.Quote(value);
    }

    /// <summary>Returns the first change after which a server holds the value; null if there is none.</summary>
    public EntryChange? FindStore() => _changes.Find(change => Holds(_fields.After(change.Moment)));

    /// <summary>Returns the last change that has taken the value from a server; null if there is none.</summary>
    /// <param name="group">The group that should have the value. Others also drop it when they have handed it over.</param>
    public EntryChange? FindDrop(string group)
    {
        var own = _changes.FindAll(change => TracedEvents.GroupOf(change.Node) == group);
        bool hasArrived = own.Exists(change => Holds(_fields.After(change.Moment)));
        return (hasArrived ? own : _changes)
            .FindLast(change => Holds(_fields.Before(change.Moment)) && !Holds(_fields.After(change.Moment)));
    }

    /// <summary>Lists the first and the last changes since the write began.</summary>
    public IEnumerable<EntryChange> Ends() => _changes.Take(ChangesAtEachEnd).Union(_changes.TakeLast(ChangesAtEachEnd));

    private bool Holds(NodeState state) => _paths.Exists(path => state.TextOf(path)?.Contains(_text, StringComparison.Ordinal) == true);
}
