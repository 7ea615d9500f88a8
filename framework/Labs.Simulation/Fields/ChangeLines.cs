using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Works out which source lines may have made each change of one step, from the step's writes and its two snapshots.</summary>
/// <remarks>
/// <para>A write to a collection doesn't say which items it changed. So a change has a list of <i>candidates</i>, which must include the
/// line that made it:</para>
/// <code>
/// _term = 4; _term = 5;             _term:     the second line, because the last assignment decides a field's value
/// _votes.Clear(); _votes.Add(1);    _votes[1]: both lines
/// _log = [first]; _log.Add(next);   _log[0]:   both lines, because the list is new, and came with content
/// </code>
/// <para>So the search goes down from the main objects. Each value passes its candidates on to its parts, except to those that were in the
/// same place before. If one candidate is unknown, the change gets no lines at all.</para>
/// </remarks>
internal sealed class ChangeLines
{
    private readonly PathTable _paths;
    private readonly ConditionalWeakTable<object, object?> _exposed;
    private readonly ILookup<object, FieldUse> _writes;
    private readonly Dictionary<int, IReadOnlyList<SourceLine>> _found = [];

    /// <param name="paths">It must have compared the two snapshots already, so that their paths have numbers.</param>
    /// <param name="exposed">The collections that code can change without a mark.</param>
    public ChangeLines(PathTable paths, IEnumerable<FieldUse> uses, ConditionalWeakTable<object, object?> exposed)
    {
        _paths = paths;
        _exposed = exposed;
        // Only writes have a source file.
        _writes = uses.Where(use => use.File is not null).ToLookup<FieldUse, object>(use => use.Owner, ReferenceEqualityComparer.Instance);
    }

    /// <summary>Maps each changed path to its candidates, in the order of the source. A path without any is left out.</summary>
    public Dictionary<int, IReadOnlyList<SourceLine>> Find(FieldValue? before, FieldValue now)
    {
        VisitParts(PathTable.NoParent, before, now, []);
        return _found;
    }

    // 'placing' has the lines that may have put another value at the path. In all lists of lines, null means that one of them is unknown.
    private void Visit(int path, FieldValue? before, FieldValue? now, SourceLine[]? placing)
    {
        bool isSameObject = now?.Source is not (null or ValueType) && ReferenceEquals(before?.Source, now.Source);
        // A collection that is gone may have lost its items before that.
        object? owner = (now ?? before)!.Source;
        var lines = isSameObject ? [] : placing;
        if (owner is not null)
            lines = _exposed.TryGetValue(owner, out _) ? null : Union(lines, _writes[owner].Where(use => use.Kind == UseKind.WritesItems));
        if (before?.Text != now?.Text && lines is [_, ..])
            _found[path] = lines;
        VisitParts(path, before, now, lines);
    }

    private void VisitParts(int path, FieldValue? before, FieldValue? now, SourceLine[]? lines)
    {
        foreach (var (old, part) in FieldValue.DifferentParts(before, now))
        {
            string name = (part ?? old)!.Name;
            Visit(_paths.Find(path, name)!.Value, old, part, now?.Source is { } owner ? LinesOfField(owner, name, lines) : lines);
        }
    }

    // 'ofOwner' has the candidates for the object as a whole. An item of a collection has no writes of its own, and so gets just those.
    private SourceLine[]? LinesOfField(object owner, string name, SourceLine[]? ofOwner)
    {
        // A collection can have many items and many writes, so don't search its writes for each item.
        var writes = name.StartsWith('[') ? [] : _writes[owner].Where(use => name.Equals(use.Member)).ToList();
        int last = writes.FindLastIndex(use => use.Kind != UseKind.MayWriteField);
        // A constructor's assignment doesn't settle the value, because a deserializer may set it again without a mark. The line that
        // stored the new object covers both cases, and says more.
        bool isAssigned = last >= 0 && (writes[last].Kind == UseKind.WritesField || ofOwner is []);
        // An address stays valid after an assignment, so each line that may write through one remains a candidate.
        var counting = writes.Where((use, index) => use.Kind == UseKind.MayWriteField || (isAssigned && index == last));
        return Union(isAssigned ? [] : ofOwner, counting);
    }

    private static SourceLine[]? Union(SourceLine[]? lines, IEnumerable<FieldUse> writes)
    {
        SourceLine[] added = [.. writes.Select(use => new SourceLine(use.File!, use.Line)).Distinct()];
        if (lines is null || added.Any(line => line.Line == 0))
            return null;
        return added.Length == 0 ? lines : SourceLine.InOrder(lines.Concat(added));
    }
}
