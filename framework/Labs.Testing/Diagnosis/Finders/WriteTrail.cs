using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds where the servers stored the value of one client write, and where they dropped it, for a failure report.</summary>
/// <remarks>A key has an <i>entry</i> in each of the student's tables that mention it, and a value may move between them, for example from
/// <c>_locks["k"]</c> to <c>_values["k"]</c>. So a server counts as holding the value if its text, with quotation marks, appears anywhere
/// in these entries.</remarks>
/// <param name="changes">The changes of the key's entries, oldest first, each with the node's fields before and after it. Changes before
/// the write, or on its client, are ignored.</param>
/// <param name="call">The event with which the client began the write.</param>
internal sealed class WriteTrail(FailureScene scene, List<EntryChange> changes, TraceEvent call, string value)
{
    private const int ChangesAtEachEnd = 2;

    // The entries and every value nested in them, such as _values["k"].Version, each identified by a number (a path).
    private readonly List<int> _paths = [.. changes.Select(change => change.Entry).Distinct().SelectMany(scene.Fields.TreeOf)];

    private readonly List<EntryChange> _changes = changes.FindAll(change => change.Node != call.Node && change.Step.Event >= call.Id);
    private readonly string _quotedValue = FieldText.Quote(value);

    /// <summary>Returns the first change after which a server holds the value; null if there is none.</summary>
    public EntryChange? FindStore() => _changes.Find(HoldsAfter);

    /// <summary>Returns the change that removed the value from the last group of servers to receive it; null if there is none.</summary>
    /// <remarks>Earlier groups don't count, because they are right to drop the value once they have handed it over. A later write that only
    /// appends to the value doesn't count as dropping it either.</remarks>
    public EntryChange? FindDrop()
    {
        if (_changes.FindLast(change => !HoldsOrExtends(change.Before) && HoldsOrExtends(change.After)) is not { } arrival)
            return null;
        var later = _changes.FindAll(change => change.StepIndex > arrival.StepIndex && HoldsOrExtends(change.Before));
        return later.Find(change => !HoldsOrExtends(change.After) && TracedEvents.AreInSameGroup(change.Node, arrival.Node));
    }

    /// <summary>Lists the first few and the last few changes since the write began, for use when the value itself can't be found.</summary>
    public IEnumerable<EntryChange> FirstAndLastChanges() =>
        _changes.Take(ChangesAtEachEnd).Union(_changes.TakeLast(ChangesAtEachEnd));

    // Whether a server holds the value, possibly with more appended. The value must end at a separator: "1 2 3" extends "1 2", but "1 23"
    // doesn't. ContentOf gives a string in full and without quotation marks, whereas TextOf gives it quoted and possibly shortened.
    private bool HoldsOrExtends(NodeState state) =>
        Holds(state) || _paths.Select(path => scene.Contents.ContentOf(state, path) ?? "").Any(content =>
            content.Length > value.Length
            && content.StartsWith(value, StringComparison.Ordinal)
            && !char.IsLetterOrDigit(content[value.Length]));

    private bool HoldsAfter(EntryChange change) => Holds(change.After);

    private bool Holds(NodeState state) =>
        _paths.Exists(path => state.TextOf(path)?.Contains(_quotedValue, StringComparison.Ordinal) == true);
}
