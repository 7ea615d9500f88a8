using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Works out which source lines may have made each change of one step, from the step's writes and its two snapshots.</summary>
/// <remarks>
/// <para>A write to a collection doesn't say which items it changed, and a new value may be built from an older one. So a change has a list
/// of <i>candidates</i>, which must include the line that made it:</para>
/// <code>
/// _term = 4; _term = 5;                     _term:     the second line, because it has replaced the value
/// _term = 4; _term = Math.Max(_term, 3);    _term:     both lines, because the second has kept the value
/// _votes.Clear(); _votes.Add(1);            _votes[1]: both lines
/// _log = [first]; _log.Add(next);           _log[0]:   both lines, because the list is new, and came with content
/// _view = first; _view = _view with { };    _view.Id:  both lines, because the second has read what the first has left
/// _log.Add(next); _log = _log[1..];         _log[0]:   both lines, because the new list may be a copy of the old one
/// </code>
/// <para>So the search goes down from the main objects. Each value passes its candidates on to its parts, except to those that were in the
/// same place before. If one candidate is unknown, the change gets no lines at all.</para>
/// </remarks>
internal sealed class ChangeLines
{
    private readonly PathTable _paths;
    private readonly ConditionalWeakTable<object, object?> _exposed;
    private readonly ILookup<object, (int Index, FieldUse Item)> _uses;
    private readonly FieldValue _now;
    private readonly Dictionary<object, CandidateLines> _itemWrites = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<int, IReadOnlyList<SourceLine>> _found = [];

    /// <param name="paths">It must have compared the two snapshots already, so that their paths have numbers.</param>
    /// <param name="exposed">The collections that code can change without a mark.</param>
    /// <param name="now">The snapshot from after the step.</param>
    public ChangeLines(PathTable paths, IEnumerable<FieldUse> uses, ConditionalWeakTable<object, object?> exposed, FieldValue now)
    {
        _paths = paths;
        _exposed = exposed;
        _now = now;
        _uses = uses.Index().ToLookup(use => use.Item.Owner, (IEqualityComparer<object>)ReferenceEqualityComparer.Instance);
    }

    // By type, the objects that the step has written, but that the fields no longer contain.
    private ILookup<Type, object> Discarded => field ??= FindDiscarded();

    /// <summary>Maps each changed path to its candidates, in the order of the source. A path without any is left out.</summary>
    public Dictionary<int, IReadOnlyList<SourceLine>> Find(FieldValue? before)
    {
        VisitParts(PathTable.NoParent, before, _now, CandidateLines.None, originals: []);
        return _found;
    }

    private static bool CanHaveParts(FieldValue? value) => value?.Source is { } source && !FieldText.IsScalar(source.GetType());

    // 'placing' has the writes that may have put another value at the path.
    private void Visit(int path, FieldValue? before, FieldValue? now, CandidateLines placing)
    {
        bool isSameObject = now?.Source is not (null or ValueType) && ReferenceEquals(before?.Source, now.Source);
        var originals = isSameObject || !CanHaveParts(now) ? [] : OriginalsOf(now!.Source!, before?.Source, placing);
        // A collection that is gone may have lost its items before that.
        var lines = originals.Append((now ?? before)!.Source).OfType<object>()
            .Aggregate(isSameObject ? CandidateLines.None : placing, (all, owner) => all.Union(ItemWritesOf(owner)));
        if (before?.Text != now?.Text && lines.Lines is [_, ..] known)
            _found[path] = known;
        VisitParts(path, before, now, lines, originals);
    }

    // 'lines' has the candidates for the object as a whole.
    private void VisitParts(int path, FieldValue? before, FieldValue? now, CandidateLines lines, List<object> originals)
    {
        foreach (var (old, part) in FieldValue.DifferentParts(before, now))
        {
            string name = (part ?? old)!.Name;
            var placing = lines;
            // An item of a collection has no writes of its own.
            if (now?.Source is { } owner && !name.StartsWith('['))
            {
                placing = originals.Select(original => WritesOfField(original, name, lines, shown: null, isOriginal: true))
                    .Aggregate(WritesOfField(owner, name, lines, part, isOriginal: false), (all, writes) => all.Union(writes));
            }

            Visit(_paths.Find(path, name)!.Value, old, part, placing);
        }
    }

    // Lists the objects of which a new object may be a copy. One is the object that had its place before the step. If the place was written
    // several times, it has also held objects that neither snapshot shows. Those are among the discarded objects of the same type that
    // the code has used between these writes.
    private List<object> OriginalsOf(object value, object? replaced, CandidateLines placing)
    {
        List<object> originals = placing.First < placing.Last
            ? [.. Discarded[value.GetType()].Where(other => _uses[other].Any(use => placing.Surround(use.Index)))]
            : [];
        return replaced is null ? originals : [replaced, .. originals];
    }

    private ILookup<Type, object> FindDiscarded()
    {
        // Only writes have a source file.
        var written = _uses.Where(uses => uses.Any(use => use.Item.File is not null)).Select(uses => uses.Key)
            .ToHashSet<object>(ReferenceEqualityComparer.Instance);
        var kept = _paths.Locate(_now, written);
        return written.Where(owner => !kept.ContainsKey(owner)).ToLookup(owner => owner.GetType());
    }

    private CandidateLines ItemWritesOf(object owner)
    {
        if (_exposed.TryGetValue(owner, out _))
            return CandidateLines.Unknown;
        if (!_uses.Contains(owner))
            return CandidateLines.None;
        if (_itemWrites.TryGetValue(owner, out var known))
            return known;
        return _itemWrites[owner] = _uses[owner].Where(use => use.Item.Kind == UseKind.WritesItems)
            .Aggregate(CandidateLines.None, (all, write) => all.Union(CandidateLines.Of(write.Index, write.Item)));
    }

    // Follows the uses of a field in their order. 'shown' is the field's value after the step. An original has none, but any value that was
    // read from it may have been copied.
    private CandidateLines WritesOfField(object owner, string name, CandidateLines ofOwner, FieldValue? shown, bool isOriginal)
    {
        bool mayBuildOnReads = isOriginal || CanHaveParts(shown);
        // The writes behind the field's present value, and those that count whatever is assigned later.
        var (present, lasting) = (isOriginal ? CandidateLines.None : ofOwner, CandidateLines.None);
        foreach (var (index, use) in _uses[owner].Where(use => name.Equals(use.Item.Member)))
        {
            switch (use.Kind)
            {
                // An original may have got its value without a mark, as a copy that 'with' makes does.
                case UseKind.ReadsField when mayBuildOnReads:
                    (present, lasting) = (CandidateLines.None, lasting.Union(isOriginal && present.IsEmpty ? ofOwner : present));
                    break;
                // An address stays valid after an assignment, so each line that may write through one remains a candidate.
                case UseKind.MayWriteField:
                    lasting = lasting.Union(CandidateLines.Of(index, use));
                    break;
                // A constructor's assignment doesn't settle the value, because a deserializer may set it again without a mark. The line
                // that stored the new object covers both cases, and says more.
                case UseKind.InitializesField when !ofOwner.IsEmpty:
                    present = ofOwner;
                    break;
                case UseKind.InitializesField or UseKind.WritesField:
                    present = CandidateLines.Of(index, use).Union(use.Overwrites(shown) ? present : CandidateLines.None);
                    break;
            }
        }

        return lasting.Union(present);
    }
}
